using System.Text.RegularExpressions;
using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Inspection.Findings;

/// <summary>Tests how the commands show sign-ins, their providers and skipped ranges.</summary>
public sealed class SignInFindingTests
{
    private const string Problem = "It rejects the client. Correct client-id.";

    [Theory]
    [InlineData("explain www.shop.example",
        @"Protection +ok +sign-in with https://id.example for group:admins, claim:hd=a.example\n")]
    [InlineData("explain cart.shop.example", @"for claim:roles=buyer, skipped for 192.168.1.0/24\n")]
    [InlineData("explain blog.shop.example", @"Protection +ok +open\n")]
    [InlineData("explain ingress/www", "sign-in +www.shop.example +group:admins, claim:hd=a.example +- +https.* ok")]
    [InlineData("explain ingress/www --verbose", "signIn +annotation clarion-lb.dev/signin +all +in effect +group:")]
    [InlineData("explain ingress/www --verbose", "identityProvider +TrafficPolicy shop/defaults .*in effect")]
    [InlineData("explain ingress/cart --verbose", "rateLimit .*key:User")]
    [InlineData("explain trafficpolicy/cart", "claim:roles=buyer +192.168.1.0/24 +https://id.example +ok")]
    [InlineData("explain trafficpolicy/cart --verbose", "signIn +.*claim:roles,value:buyer")]
    [InlineData("explain trafficpolicy/defaults", "(?s)Logins.*cart.shop.example.*www.shop.example")]
    [InlineData("status", "www.shop.example +Up .* sign-in\n")]
    public async Task Healthy_sign_in_shows_who_may_enter_without_secrets_or_internal_names(
        string command, string pattern)
    {
        await using var api = await SignInCluster.StartAsync();

        var run = await RecordedCli.RunAsync(api, command);

        Assert.True(run.ExitCode == ExitCode.Success && Regex.IsMatch(run.Output, pattern), run.ToString());
        var json = await RecordedCli.RunAsync(api, $"{command} -o json");
        Assert.DoesNotMatch(@"pw42|cHc0M|\(IdentityProvider\)|\(Ingress\)/signin", run.Output + json.Output);
    }

    [Theory]
    [InlineData("warnings", "TrafficPolicy/shop/defaults .*Affects 2 Ingresses")]
    [InlineData("status", "www.shop.example +Degraded")]
    [InlineData("explain www.shop.example", "Protection +degraded")]
    [InlineData("explain ingress/www", "https://id.example +failing")]
    [InlineData("explain trafficpolicy/defaults", "failing")]
    [InlineData("explain trafficpolicy/cart", "failing")]
    [InlineData("check www.shop.example --no-connect", "^Result: +failed")]
    public async Task Problem_of_a_provider_is_one_finding_with_its_fix_until_the_repair(string command, string pattern)
    {
        await using var api = await SignInCluster.StartAsync(api => SignInCluster.BreakProvider(api));

        var broken = await RecordedCli.RunAsync(api, command);
        var repaired = await RecordedCli.RunAsync(api.Set("ProxyFailuresView/n2/providerProblems", "[]"), command);

        Assert.True(Regex.IsMatch(broken.Output, pattern) && broken.ExitCode == ExitCode.ProblemFound, $"{broken}");
        Assert.True(broken.Output.Split(Problem).Length == 2, broken.ToString());
        Assert.DoesNotContain(Problem, repaired.Output, StringComparison.Ordinal);
        Assert.NotEqual(ExitCode.ProblemFound, repaired.ExitCode);
    }

    [Theory]
    [InlineData("explain www.shop.example")]
    [InlineData("explain ingress/www")]
    public async Task Refused_user_is_a_note_and_no_problem(string command)
    {
        await using var api = await SignInCluster.StartAsync(api => api.Set(
            "ProxyFailuresView/n2/refusedUsers", "[{cause: '', count: 3, ageSeconds: 5, detail: bob-is-no-admin}]"));

        var run = await RecordedCli.RunAsync(api, command);

        Assert.Contains("bob-is-no-admin", run.Output, StringComparison.Ordinal);
        Assert.NotEqual(ExitCode.ProblemFound, run.ExitCode);
    }

    [Theory]
    [InlineData("null", "blog", false)]
    [InlineData("cart.shop.example", "www", false)]
    [InlineData("cart.shop.example", "cart", true)]
    public async Task Problem_of_a_provider_affects_only_its_sites(string site, string name, bool isAffected)
    {
        await using var api = await SignInCluster.StartAsync(api => SignInCluster.BreakProvider(api, site));

        foreach (var subject in (string[])[$"{name}.shop.example", $"ingress/{name}"])
        {
            var run = await RecordedCli.RunAsync(api, $"explain {subject}");
            Assert.Equal(isAffected, run.Output.Contains(Problem, StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData(true, "Protection +down")]
    [InlineData(false, "Protection +ok")]
    public async Task Failed_sign_ins_take_a_site_down_only_while_the_provider_is_broken(bool isBroken, string pattern)
    {
        await using var api = await SignInCluster.StartAsync(api => api.Set("ProxyFailuresView/n2/quietOutages", """
            [{route: Ingress/shop/www (Ingress), site: www.shop.example, failures: 9, total: 9, ageSeconds: 90,
              cause: SignInFailed, reason: SignInFailed, detail: Late.,
              outage: {site: www.shop.example, lastFailureTime: "2025-12-31T23:58:30Z", ageMilliseconds: 91000}}]
            """));
        if (isBroken)
            SignInCluster.BreakProvider(api);

        var run = await RecordedCli.RunAsync(api, "explain www.shop.example");

        Assert.True(Regex.IsMatch(run.Output, pattern), run.ToString());
        Assert.Equal(isBroken, run.ExitCode == ExitCode.ProblemFound);
    }

    [Fact]
    public async Task Provider_is_not_checked_if_no_proxy_responds()
    {
        await using var api = await SignInCluster.StartAsync(api => api.Remove("ProxyFailuresView"));

        var run = await RecordedCli.RunAsync(api, "explain ingress/www");

        Assert.Matches("https://id.example +not checked", run.Output);
    }

    [Theory]
    [InlineData("www", true)]
    [InlineData("blog", false)]
    public async Task Failures_of_the_callback_are_queried_only_for_a_site_with_a_sign_in(string name, bool isQueried)
    {
        await using var api = await SignInCluster.StartAsync();

        await RecordedCli.RunAsync(api, $"explain {name}.shop.example");

        Assert.Equal(isQueried, api.Requests.Select(Uri.UnescapeDataString).Any(
            request => request.Contains("Gateway/clarion-gateway/clarion (IngressClass)", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("Secret", "client", "explain www.shop.example", "(?s)Protection +down.*Secret shop/client not found")]
    [InlineData("Secret", "client", "explain trafficpolicy/cart", "Secret shop/client not found")]
    [InlineData("", "", "explain www.shop.example", "(?s)Protection +down.*has no identity provider")]
    [InlineData("", "", "explain trafficpolicy/cart", "has no identity provider")]
    public async Task Sign_in_without_a_usable_provider_names_the_cause(
        string kind, string name, string command, string pattern)
    {
        await using var api = await SignInCluster.StartAsync(
            api => _ = kind.Length > 0 ? api.Remove(kind, name) : api.Set("TrafficPolicy/defaults/spec", "{}"));

        var run = await RecordedCli.RunAsync(api, command);

        Assert.True(run.ExitCode == ExitCode.ProblemFound && Regex.IsMatch(run.Output, pattern), run.ToString());
        Assert.DoesNotContain("(unusable)", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("signIn: {allow: [{anyUser: true}]}, ", "in effect")]
    [InlineData("", "overridden")]
    public async Task Provider_of_the_class_is_overridden_only_if_no_sign_in_uses_it(string signIn, string state)
    {
        const string Provider = "identityProvider: {issuer: 'https://id.example', clientRef: {name: client}}";
        await using var api = await SignInCluster.StartAsync(api => api
            .Set("TrafficPolicy/defaults/spec", $"{{{signIn}{Provider}}}")
            .Set("TrafficPolicy/cart/spec/identityProvider", "{issuer: 'https://b.test', clientRef: {name: client}}"));

        var run = await RecordedCli.RunAsync(api, "explain ingress/cart --verbose");

        Assert.Matches($"identityProvider +TrafficPolicy shop/defaults .* {state} ", run.Output);
    }

    [Theory]
    [InlineData("cart", "Service/ingress-clarion/spec/externalTrafficPolicy", "Cluster", "externalTrafficPolicy")]
    [InlineData("cart", "TrafficPolicy/defaults/spec/clientIP", "{trustedProxies: [0.0.0.0/0]}", "range /0")]
    [InlineData("cart", "TrafficPolicy/defaults/spec/clientIP", "{trustedProxies: [10.0.0.0/24]}", null)]
    [InlineData("www", "Service/ingress-clarion/spec/externalTrafficPolicy", "Cluster", null)]
    [InlineData("cart", "ProxyFailuresView/n2/unskippedLogins",
        "[{cause: '', count: 3, ageSeconds: 1, detail: the request came from a node}]", "came from a node")]
    public async Task Skip_that_is_off_is_a_notice_with_the_reason(
        string name, string path, string value, string? reason)
    {
        await using var api = await SignInCluster.StartAsync(api => api.Set(path, value));

        var run = await RecordedCli.RunAsync(api, $"explain {name}.shop.example");

        Assert.True(Regex.IsMatch(run.Output, $"log in, .*because.*{reason}") == reason is not null, run.ToString());
        Assert.Equal(ExitCode.Success, run.ExitCode);
    }

    [Fact]
    public async Task Provider_that_no_proxy_has_contacted_is_not_checked()
    {
        await using var api =
            await SignInCluster.StartAsync(api => api.Set("ProxyFailuresView/n2/contactedProviders", "[]"));

        var run = await RecordedCli.RunAsync(api, "explain ingress/www");

        Assert.Matches("https://id.example +not checked", run.Output);
    }

    [Theory]
    [InlineData("explain blog.shop.example", @"Protection +ok +JWT or sign-in \(sign-in with .* for anyUser\)\n")]
    [InlineData("explain ingress/blog", @"(?s)JWT \(alternative\).*sign-in \(alternative\)")]
    [InlineData("explain ingress/blog --verbose", "satisfy +TrafficPolicy shop/logins .*Any")]
    public async Task Alternatives_appear_as_a_choice(string command, string pattern)
    {
        await using var api = await SignInCluster.StartAsync(
            api => AddTokens(api, "blog", "satisfy: Any, signIn: {allow: [{anyUser: true}]}"));

        var run = await RecordedCli.RunAsync(api, command);

        Assert.True(run.ExitCode == ExitCode.Success && Regex.IsMatch(run.Output, pattern), run.ToString());
    }

    [Fact]
    public async Task Sign_in_and_a_token_that_are_both_required_get_a_warning_with_the_fix()
    {
        await using var api = await SignInCluster.StartAsync(api => AddTokens(api, "www", ""));

        var run = await RecordedCli.RunAsync(api, "warnings");

        Assert.Matches(@"(?s)Ingress/shop/www.*Requests\s+need\s+both.*satisfy:\s+Any", run.Output);
    }

    [Fact]
    public async Task Satisfy_any_appears_as_skipped_ranges_and_not_as_an_allow_list()
    {
        await using var api = await SignInCluster.StartAsync(api => api.Set("Ingress/blog/metadata/annotations", """
            {nginx.ingress.kubernetes.io/auth-url: "http://mail.shop.svc/auth",
              nginx.ingress.kubernetes.io/satisfy: any, nginx.ingress.kubernetes.io/allowlist-source-range: 10.0.0.0/8}
            """));

        var run = await RecordedCli.RunAsync(api, "explain blog.shop.example --verbose");

        Assert.Matches(@"Protection +ok +external authorization, skipped for 10.0.0.0/8\n", run.Output);
        Assert.Matches("skipSourceRanges +annotation allowlist-source-range, satisfy", run.Output);
        Assert.DoesNotMatch(" sourceRanges ", run.Output);
    }

    /// <param name="service">The backend of the public path. The server is mail, and the application is web.</param>
    [Theory]
    [InlineData("/oauth2", "mail", "", "external authorization")]
    [InlineData("/oauth2", "wiki", "https://$host/oauth2/start", "external authorization")]
    [InlineData("/oauth2", "wiki", "https://blog.shop.example/oauth2/start", "external authorization")]
    [InlineData("/oauth2", "wiki", "https://other.example/oauth2/start", "open; external authorization")]
    [InlineData("/oauth", "wiki", "https://$host/oauth2/start", "open; external authorization")]
    [InlineData("/oauth2", "web", "https://$host/oauth2/start", "open; external authorization")]
    public async Task Public_path_makes_a_site_open_unless_it_serves_the_login(
        string path, string service, string signInUrl, string protection)
    {
        var signIn = signInUrl.Length > 0 ? $", nginx.ingress.kubernetes.io/auth-signin: '{signInUrl}'" : "";
        await using var api = await EverydayCluster.StartAsync(api => api
            .Set(
                "Ingress/blog/metadata/annotations",
                $"{{nginx.ingress.kubernetes.io/auth-url: 'http://mail.shop.svc/oauth2/auth'{signIn}}}")
            .Add($$"""
                {kind: Ingress, metadata: {name: callback, namespace: shop},
                 spec: {ingressClassName: clarion, rules: [{host: blog.shop.example, http: {paths: [{path: {{path}},
                   pathType: Prefix, backend: {service: {name: {{service}}, port: {number: 80} } } }]} }]} }
                """));

        var run = await RecordedCli.RunAsync(api, "status");

        var actual = Regex.Match(run.Output, @"blog\.shop\.example +Up .*  (.+)\n").Groups[1].Value;
        Assert.Equal(protection.Split("; ").Order(), actual.Split("; ").Order());
    }

    private static void AddTokens(RecordedApiServer api, string ingress, string fields) => api.Add($$$"""
        {kind: TrafficPolicy, metadata: {name: logins, namespace: shop},
         spec: {targetRefs: [{group: networking.k8s.io, kind: Ingress, name: {{{ingress}}} }],
                jwt: {issuer: "https://id.example", jwks: {url: "https://id.example/keys"}}, {{{fields}}} }}
        """);
}
