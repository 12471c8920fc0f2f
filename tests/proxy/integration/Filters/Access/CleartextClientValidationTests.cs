using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>Tests the cleartext port of an Ingress host, which shares its listener with the TLS port.</summary>
public sealed class CleartextClientValidationTests : AccessFilterTest
{
    private const string ChallengePath = "/.well-known/acme-challenge/token";

    [Theory]
    [InlineData("required", false, 403)]
    [InlineData("optional", false, 200)]
    [InlineData("subject", false, 403)]
    [InlineData("error page", false, 302)]
    [InlineData("required", true, 308)]
    [InlineData("subject", true, 308)]
    [InlineData("error page", true, 308)]
    public async Task Cleartext_request_counts_as_a_request_without_a_certificate(
        string mode, bool redirects, int status)
    {
        await ServeHostAsync(mode, redirects);

        Assert.Equal(status, await GetStatusAsync(First));
    }

    [Theory]
    [InlineData("required")]
    [InlineData("subject")]
    public async Task Acme_challenge_reaches_only_its_solver(string mode)
    {
        await ServeHostAsync(mode, redirects: true);

        Assert.Equal(200, (await SendToAsync($"GET {ChallengePath}", First)).Status);
        Assert.Equal(403, (await SendToAsync("GET /.well-known/acme-challenge/other", First)).Status);
    }

    [Fact]
    public async Task Acme_challenge_is_rejected_if_its_rule_also_matches_other_paths()
    {
        await ServeHostAsync("required", redirects: false, new HttpRouteMatch(new HttpPathMatch("PathPrefix", "/app")));

        Assert.Equal(403, (await SendToAsync($"GET {ChallengePath}", First)).Status);
    }

    private Task ServeHostAsync(string mode, bool redirects, params HttpRouteMatch[] otherSolverMatches)
    {
        var options = mode switch
        {
            "optional" => new ClientCertificateOptions { AllowsMissingCertificate = true },
            "subject" => new ClientCertificateOptions { AllowsMissingCertificate = true, SubjectPattern = "CN=a" },
            "error page" => new ClientCertificateOptions { ErrorPageUrl = "https://help.example/" },
            _ => null,
        };
        var challenge = new HttpRouteMatch(new HttpPathMatch("Exact", ChallengePath));
        var solver = CreateRule() with { Matches = [challenge, .. otherSolverMatches] };
        var listener = new GatewayListener("http", "", [solver, CreateRule()])
        {
            ClientValidation = new ClientValidation("", false) { Options = options },
            Policies = AddPolicy(new ProxyPolicy { RedirectsToHttps = redirects }),
        };
        return ServeAsync(CreatePort() with { Listeners = [listener] });
    }
}
