using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Primitives;
using Clarion.Translation.Ingresses.Nginx;
using static Clarion.Tests.Unit.Translation.Ingresses.Nginx.NginxInput;

namespace Clarion.Tests.Unit.Translation.Ingresses.Nginx;

public sealed class NginxProblemTests
{
    private static readonly string[] Fragments =
    [
        "true", "basic", "cookie", "HTTPS", "http://", "https://", "$", "$host", "${", "$1", "$request_uri", "/", ":",
        "[", "]", "(", ")", "\\Q", "CN=", "a", "a.b.svc", "*.", ",", " ", "?", "#", "-", ".", "0", "9999999999", "404",
        "10.0.0.0/8", "::", "g", "\r\n", "\0", "\u212a", "\ud800", "\u0661",
    ];

    /// <summary>The annotations without which most other annotations are not parsed.</summary>
    private static readonly string[] Switches =
    [
        "auth-type=basic", "auth-url=http://a", "auth-tls-secret=a", "enable-cors=true", "affinity=cookie",
        "canary=true", "canary-by-header=a", "backend-protocol=HTTPS", "proxy-ssl-secret=a", "limit-rps=1",
        "rewrite-target=/", "permanent-redirect=http://a",
    ];

    [Fact]
    public void Cookie_name_that_is_too_long_for_an_expression_is_reported()
    {
        var settings = Read($"canary=true | canary-by-cookie={new string('a', 1_100)}");

        Assert.Null(settings.Canary?.Cookie);
        Assert.Single(settings.Problems);
    }

    [Theory]
    [InlineData("whitelist-source-range=10.0.0.0/8,10.0.0/8")]
    [InlineData("allowlist-source-range=")]
    [InlineData("denylist-source-range=example.com")]
    [InlineData("auth-type=bearer | auth-secret=users")]
    [InlineData("auth-secret=a/b/c | auth-type=basic")]
    [InlineData("auth-secret-type=file | auth-type=basic | auth-secret=users")]
    [InlineData("auth-url=auth.example/verify")]
    [InlineData("auth-url=http://user@auth.example/")]
    [InlineData("auth-response-headers=X User | auth-url=http://a")]
    [InlineData("auth-method=CONNECT | auth-url=http://a")]
    [InlineData("auth-tls-secret=Shop/CA")]
    [InlineData("auth-tls-verify-client=yes | auth-tls-secret=ca")]
    [InlineData("auth-tls-match-cn=alice | auth-tls-secret=ca")]
    [InlineData("auth-tls-match-cn=CN=a)|(b | auth-tls-secret=ca")]
    [InlineData("proxy-ssl-verify=true | proxy-ssl-secret=ca | backend-protocol=HTTPS")]
    public void Invalid_access_control_fails_closed_and_cannot_be_acknowledged(string text)
    {
        var name = text.Split('=')[0];
        var settings = Read($"{text} | {Annotations.AcknowledgeUnsupported}={name}");
        var problem = Assert.Single(settings.Problems);
        Assert.Equal((AnnotationProblemKind.InvalidValue, Expand(name)), (problem.Kind, problem.Annotation));
        Assert.True(settings.Policy.DeniesAll);
    }

    [Fact]
    public void Basic_authentication_without_a_Secret_fails_closed() =>
        Assert.True(Read("auth-type=basic").FailsClosed);

    [Theory]
    [InlineData("enable-modsecurity=true")]
    [InlineData("satisfy=any")]
    [InlineData("auth-type=digest | auth-secret=users")]
    [InlineData("auth-url=http://a/$request_uri")]
    [InlineData("auth-url=http://$host/auth$uri")]
    [InlineData("auth-url=http://a.b.svc$request_uri")]
    [InlineData("auth-url=http://a.b.svc/?a=$hostname")]
    [InlineData("auth-url=http://a.b.svc/?a=${host")]
    [InlineData("auth-url=http://a | ssl-passthrough=true")]
    [InlineData("auth-secret=users")]
    [InlineData("auth-jwt=on")]
    [InlineData("whitelst-sorce-range=10.0.0.0/8")]
    [InlineData("ingress.kubernetes.io/whitelist-source-range=10.0.0.0/8")]
    [InlineData("traefik.ingress.kubernetes.io/router.middlewares=shop-login@kubernetescrd")]
    [InlineData("traefik.ingress.kubernetes.io/router.entrypoints=internal")]
    [InlineData("clarion-lb.dev/source-ranges=10.0.0.0/8")]
    [InlineData("haproxy.org/allow-list=10.0.0.0/8")]
    [InlineData("nginx.org/basic-auth-secret=users")]
    [InlineData("nginx.com/jwt-key=key")]
    public void Unsupported_access_control_fails_closed_until_it_is_acknowledged(string text)
    {
        var name = text.Split('=')[0];
        var settings = Read($"{text} | {Annotations.AcknowledgeUnsupported}=server-snippet");
        Assert.True(settings.Policy.DeniesAll);
        Assert.Contains(
            Annotations.AcknowledgeUnsupported, Assert.Single(settings.Problems).Diagnostic.Fix,
            StringComparison.Ordinal);
        foreach (var spelling in new[] { name, Expand(name) })
        {
            var acknowledged = Read($"{text} | {Annotations.AcknowledgeUnsupported}=server-snippet, {spelling}");
            Assert.False(acknowledged.Policy.DeniesAll);
            Assert.True(Assert.Single(acknowledged.Problems).IsAcknowledged);
        }
    }

    [Theory]
    [InlineData("limit-rps=ten", "\"ten\"")]
    [InlineData("limit-connections=-1", "\"-1\"")]
    [InlineData("haproxy.org/rate-limit-requests=1", "HAProxy")]
    [InlineData("proxy-body-size=10Mi", "\"10Mi\"")]
    [InlineData("proxy-body-size=99999999999g", "\"99999999999g\"")]
    [InlineData("proxy-read-timeout=60s", "without a unit")]
    [InlineData("ssl-redirect=yes", "\"yes\"")]
    [InlineData("app-root=//evil.example", "\"//evil.example\"")]
    [InlineData("rewrite-target=/a\r\nX: y", "\\x0d")]
    [InlineData("rewrite-target=/$uri", "nginx variable")]
    [InlineData("custom-http-errors=404,200", "\"200\"")]
    [InlineData("server-alias=~^a.*", "Regular expressions")]
    [InlineData("backend-protocol=FCGI", "\"FCGI\"")]
    [InlineData("upstream-hash-by=$request_id", "\"$request_id\"")]
    [InlineData("session-cookie-path=/; Domain=a | affinity=cookie", "Use a path")]
    [InlineData("auth-signin-redirect-param=a&b | auth-url=http://a | auth-signin=/login", "\"a&b\"")]
    [InlineData("clarion-lb.dev/acknowledge=a", "has no effect on an Ingress")]
    [InlineData("clarion-lb.dev/acknowledged=a", "is unknown")]
    [InlineData("cors-max-age=5", "requires enable-cors")]
    [InlineData("mirror-target=http://a", "RequestMirror")]
    [InlineData("rewrite-traget=/", "Did you mean \"rewrite-target\"?")]
    [InlineData("ingress.kubernetes.io/ssl-redirect=true", "Use nginx.ingress.kubernetes.io/ssl-redirect")]
    [InlineData("traefik.ingress.kubernetes.io/router.entrypoints=websecure", "Traefik")]
    public void Other_problem_is_reported_without_failing_closed(string text, string expected)
    {
        var settings = Read(text);
        var message = DiagnosticText.Format(Assert.Single(settings.Problems).Diagnostic);
        Assert.Contains(Expand(text.Split('=')[0]), message, StringComparison.Ordinal);
        Assert.Contains(expected, message, StringComparison.Ordinal);
        Assert.False(settings.FailsClosed);
    }

    [Theory]
    [InlineData("proxy-buffer-size=16k")]
    [InlineData("enable-modsecurity=False")]
    [InlineData("satisfy=all")]
    [InlineData("auth-url=http://a | auth-method=")]
    [InlineData("configuration-snippet= ")]
    [InlineData("auth-tls-verify-client=off")]
    [InlineData("cert-manager.io/cluster-issuer=acme")]
    public void Harmless_annotation_is_not_reported(string text) => Assert.Empty(Read(text).Problems);

    [Fact]
    public void Every_annotation_that_is_needed_reports_a_malformed_value()
    {
        foreach (var info in NginxAnnotationCatalog.All.Where(info => info.Support != AnnotationSupport.NotNeeded))
        {
            var problem = Assert.Single(Read($"{info.Name}=\u0001").Problems);
            Assert.Equal(Expand(info.Name), problem.Annotation);
            var isUnsupported = info.Support == AnnotationSupport.Unsupported
                || info.Name is "configuration-snippet" or "server-snippet" or "satisfy";
            Assert.Equal(isUnsupported, problem.Kind == AnnotationProblemKind.Unsupported);
            Assert.True(problem.Kind != AnnotationProblemKind.NoEffect || info.Requires is not null, info.Name);
        }
    }

    [Fact]
    public void Oversized_allow_list_fails_closed()
    {
        var ranges = Enumerable.Range(0, LimitAnnotations.MaxRanges + 1).Select(i => $"10.0.{i / 256}.{i % 256}");
        Assert.True(Read($"allowlist-source-range={string.Join(',', ranges)}").FailsClosed);
    }

    [Fact]
    public void Many_problems_do_not_hide_one_that_fails_closed()
    {
        var unknown = Enumerable.Range(0, 2 * NginxAnnotations.MaxProblems).Select(i => $"a{i}=x");
        var settings = Read($"{string.Join(" | ", unknown)} | server-snippet=auth_request /a;");
        Assert.Equal(NginxAnnotations.MaxProblems, settings.Problems.Count);
        Assert.True(settings.FailsClosed);
    }

    [Fact]
    public void Random_values_never_cause_an_exception()
    {
        var random = new Random(1);
        for (var i = 0; i < 500; i++)
        {
            var annotations = Switches.Select(text => text.Split('=')).ToDictionary(
                pair => Expand(pair[0]), pair => pair[1]);
            foreach (var info in NginxAnnotationCatalog.All.Where(_ => random.Next(4) == 0))
                annotations[Expand(info.Name)] = string.Concat(random.GetItems(Fragments, random.Next(5)));
            annotations[Expand(string.Concat(random.GetItems(Fragments, random.Next(3))))] = "x";
            var settings = NginxAnnotations.Read(new ObjectKey("shop", "www"), annotations);
            Assert.Equal(settings.Problems.Any(problem => problem.FailsClosed), settings.FailsClosed);
            Assert.DoesNotContain(
                $"{settings.Rewrite}{settings.Redirects}{settings.Backend}{settings.Affinity}{settings.ExternalAuth}",
                char.IsControl);
        }
    }
}
