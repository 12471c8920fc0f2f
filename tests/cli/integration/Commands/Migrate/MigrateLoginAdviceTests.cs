using static Clarion.Tests.Integration.Commands.Migrate.ClassScenarios;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests that the advice for an access control warns of a copy that would be weaker.</summary>
public sealed class MigrateLoginAdviceTests
{
    private const string Envoy = "apiVersion: gateway.envoyproxy.io/v1alpha1\nkind: ";
    private const string Security = Envoy + "SecurityPolicy\nspec: ";
    private const string Middleware = "apiVersion: traefik.io/v1alpha1\nkind: Middleware\nspec: ";
    private const string Controller = "controller:\n  config: ";

    [Theory]
    [InlineData(Security + "{extAuth: {http: {path: /check/envoy}}}", "migrate-from-envoy-gateway.*literal copy")]
    [InlineData(Envoy + "ClientTrafficPolicy\nspec: {tls: {clientValidation: {spkiHashes: [a]}}}", "literal copy")]
    [InlineData(Middleware + "{basicAuth: {headerField: X-User}}", "migrate-from-traefik.*literal copy")]
    [InlineData(Controller + "{global-auth-url: 'http://a.b.svc/auth?allowed_groups=c'}", "auth-url on each Ingress")]
    [InlineData(Controller + "{global-auth-url: 'https://login.example/auth'}", "auth-url on each Ingress")]
    [InlineData(Controller + "{block-referers: spam.example}", "requestHeaders")]
    public async Task Advice_names_what_a_literal_copy_would_lose(string input, string pattern)
    {
        var run = await MigrateAsync(input);

        Assert.Matches(pattern, GetLosses(run.Output, "accessControl"));
    }
}
