using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using static Clarion.Tests.Unit.Support.RoutingTestCluster;

namespace Clarion.Tests.Unit.Translation.Routes;

/// <summary>Tests the translation of route rules, including rules with unsupported or invalid settings.</summary>
public sealed class RuleTests
{
    private readonly RoutingTestCluster cluster = new RoutingTestCluster().AddService("web", "10.0.0.1", "10.0.0.2");

    [Fact]
    public void Rule_with_an_unsupported_filter_is_dropped_and_reported()
    {
        var rule = CreateBackendRule("web") with { Filters = [new HttpRouteFilter("ExtensionRef")] };
        cluster.AddGateway("front", "80").AddRoute("www", "front", [], rule);
        Assert.Equal("Accepted False UnsupportedValue", GetAcceptedCondition());
        cluster.Routes[0] = cluster.Routes[0] with
        {
            Spec = cluster.Routes[0].Spec with { Rules = [rule, CreateBackendRule("web", "/a")] },
        };
        Assert.Equal("Accepted True Accepted", GetAcceptedCondition());
        var partiallyInvalid = cluster.Translate().Routes[new("HTTPRoute", new("a", "www"))][0].Conditions[2];
        Assert.Equal(("PartiallyInvalid", "True"), (partiallyInvalid.Type, partiallyInvalid.Status));
        Assert.Equal(
            "Dropped Rule: rules[0] has unsupported filter type \"ExtensionRef\". Remove the filter.",
            partiallyInvalid.Message);
        // The invalid rule remains in the snapshot with no backends, so its requests cannot fall through to another
        // rule and bypass the filter.
        Assert.Equal([0, 1], cluster.Translate().Snapshot.Ports[0].Listeners[0].Rules
            .Select(item => item.Backends.Count));

        string GetAcceptedCondition() =>
            FormatCondition(cluster.Translate().Routes[new("HTTPRoute", new("a", "www"))][0].Conditions[0]);
    }

    [Fact]
    public void Session_persistence_settings_are_translated()
    {
        SessionRule TranslateSession(SessionPersistence settings)
        {
            var first = CreateBackendRule("web", "/1");
            var second = CreateBackendRule("web", "/2");
            cluster.Routes.Clear();
            cluster.AddRoute("www", "front", [], first with { SessionPersistence = settings });
            var spec = cluster.Routes[0].Spec;
            second = second with
            {
                SessionPersistence = settings,
                BackendRefs = [new BackendReference("web", Port: 80, Weight: 0)],
            };
            cluster.Routes[0] = cluster.Routes[0] with { Spec = spec with { Rules = [.. spec.Rules, second] } };
            var rules = cluster.Translate().Snapshot.Ports[0].Listeners[0].Rules;
            Assert.NotEqual(rules[0].Session!.Key, rules[1].Session!.Key);
            // A backend with weight 0 is kept because it may still have existing sessions.
            Assert.Equal(0, Assert.Single(rules[1].Backends).Weight);
            return rules[0].Session! with { Key = [] };
        }

        cluster.AddGateway("front", "80");
        var key = Array.Empty<byte>();
        var hour = TimeSpan.FromHours(1);
        Assert.Equal(new SessionRule("id", key, "/x", true, hour),
            TranslateSession(new SessionPersistence(null, new SessionCookie("Permanent", "id", "/x"), null, "1h")));
        Assert.Equal(new SessionRule("x-id", key, null),
            TranslateSession(new SessionPersistence("Header", Header: new SessionHeader("x-id"))));
        Assert.Equal(new SessionRule("old", key, "/", false, null, hour),
            TranslateSession(new SessionPersistence(SessionName: "old", IdleTimeout: "60m")));
        Assert.StartsWith("session-", TranslateSession(new SessionPersistence(Cookie: new SessionCookie())).Name,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Invalid_regular_expression_or_cookie_path_is_not_sent_to_the_proxies()
    {
        var rule = CreateBackendRule("web", "/(", "RegularExpression") with
        {
            Filters = [new HttpRouteFilter("ExtensionRef")],
            SessionPersistence = new(Cookie: new SessionCookie(Path: "/\r\nx: y")),
        };
        cluster.AddGateway("front", "80").AddRoute("www", "front", [], rule);
        Assert.Empty(cluster.Translate().Snapshot.Ports[0].Listeners[0].Rules[0].Matches);
        cluster.Routes.Clear();
        cluster.AddRoute("www", "front", [], rule with { Filters = [], Matches = [] });
        Assert.Empty(cluster.Translate().Snapshot.Ports[0].Listeners[0].Rules);
    }

    [Theory]
    [InlineData("/a)|(/b", "is invalid: unexpected )")]
    [InlineData("[[:letter:]]", "is invalid: unknown character class \"letter\"")]
    [InlineData("/(?=a)", "uses lookaround")]
    [InlineData("(a{1000}){1000}", "has too many repetitions")]
    public void Unusable_regular_expression_is_reported_in_the_condition(string expression, string expectedError)
    {
        cluster.AddGateway("front", "80").AddRoute(
            "www", "front", [], CreateBackendRule("web", expression, "RegularExpression"));
        var condition = cluster.Translate().Routes[new("HTTPRoute", new("a", "www"))][0].Conditions[0];
        Assert.Equal("Accepted False UnsupportedValue", FormatCondition(condition));
        Assert.Contains(
            $"rules[0] has regular expression \"{expression}\", which {expectedError}", condition.Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/a b", "value")]
    [InlineData("/a\r\nHost: b", "value")]
    [InlineData("/a?b", "value")]
    [InlineData("/a", "value\r\nHost: b")]
    public void Rule_that_allows_path_or_header_injection_is_rejected(string path, string value)
    {
        var rule = CreateBackendRule("web") with
        {
            Filters =
            [
                new HttpRouteFilter(
                    "URLRewrite", UrlRewrite: new HttpUrlRewrite(null, new HttpPathModifier("ReplaceFullPath", path))),
                new HttpRouteFilter("RequestHeaderModifier", new HttpHeaderFilter([new HttpHeader("x", value)])),
            ],
        };
        cluster.AddGateway("front", "80").AddRoute("www", "front", [], rule);
        Assert.Equal(
            "Accepted False UnsupportedValue",
            FormatCondition(cluster.Translate().Routes[new("HTTPRoute", new("a", "www"))][0].Conditions[0]));
    }

    [Theory]
    [InlineData("content-length")]
    [InlineData("Transfer-Encoding")]
    public void Rule_cannot_modify_framing_headers(string name)
    {
        cluster.AddGateway("front", "80").AddRoute("www", "front", [], CreateBackendRule("web") with
        {
            Filters = [new HttpRouteFilter("RequestHeaderModifier", new HttpHeaderFilter([new HttpHeader(name, "5")]))],
        });
        Assert.Contains(
            $"modifies the connection-level header \"{name}\"",
            cluster.Translate().Routes[new("HTTPRoute", new("a", "www"))][0].Conditions[0].Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Endpoint_with_an_invalid_address_is_skipped()
    {
        cluster.AddService("invalid-endpoint", "10.0.0.300", "10.0.0.3")
            .AddGateway("front", "80")
            .AddRoute("www", "front", [], CreateBackendRule("invalid-endpoint"));
        Assert.Equal(["10.0.0.3:8080"], cluster.Translate().Snapshot.Endpoints["a/invalid-endpoint:80"]);
    }

    [Theory]
    [InlineData(true, "10.0.0.1:8080")]
    [InlineData(false, "10.0.0.2:8080")]
    public void Terminating_endpoint_is_used_only_if_it_is_serving_and_no_endpoint_is_ready(
        bool isFirstReady, string expected)
    {
        Endpoint[] endpoints =
        [
            new Endpoint(null, ["10.0.0.1"], new EndpointConditions(Ready: isFirstReady, Serving: isFirstReady)),
            new Endpoint(null, ["10.0.0.2"], new EndpointConditions(Ready: false, Serving: true, Terminating: true)),
            new Endpoint(null, ["10.0.0.3"], new EndpointConditions(Ready: false, Serving: false, Terminating: true)),
        ];
        cluster.AddServiceWithEndpoints("draining", endpoints)
            .AddGateway("front", "80")
            .AddRoute("www", "front", [], CreateBackendRule("draining"));
        Assert.Equal([expected], cluster.Translate().Snapshot.Endpoints["a/draining:80"]);
    }

    [Theory]
    [InlineData("X-User", true)]
    [InlineData("Authorization", true)]
    [InlineData("content-length", false)]
    [InlineData("Transfer_Encoding", false)]
    [InlineData("Keep-Alive", false)]
    [InlineData("HTTP2-Settings", false)]
    [InlineData("Expect", false)]
    [InlineData("Host", false)]
    [InlineData(":authority", false)]
    [InlineData("Proxy-Authorization", false)]
    [InlineData("X User", false)]
    public void ExternalAuth_filter_that_copies_a_control_header_fails_closed(string header, bool isValid)
    {
        var auth = new HttpExternalAuth(
            "HTTP", new BackendReference("web", Port: 80), new ExternalAuthSettings(AllowedResponseHeaders: [header]));
        var rule = CreateBackendRule("web") with { Filters = [new("ExternalAuth", ExternalAuth: auth)] };
        cluster.AddGateway("front", "80").AddRoute("www", "front", [], rule);

        var result = cluster.Translate();

        Assert.Equal(isValid, result.Snapshot.Ports[0].Listeners[0].Rules.Any(entry => entry.Backends.Count > 0));
        Assert.Equal(
            !isValid,
            result.Routes.Values.Single()[0].Conditions.Any(
                condition => condition.Message!.Contains($"\"{header}\"", StringComparison.Ordinal)));
    }

    [Fact]
    public void Route_fails_closed_when_an_ExternalAuth_rule_has_an_unsupported_match()
    {
        var authRule = CreateBackendRule("web", "/admin(?!/x)", "RegularExpression") with
        {
            Filters = [new HttpRouteFilter(
                "ExternalAuth", ExternalAuth: new HttpExternalAuth("HTTP", new BackendReference("web", Port: 80)))],
        };
        cluster.AddGateway("front", "80").AddRoute("www", "front", [], authRule);
        var spec = cluster.Routes[0].Spec;
        cluster.Routes[0] = cluster.Routes[0]
            with { Spec = spec with { Rules = [.. spec.Rules, CreateBackendRule("web")] } };
        var rules = cluster.Translate().Snapshot.Ports[0].Listeners[0].Rules;
        Assert.Equal(2, rules.Count);
        Assert.All(rules, rule => Assert.Empty(rule.Backends));
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData("10s", 10.0)]
    [InlineData("0s", 0.0)]
    [InlineData("99999h", 0.0)]
    public void Zero_or_very_long_timeout_disables_the_timeout(string? text, double? seconds)
    {
        cluster.AddGateway("front", "80")
            .AddRoute(
                "www", "front", [], CreateBackendRule("web") with { Timeouts = new HttpRouteTimeouts(text, text) });
        var rule = cluster.Translate().Snapshot.Ports[0].Listeners[0].Rules[0];
        Assert.Equal((seconds, seconds), (rule.Timeout?.TotalSeconds, rule.AttemptTimeout?.TotalSeconds));
    }
}
