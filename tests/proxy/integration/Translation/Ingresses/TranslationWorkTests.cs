using System.Text.Json;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Inputs;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>
/// Tests the limits on Ingresses, and the reuse of parsed ones. Allocated bytes stand in for CPU time, because they do
/// not depend on the load of the machine.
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
    public void Unchanged_Ingress_is_not_parsed_again_when_another_class_is_added()
    {
        Put("a/site", ["shop"], SlowToParse(40), Regex, "rewrite-target=/$1");
        Put("a/admin", ["shop"], ["/admin"], Private);
        var first = Measure(() => cluster.Translate());

        cluster.PutClass("other");

        Assert.InRange(Measure(() => cluster.Translate()), 1, first / 5);
    }

    [Fact]
    public void Many_Ingresses_can_use_one_password_Secret_without_multi_tenancy()
    {
        cluster.PutNamedSecret("a/users", ("auth", $"u:{{SHA}}{new string('A', 27)}="));
        foreach (var name in Names("preview", 600))
            Put($"a/{name}", [name], ["/"], "auth-type=basic", "auth-secret=users");

        Assert.Empty(cluster.Translate().Ingresses.WithProblems);
    }

    [Fact]
    public void Oversized_Ingress_is_guarded_and_leaves_room_for_newer_ones()
    {
        Put("a/large", ["one"], Names("/.{1000}.{1000}.{1000}", 500), Regex);
        Put("a/site", ["shop"], ["/"]);

        Assert.Matches("^LimitExceeded: .* limit for one object", Assert.Single(cluster.GetProblems("a/large")));
        AssertDenied("a/large");
        Assert.Empty(cluster.GetProblems("a/site"));
    }

    [Fact]
    public void Search_for_an_authorization_server_fails_closed_at_its_limit()
    {
        Put("a/auth", ["login"], [.. SlowToMatch(500), "/check"], Regex);
        Put("a/site", ["shop"], ["/"], LongLogin);

        Assert.Contains("takes too long", Assert.Single(cluster.GetProblems("a/site")), StringComparison.Ordinal);
        AssertDenied("a/site");
    }

    [Theory]
    [InlineData(40, false)]
    [InlineData(80, true)]
    public void Annotations_count_for_each_rule_that_repeats_them(int pathCount, bool isRejected)
    {
        const int Limit = 150_000;
        cluster.Limits = new NamespaceLimits(Limit);
        var headers = string.Join(',', Names(new string('a', 50), 30));
        Put("a/site", ["shop"], Names("/p", pathCount), "enable-cors=true", $"cors-allow-headers={headers}");

        var parts = cluster.Translate().Parts.FullUpdate;

        var json = JsonSerializer.SerializeToUtf8Bytes(parts, SnapshotJson.Default.SnapshotChange);
        Assert.InRange(json.Length, 1, Limit);
        Assert.Equal(isRejected, cluster.GetProblems("a/site").Count > 0);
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

    private void AssertDenied(string name)
    {
        var policies = cluster.Translate().Snapshot.Policies;
        Assert.Contains(FindRules(name)[0].Policies!, policy => policies[policy].DeniesAll);
    }

    private List<HttpRule> FindRules(string name) =>
    [
        .. cluster.Translate().Snapshot.Ports[0].AllListeners.SelectMany(listener => listener.Rules)
            .Where(rule => rule.Route.Text.StartsWith($"{name} ", StringComparison.Ordinal)),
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
