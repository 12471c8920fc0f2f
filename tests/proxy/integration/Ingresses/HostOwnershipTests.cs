using Clarion.GatewayController.Ingresses;
using Clarion.Translation.Inputs;
using static Clarion.Tests.Integration.Proxy.Ingresses.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Ingresses;

/// <summary>
/// Tests which namespace receives the requests for a host. Namespace a owns the hosts, and b has the oldest Ingress.
/// </summary>
public sealed class HostOwnershipTests : AnnotationTest
{
    private const string Shop = "http://shop.example/";
    private const string Consent = "clarion-lb.dev/share-hosts-with";
    private const string WildcardTls = "tls: [{hosts: ['*.example'], secretName: wild}]";
    private const string Challenge = ".well-known/acme-challenge/token";

    /// <summary>The host and the annotations with which another namespace tries to get shop.example.</summary>
    public static TheoryData<string, string> Attempts => new()
    {
        { "shop.example", "ssl-redirect=false" },
        { "SHOP.example", "use-regex=true" },
        { "shop.example", "app-root=/evil" },
        { "shop.example", "ssl-passthrough=true" },
        { "shop.example", "auth-tls-secret=missing" },
        { "shop.example", "allowlist-source-range=invalid" },
        { "shop.example", "canary=true allowlist-source-range=192.0.2.1" },
        { "shop.example", "server-alias=copy.example" },
        { "own.test", "server-alias=Shop.Example" },
        { "www.shop.example", "from-to-www-redirect=true" },
    };

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        Cluster.ConfigureClass("serve-nginx-class=true");
        Cluster.PutSecret("b/cert", Authority.Issue("evil.test"));
        Cluster.PutSecret("a/wild", Authority.Issue("*.example"));
        Cluster.PutSecret("b/wild", Authority.Issue("*.example"));
        PutHost("b/old", "own.test");
    }

    [Theory]
    [MemberData(nameof(Attempts))]
    public async Task Edit_of_an_older_Ingress_has_no_effect_on_the_host_of_another_namespace(
        string host, string annotations)
    {
        PutTlsSite();
        Cluster.SaveOwners();

        PutAttempt(host, annotations);

        await AssertOutcomesAsync(
            "https://shop.example/ -> a/web", "https://shop.example/account -> a/web",
            $"{Shop}account -> 308 https://shop.example/account");
        AssertProblem("b/old", "HostNotOwned");
        Assert.Empty(Cluster.GetProblems("a/site"));
        Assert.Matches("^HostRequestRejected: .*b/old", Assert.Single(Cluster.GetNotices("a/site")));
    }

    [Fact]
    public async Task Older_rule_without_paths_does_not_get_a_host_on_the_first_start()
    {
        Cluster.PutIngress("b/old", "rules: [{host: shop.example}]");
        PutHost("a/site", "shop.example");

        await AssertOutcomesAsync($"{Shop} -> a/web");
    }

    [Theory]
    [MemberData(nameof(Attempts))]
    public async Task Wildcard_with_a_certificate_reserves_new_names(string host, string annotations)
    {
        // The client needs the first certificate, because it rejects a wildcard for a top-level domain.
        PutHost("a/site", "*.example", "tls: [{secretName: cert}, {secretName: wild}]", Nginx("ssl-redirect=false"));
        Cluster.SaveOwners();

        PutAttempt(host, annotations);

        await AssertOutcomesAsync($"{Shop}account -> a/web", "https://shop.example/account -> a/web");
        AssertProblem("b/old", "HostNotOwned");
        Assert.NotEmpty(Cluster.GetNotices("a/site"));
    }

    [Theory]
    [InlineData("*.example", "ssl-redirect=false")]
    [InlineData("*.example", "ssl-passthrough=true")]
    [InlineData("", "ssl-redirect=false")]
    [InlineData("own.test", "server-alias=*.example")]
    [InlineData("own.test", "server-alias=shop.example.")]
    [InlineData("shop.example", "ssl-redirect=false")]
    public async Task Wider_rule_gets_no_requests_for_an_owned_host_even_while_it_has_no_Ingress(
        string host, string annotations)
    {
        PutSite();
        Cluster.SaveOwners();
        PutAttempt(host, annotations);
        Cluster.SaveOwners();
        await AssertOutcomesAsync($"{Shop} -> a/web", "https://shop.example/ -> no TLS");
        Assert.Null(LastCertificate);
        Assert.Equal("a/web", await GetOutcomeAsync(Shop, Header("Host", "SHOP.example.:80")));

        Delete(Cluster.Informers.Ingress.Ingresses, "a/site");
        Cluster.SaveOwners();
        await AssertOutcomesAsync($"{Shop} -> 404");

        PutSite();
        await AssertOutcomesAsync($"{Shop} -> a/web");
    }

    [Theory]
    [InlineData("*.example")]
    [InlineData("")]
    public async Task Owner_can_replace_a_host_with_a_wider_rule_that_others_cannot_extend(string host)
    {
        PutSite();
        Cluster.SaveOwners();
        PutHost("a/site", host);
        Cluster.SaveOwners();

        PutAttempt(host, "ssl-redirect=false");

        await AssertOutcomesAsync($"{Shop}account -> a/web");
    }

    [Fact]
    public async Task Owner_keeps_a_host_whose_record_has_not_been_written()
    {
        PutSite();
        Cluster.Translate();

        PutHost("b/old", "shop.example");
        Cluster.ConfigureClass();

        await AssertOutcomesAsync($"{Shop} -> a/web");
    }

    [Fact]
    public async Task Ingress_that_is_over_budget_cannot_guard_the_paths_of_the_owner()
    {
        Cluster.Budgets = NamespaceBudgets.Parse("b/endpoints=0");
        PutSite();

        Put("b/old", "Prefix /account web", "allowlist-source-range=192.0.2.1");

        await AssertOutcomesAsync($"{Shop}account -> a/web");
        AssertProblem("b/old", "BudgetExceeded");
    }

    [Fact]
    public async Task Default_backend_of_a_rejected_host_does_not_bypass_the_access_controls_for_that_host()
    {
        PutSite();
        Cluster.SaveOwners();

        PutAttempt("shop.example", "ssl-redirect=false");
        Put("b/admin", "Prefix /admin web", "allowlist-source-range=192.0.2.1");

        await AssertOutcomesAsync("http://unknown/admin -> 404");
    }

    [Theory]
    [InlineData("c, b", "share-hosts=false", "b/web")]
    [InlineData("*", "share-hosts=false", "b/web")]
    [InlineData("c", "share-hosts=true", "b/web")]
    [InlineData("c", "host-owners=shop.example=a+b, *.example=a+b", "b/web")]
    [InlineData("c", "share-hosts=yes", "a/web")]
    [InlineData("b;c", "share-hosts=false", "a/web")]
    public async Task Consent_allows_free_paths_and_new_names_but_not_the_paths_of_the_owner(
        string consent, string setting, string expected)
    {
        Cluster.ConfigureClass(setting);
        PutHost("a/site", "shop.example", annotations: $"{Consent}: '{consent}'");
        PutHost("a/wild", "*.example", WildcardTls, $"{Consent}: '{consent}', {Nginx("ssl-redirect=false")}");
        Cluster.SaveOwners();

        PutAttempt("shop.example", "ssl-redirect=false");
        PutHost("b/new", "new.example", annotations: $"{Consent}: b");

        await AssertOutcomesAsync(
            $"{Shop} -> a/web", $"{Shop}account -> {expected}", $"http://new.example/ -> {expected}");
        Assert.Equal(expected == "b/web", Cluster.GetNotices("a/site").Count == 0);
        Assert.Equal(consent == "b;c" ? 1 : 0, Cluster.GetProblems("a/site").Count);
    }

    [Fact]
    public async Task Guest_outlasts_the_Ingress_of_the_owner_but_not_its_consent()
    {
        PutHost("a/site", "shop.example", annotations: $"{Consent}: b");
        Put("b/app", "Prefix /app web");
        Cluster.SaveOwners();

        Delete(Cluster.Informers.Ingress.Ingresses, "a/site");
        Cluster.SaveOwners();
        await AssertOutcomesAsync($"{Shop}app -> b/web");

        PutSite();
        await AssertOutcomesAsync($"{Shop}app -> a/web");
    }

    [Fact]
    public async Task Edit_of_an_older_Ingress_does_not_take_the_path_of_another_guest()
    {
        await StartServiceAsync("c/web");
        PutHost("a/site", "shop.example", "ingressClassName: nginx");
        Put("c/login", "Prefix /oauth2 web");
        Cluster.SaveOwners();

        Put("b/old", "Prefix /oauth2 web");

        await AssertOutcomesAsync($"{Shop}oauth2 -> c/web");
    }

    [Theory]
    [InlineData("nginx", "write-nginx-status=true", "b/web", "HostShared")]
    [InlineData("nginx", "share-hosts=false", "a/web", "HostRequestRejected")]
    [InlineData("clarion", "write-nginx-status=true", "a/web", "HostRequestRejected")]
    public async Task Class_nginx_allows_added_paths_only_if_the_owner_uses_it(
        string ownerClass, string setting, string expected, string notice)
    {
        Cluster.ConfigureClass("serve-nginx-class=true", setting);
        PutHost("a/site", "shop.example", $"ingressClassName: {ownerClass}");
        Cluster.SaveOwners();

        Cluster.PutIngress(
            "b/old", $"ingressClassName: nginx, rules: [{Rule("shop.example", "Prefix / web", "Prefix /app web")}]");

        await AssertOutcomesAsync($"{Shop} -> a/web", $"{Shop}app -> {expected}");
        Assert.StartsWith(notice, Assert.Single(Cluster.GetNotices("a/site")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("tls: []", "", "b/web")]
    [InlineData("tls: [{secretName: missing}]", "", "b/web")]
    [InlineData("tls: [{hosts: [shop.example], secretName: cert}]", "", "b/web")]
    [InlineData("tls: []", "*.example=a", "a/web")]
    [InlineData(WildcardTls, "new.example=b", "b/web")]
    public async Task Wildcard_reserves_new_names_only_with_a_certificate_or_an_assignment(
        string tls, string assignments, string expected)
    {
        Cluster.ConfigureClass($"host-owners={assignments}");
        PutHost("a/wild", "*.example", tls);
        Cluster.SaveOwners();

        PutHost("b/new", "new.example");

        await AssertOutcomesAsync($"http://new.example/ -> {expected}");
    }

    [Fact]
    public async Task Operator_reassigns_a_host_despite_an_invalid_entry()
    {
        PutSite();
        PutHost("b/new", "shop.example");
        Cluster.SaveOwners();

        Cluster.ConfigureClass("host-owners=typo, Shop.example=b");
        await AssertOutcomesAsync($"{Shop} -> b/web");
        var problem = Assert.Single(Cluster.Translate().Ingresses.Classes["clarion"].Problems);
        Assert.Contains("\"typo\"", problem.Message, StringComparison.Ordinal);
        Cluster.SaveOwners();

        Cluster.ConfigureClass();
        await AssertOutcomesAsync($"{Shop} -> b/web");
    }

    [Fact]
    public async Task Solver_acquires_no_host_and_needs_consent_on_the_host_of_another_namespace()
    {
        Put("b/solver", $"Exact /{Challenge} web");
        Cluster.SaveOwners();
        await AssertOutcomesAsync($"{Shop}{Challenge} -> b/web");

        PutTlsSite();
        Put("a/solver", $"Exact /{Challenge}2 api");
        await AssertOutcomesAsync($"{Shop}{Challenge} -> a/web", $"{Shop}{Challenge}2 -> a/api");

        PutHost("a/site", "shop.example", ShopTls, $"{Consent}: b");
        await AssertOutcomesAsync($"{Shop}{Challenge} -> b/web", "https://shop.example/ -> a/web");
    }

    [Fact]
    public void Notices_for_the_owner_are_limited_and_start_with_the_newest_attempt()
    {
        PutSite();
        for (var i = 0; i < 50; i++)
            Put($"b/n{i}", $"Prefix /{i} web");

        var notices = Cluster.GetNotices("a/site");

        Assert.Equal(10, notices.Count);
        Assert.Contains("b/n49", notices[0], StringComparison.Ordinal);
        Assert.Contains("not shown: 40", notices[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Host_is_released_after_an_uninterrupted_grace_period()
    {
        PutSite();
        PutHost("b/new", "shop.example");
        Cluster.SaveOwners();
        Delete(Cluster.Informers.Ingress.Ingresses, "a/site");
        Cluster.SaveOwners();
        PutSite();
        Cluster.SaveOwners(TimeSpan.FromMinutes(50));
        Delete(Cluster.Informers.Ingress.Ingresses, "a/site");
        Cluster.SaveOwners(TimeSpan.FromMinutes(50));

        Cluster.SaveOwners(TimeSpan.FromMinutes(109));
        await AssertOutcomesAsync($"{Shop} -> 404");

        Cluster.SaveOwners(TimeSpan.FromMinutes(110));
        await AssertOutcomesAsync($"{Shop} -> b/web");
    }

    [Fact]
    public async Task First_start_records_the_existing_hosts_before_an_older_wildcard_reserves_names()
    {
        PutHost("b/old", "*.example", WildcardTls);
        PutSite();

        Cluster.WriteOwners(Cluster.Translate());
        Assert.DoesNotContain(Cluster.Informers.Ingress.Ownerships.Store.Objects, entry => entry.Spec.ReservesNames);
        Cluster.SaveOwners();

        Assert.Contains(Cluster.Informers.Ingress.Ownerships.Store.Objects, entry => entry.Spec.ReservesNames);
        await AssertOutcomesAsync($"{Shop} -> a/web");
    }

    [Fact]
    public void Tenant_that_keeps_changing_its_hosts_evicts_only_its_own_records()
    {
        const int HostCount = 400;
        PutSite();
        Cluster.SaveOwners();
        Delete(Cluster.Informers.Ingress.Ingresses, "a/site");

        for (var round = 0; round < 5; round++)
        {
            PutHosts("b/old", round, HostCount);
            Cluster.SaveOwners(TimeSpan.FromSeconds(round));
        }

        var records = Cluster.Informers.Ingress.Ownerships.Store.Objects.ToLookup(entry => entry.Spec.Owner);
        Assert.Single(records["a"]);
        Assert.Equal(HostOwnershipReconciler.MaxUnusedPerNamespace + HostCount, records["b"].Count());
    }

    [Theory]
    [InlineData("api", "", "a/web")]
    [InlineData("api", "b/web", "500")]
    [InlineData("web", "", "500")]
    public async Task Application_does_not_replace_an_authorization_server_that_lacks_consent(
        string rootService, string listed, string expected)
    {
        Cluster.ConfigureClass($"auth-services={listed}");
        Cluster.PutIngress("a/root", $"rules: [{Rule("login.example", $"Prefix / {rootService}")}]");
        PutSite("auth-url=http://login.example/oauth2/auth");
        Cluster.SaveOwners();

        Cluster.PutIngress("b/login", $"rules: [{Rule("login.example", "Prefix /oauth2 web")}]");

        await AssertOutcomesAsync($"{Shop} -> {expected}");
    }

    [Theory]
    [InlineData("/auth/check", 1)]
    [InlineData("/unrelated", 2_001)]
    public async Task Rejected_paths_do_not_disable_the_authorization_path_of_the_owner(string path, int count)
    {
        PutSite("auth-url=https://$host/auth/check");
        Put("a/auth", "Prefix /auth web");
        Cluster.SaveOwners();

        var rule = Rule("shop.example", [.. Enumerable.Repeat($"Prefix {path} web", count)]);
        Cluster.PutIngress("b/old", $"rules: [{rule}]");

        AssertProblem("b/old", "HostNotOwned");
        await AssertOutcomesAsync($"{Shop} -> a/web");
    }

    [Theory]
    [InlineData("*.APPS.example", "a/web")]
    [InlineData("*.example", "a/web")]
    [InlineData("evil.test", "b/web")]
    [InlineData("apps.example", "b/web")]
    [InlineData("*.ps.example", "b/web")]
    [InlineData("*.x.apps.example", "b/web")]
    public async Task Certificate_reserves_only_the_wildcards_in_its_domain(string name, string expected)
    {
        Cluster.PutSecret("a/wild", Authority.Issue(name));
        PutHost("a/site", "*.apps.example", "tls: [{secretName: wild}]", Nginx("ssl-redirect=false"));
        Cluster.SaveOwners();
        Delete(Cluster.Informers.TlsSecrets, "a/wild");
        Cluster.SaveOwners();

        PutHost("b/new", "pay.apps.example");

        await AssertOutcomesAsync($"http://pay.apps.example/ -> {expected}");
    }

    [Fact]
    public async Task Wildcard_alias_with_a_certificate_reserves_new_names()
    {
        PutHost("a/site", "shop.example", WildcardTls, Nginx("server-alias=*.example", "ssl-redirect=false"));
        Cluster.SaveOwners();

        PutHost("b/new", "pay.example");

        await AssertOutcomesAsync("http://pay.example/ -> a/web");
    }

    [Theory]
    [InlineData("pay.example", "ssl-redirect=false", "http://pay.example/ -> 404")]
    [InlineData("own.test", "server-alias=*.example ssl-redirect=false", "http://pay.example/ -> 404")]
    [InlineData("*.example", "ssl-redirect=false", "https://pay.example/ -> no TLS")]
    [InlineData("*.example", "ssl-passthrough=true ssl-redirect=false", "https://pay.example/ -> no TLS")]
    public async Task Guest_gets_only_paths_while_the_owner_has_no_Ingress(
        string host, string annotations, string expected)
    {
        PutHost("a/site", "*.example", $"ingressClassName: nginx, {WildcardTls}");
        Cluster.PutIngress("b/guest", $"rules: [{Rule("*.example", "Prefix /guest web")}]");
        Cluster.SaveOwners();
        PutAttempt(host, annotations);

        Delete(Cluster.Informers.Ingress.Ingresses, "a/site");
        Cluster.SaveOwners();

        await AssertOutcomesAsync("http://new.example/guest -> b/web", expected);
        Assert.Null(LastCertificate);
        AssertProblem("b/old", "namespace a owns");
        Assert.DoesNotContain(
            Cluster.Translate().Snapshot.Ports.SelectMany(port => port.AllListeners), entry => entry.IsPassthrough);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Assigned_wildcard_reserves_new_names_but_displaces_no_host_on_the_first_start(bool isUsed)
    {
        Cluster.ConfigureClass("host-owners=*.example=b");
        PutHost("b/old", isUsed ? "*.example" : "own.test");
        PutSite();
        Cluster.SaveOwners();
        Cluster.SaveOwners(TimeSpan.FromHours(2));

        PutHost("a/new", "new.example");

        await AssertOutcomesAsync($"{Shop} -> a/web");
        AssertProblem("a/new", "HostNotOwned");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Alias_of_a_protected_Ingress_that_is_over_budget_does_not_reach_a_wildcard(bool wasServed)
    {
        PutHost("a/wild", "*.example");
        PutSite("server-alias=store.example", "allowlist-source-range=192.0.2.1");
        if (wasServed)
            Cluster.SaveOwners();

        SetBudgets("a/aliases=0");

        await AssertOutcomesAsync($"{Shop} -> 500", "http://store.example/ -> 404", "http://new.example/ -> a/web");
    }

    [Fact]
    public async Task Grace_period_starts_only_when_an_Ingress_that_is_over_budget_is_deleted()
    {
        PutSite();
        PutHost("b/new", "shop.example");
        Cluster.SaveOwners();
        SetBudgets("a/endpoints=0");
        Cluster.SaveOwners();
        Cluster.SaveOwners(TimeSpan.FromHours(2));

        Delete(Cluster.Informers.Ingress.Ingresses, "a/site");
        Cluster.SaveOwners(TimeSpan.FromHours(2));
        await AssertOutcomesAsync($"{Shop} -> 404");

        Cluster.SaveOwners(TimeSpan.FromHours(3));
        await AssertOutcomesAsync($"{Shop} -> b/web");
    }

    [Fact]
    public void Tenant_cannot_accumulate_records_in_Ingresses_that_are_over_budget()
    {
        const int HostCount = 600;
        SetBudgets($"hosts={HostCount}");

        for (var round = 0; round < 4; round++)
        {
            PutHosts("b/old", round, HostCount);
            PutHosts($"b/copy{round}", round, HostCount);
            Cluster.SaveOwners();
        }

        Assert.InRange(
            Cluster.Informers.Ingress.Ownerships.Store.Objects.Count(entry => entry.Spec.Owner == "b"),
            HostCount,
            HostOwnershipReconciler.MaxUnusedPerNamespace + HostCount);
    }

    [Fact]
    public void Records_of_a_namespace_are_limited_and_written_in_batches()
    {
        for (var index = 0; index < 11; index++)
            PutHosts($"a/n{index}", index, 1_000);

        var result = Cluster.Translate();
        Cluster.WriteOwners(result);

        Assert.Equal(10_000, result.Ingresses.Owners.Values.Count(host => host.Spec.Owner == "a"));
        var records = Cluster.Informers.Ingress.Ownerships.Store.Objects.ToLookup(entry => entry.Spec.Owner);
        Assert.InRange(records["a"].Count(), 1, 500);
        Assert.Single(records["b"]);
        AssertProblem("a/n10", "ingressHosts");
    }

    /// <summary>Changes the class too, because only a full translation reads the budgets.</summary>
    private void SetBudgets(string budgets)
    {
        Cluster.Budgets = NamespaceBudgets.Parse(budgets);
        Cluster.ConfigureClass();
    }

    private void PutHosts(string name, int batch, int count)
    {
        var rules = Enumerable.Range(batch * count, count).Select(index => $"{{host: h{index}}}");
        Cluster.PutIngress(name, $"rules: [{string.Join(", ", rules)}]");
    }

    private void PutHost(string name, string host, string spec = "tls: []", string annotations = "") =>
        Cluster.PutIngress(name, $"{spec}, rules: [{Rule(host, "Prefix / web")}]", annotations);

    private void PutAttempt(string host, string annotations) => Cluster.PutIngress(
        "b/old",
        $"defaultBackend: {Backend("web")}, tls: [{{secretName: cert}}], "
            + $"rules: [{Rule(host, "Prefix / web", "ImplementationSpecific /a web")}]",
        Nginx(annotations.Split(' ')));
}
