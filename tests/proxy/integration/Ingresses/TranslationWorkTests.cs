using System.Text.Json;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Inputs;

namespace Clarion.Tests.Integration.Proxy.Ingresses;

/// <summary>
/// Tests the limits on the work for a namespace. Allocated bytes stand in for CPU time, because they depend neither on
/// the load of the machine nor on the meter.
/// </summary>
public sealed class TranslationWorkTests : IAsyncDisposable
{
    private const string Regex = "use-regex=true";
    private const string Private = "allowlist-source-range=192.0.2.1";
    private const string Login = "auth-url=http://login/check";

    /// <summary>A URL that takes about 15,000 steps to compare with each of <see cref="SlowToMatch"/>.</summary>
    private static readonly string LongLogin = $"{Login}/{new string('a', 200)}";

    private readonly IngressCluster cluster = new();

    public TranslationWorkTests()
    {
        foreach (var service in (string[])["a/web", "a/auth", "b/web", "b/auth"])
            cluster.PutService(service, 8080);
    }

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    [Fact]
    public void Hosts_with_an_auth_url_do_not_multiply_the_cost_of_the_expressions_on_its_host()
    {
        Put("a/auth", ["login"], SlowToParse(20), Regex);
        Put("a/site", Names("h", 1), ["/"], Login);
        var one = Measure(() => cluster.TranslateFromScratch());

        Put("a/site", Names("h", 20), ["/"], Login);

        Assert.InRange(Measure(() => cluster.TranslateFromScratch()), 1, 2 * one);
    }

    [Fact]
    public void Unchanged_Ingress_is_not_parsed_again_in_a_full_translation()
    {
        Put("a/site", ["shop"], SlowToParse(40), Regex, "rewrite-target=/$1");
        Put("a/admin", ["shop"], ["/admin"], Private);
        var first = Measure(() => cluster.Translate());

        cluster.PutClass("other");

        Assert.InRange(Measure(() => cluster.Translate()), 1, first / 5);
        Assert.Equal(2, cluster.FullTranslationCount);
    }

    [Fact]
    public void Rejected_Ingresses_use_up_the_steps_and_later_ones_are_guarded_without_being_parsed()
    {
        cluster.Budgets = NamespaceBudgets.Parse("translationSteps=1000000");
        foreach (var name in Names("first", 5))
            Put($"a/{name}", [name], SlowToParse(20));
        var few = Measure(() => cluster.TranslateFromScratch());

        foreach (var name in Names("more", 45))
            Put($"a/{name}", [name], SlowToParse(20));
        Put("a/admin", ["admin"], ["/"], Private);
        Put("b/site", ["shop"], ["/"]);

        Assert.InRange(Measure(() => cluster.TranslateFromScratch()), 1, 2 * few);
        AssertOverBudget("a/admin", "translationSteps");
        AssertDenied("a/admin");
        Assert.Empty(cluster.GetProblems("b/site"));
    }

    [Fact]
    public void One_expensive_Ingress_leaves_steps_for_newer_ones_and_is_served_with_a_larger_budget()
    {
        cluster.Budgets = NamespaceBudgets.Parse("translationSteps=300000,b/translationSteps=3000000");
        Put("a/large", ["one"], SlowToParse(30), Regex);
        Put("b/large", ["two"], SlowToParse(30), Regex);
        Put("a/site", ["shop"], ["/"]);

        AssertOverBudget("a/large", "translationSteps");
        Assert.Empty(cluster.GetProblems("a/site").Concat(cluster.GetProblems("b/large")));
    }

    [Fact]
    public void Searches_are_charged_to_the_namespace_of_the_auth_url_and_fail_closed_beyond_its_budget()
    {
        cluster.Budgets = NamespaceBudgets.Parse("translationSteps=400000");
        Put("b/auth", ["login"], [.. SlowToMatch(3), "/check"], Regex);
        foreach (var name in Names("site", 20))
            Put($"a/{name}", [name], ["/"], LongLogin);
        Put("b/site", ["shop"], ["/"], LongLogin);

        Assert.Empty(cluster.GetProblems("a/site0").Concat(cluster.GetProblems("b/site")));
        AssertOverBudget("a/site19", "translationSteps");
        AssertDenied("a/site19");

        foreach (var name in Names("a/site", 19))
        {
            IngressCluster.Delete(cluster.Informers.Ingress.Ingresses, name);
            Assert.Equal(cluster.TranslateFromScratch().Parts.Version, cluster.Translate().Parts.Version);
        }

        Assert.Empty(cluster.GetProblems("a/site19"));
    }

    [Fact]
    public void Searches_on_shared_hosts_do_not_use_the_steps_of_a_private_host()
    {
        cluster.Budgets = NamespaceBudgets.Parse("translationSteps=400000");
        Put("a/shared", Names("h", 20), ["/"]);
        Put("b/auth", ["login"], [.. SlowToMatch(3), "/check"], Regex);
        Put("b/site", Names("h", 20), ["/b"], LongLogin);
        Put("a/private", ["private"], ["/"], Login);

        AssertOverBudget("b/site", "translationSteps");
        Assert.Empty(cluster.GetProblems("a/private").Concat(cluster.GetProblems("a/shared")));
    }

    [Theory]
    [InlineData(40, "a/canary")]
    [InlineData(80, "a/site")]
    public void Rules_are_charged_with_their_length_in_the_snapshot(int pathCount, string rejected)
    {
        const int Limit = 150_000;
        cluster.Budgets = NamespaceBudgets.Parse($"configBytes={Limit}");
        var headers = string.Join(',', Names(new string('a', 50), 30));
        Put("a/site", ["shop"], Names("/p", pathCount), "enable-cors=true", $"cors-allow-headers={headers}");
        string[] canary = ["canary=true", "canary-by-header=h", "canary-by-cookie=c"];
        Put("a/canary", ["shop"], Names("/p", pathCount / 2), canary);

        var parts = cluster.Translate().Parts.FullUpdate;

        var json = JsonSerializer.SerializeToUtf8Bytes(parts, SnapshotJson.Default.SnapshotChange);
        Assert.InRange(json.Length, 1, Limit);
        AssertOverBudget(rejected, "configBytes");
    }

    [Theory]
    [InlineData("hosts", 2)]
    [InlineData("rules", 6)]
    [InlineData("expressions", 4)]
    public void Limit_counts_what_the_Ingress_lists(string budget, int count)
    {
        cluster.Budgets = NamespaceBudgets.Parse($"a/{budget}={count},b/{budget}={count - 1}");
        Put("a/site", Names("a", 2), ["/", "/a+", "/b+"], Regex);
        Put("b/site", Names("b", 2), ["/", "/a+", "/b+"], Regex);

        Assert.Empty(cluster.GetProblems("a/site"));
        AssertOverBudget("b/site", budget);
    }

    private static string[] Names(string prefix, int count) =>
        [.. Enumerable.Range(0, count).Select(number => $"{prefix}{number}")];

    /// <summary>Returns long expressions that compile to few instructions.</summary>
    private static string[] SlowToParse(int count) =>
        [.. Names("/", count).Select(start => $"{start}({string.Concat(Enumerable.Repeat(@"\W", 480))}){{0}}")];

    private static string[] SlowToMatch(int count) => Names("/(.*){25}never", count);

    private static long Measure(Action action)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        action();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private void AssertOverBudget(string name, string budget) =>
        Assert.Matches($"^BudgetExceeded: .* {budget} budget", Assert.Single(cluster.GetProblems(name)));

    private void AssertDenied(string name)
    {
        var policies = cluster.Translate().Snapshot.Policies;
        Assert.Contains(Assert.Single(FindRules(name)).Policies!, policy => policies[policy].DeniesAll);
    }

    private List<HttpRule> FindRules(string name) =>
    [
        .. cluster.Translate().Snapshot.Ports[0].AllListeners.SelectMany(listener => listener.Rules)
            .Where(rule => rule.Route.StartsWith($"{name} ", StringComparison.Ordinal)),
    ];

    /// <summary>Creates an Ingress. Its Service is <c>auth</c> if it has that name, and otherwise <c>web</c>.</summary>
    private void Put(string key, string[] hosts, string[] paths, params string[] annotations)
    {
        var name = key.Split('/')[1];
        var backend = new IngressBackend(
            new IngressServiceBackend(name == "auth" ? name : "web", new IngressServicePort(Number: 80)));
        var http = new IngressHttp([.. paths.Select(path => new IngressPath(path, "Prefix", backend))]);
        cluster.Put(cluster.Informers.Ingress.Ingresses, new Ingress
        {
            Metadata = new ObjectMeta
            {
                Namespace = key.Split('/')[0],
                Name = name,
                Annotations = annotations.Select(entry => entry.Split('=', 2))
                    .ToDictionary(entry => NginxAnnotations.Prefix + entry[0], entry => entry[1]),
            },
            Spec = new IngressSpec { Rules = [.. hosts.Select(host => new IngressRule(host, http))] },
        });
    }
}
