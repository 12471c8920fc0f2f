using static Clarion.Tests.Integration.Commands.Migrate.ClassScenarios;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests that the advice for an access control names each step without which it would be weaker.</summary>
public sealed class MigrateLoginAdviceTests
{
    private const string Envoy = "apiVersion: gateway.envoyproxy.io/v1alpha1\nkind: ";
    private const string Security = Envoy + "SecurityPolicy\nspec: ";
    private const string Middleware = "apiVersion: traefik.io/v1alpha1\nkind: Middleware\nspec: ";
    private const string Controller = "controller:\n  config: ";

    [Theory]
    [InlineData(Security + "{extAuth: {http: {path: /check/envoy}}}", "Do not copy http.path.*forward-auth endpoint")]
    [InlineData(Security + "{extAuth: {grpc: {}}}", "protocol to GRPC.*contextExtensions")]
    [InlineData(Security + "{basicAuth: {forwardUsernameHeader: X-User}}", "headers.request.remove")]
    [InlineData(Security + "{jwt: {providers: [{recomputeRoute: true}]}}", "cannot match on claims")]
    [InlineData(Envoy + "ClientTrafficPolicy\nspec: {tls: {clientValidation: {spkiHashes: [a]}}}", "dedicated CA")]
    [InlineData(Middleware + "{forwardAuth: {address: 'http://a/b?allowed_groups=c'}}", "query.*responseHeaders")]
    [InlineData(Middleware + "{basicAuth: {headerField: X-User}}", "headers.request.remove")]
    [InlineData(Middleware + "{ipAllowList: {ipStrategy: {depth: 1}}}", "clientIP")]
    [InlineData(Controller + "{global-auth-url: 'http://a.b.svc/auth?allowed_groups=c'}", "auth-url on each Ingress")]
    [InlineData(Controller + "{global-auth-url: 'https://login.example/auth'}", "auth-url on each Ingress")]
    [InlineData(Controller + "{block-referers: spam.example}", "requestHeaders")]
    public async Task Advice_names_what_a_literal_copy_would_lose(string input, string pattern)
    {
        var run = await MigrateAsync(input);

        Assert.Matches(pattern, GetLosses(run.Output, "accessControl"));
    }
}
