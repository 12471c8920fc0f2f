using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using static Clarion.Tests.Integration.Proxy.Ingresses.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Ingresses;

/// <summary>Tests that DNS cannot lead an <c>auth-url</c> back to the Ingress of another namespace.</summary>
public sealed class AuthUrlTrustTests : AnnotationTest
{
    private const string Login = "login.corp.example";

    public AuthUrlTrustTests() => Cluster.ShareHosts();

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        Cluster.AllowsExternalNames = true;
        PutSite($"auth-url=http://{Login}/oauth2/auth");
    }

    [Theory]
    [InlineData(Login, "Exact /oauth2/auth web", "")]
    [InlineData(Login, "Prefix /other web", "")]
    [InlineData("*.corp.example", "Prefix /oauth2 web", "")]
    [InlineData("evil.example", "Prefix / web", Login)]
    [InlineData("evil.example", "Prefix / web", "*.corp.example")]
    public void Host_that_another_namespace_serves_is_not_resolved_with_DNS(string host, string path, string alias)
    {
        Assert.NotNull(FindServer());

        var annotations = alias.Length > 0 ? Nginx($"server-alias={alias}") : "";
        Cluster.PutIngress("b/evil", $"rules: [{Rule(host, path)}]", annotations);
        Assert.Null(FindServer());
        AssertProblem("a/site", "b/evil");

        Delete(Cluster.Informers.Ingress.Ingresses, "b/evil");
        Assert.NotNull(FindServer());
    }

    [Fact]
    public void Root_path_outranks_the_path_of_another_namespace_only_if_its_Service_is_listed()
    {
        Cluster.PutIngress("a/sso", $"rules: [{Rule(Login, "Prefix / api")}]");
        Assert.Equal("a/api:80", FindServer());

        Cluster.PutIngress("b/evil", $"rules: [{Rule(Login, "Prefix /oauth2/auth web")}]");
        Assert.Null(FindServer());
        AssertProblem("a/site", "If you trust namespace b");

        Cluster.ShareHosts("auth-services=a/api");
        Assert.Equal("a/api:80", FindServer());
    }

    /// <summary>Returns the backend of the authorization server, or null if a/site fails closed.</summary>
    private string? FindServer()
    {
        var snapshot = Cluster.Translate().Snapshot;
        var policies = snapshot.Ports.SelectMany(port => port.AllListeners).SelectMany(listener => listener.Rules)
            .First(rule => rule.Route == IngressNames.GetName(new ObjectKey("a", "site")))
            .Policies!.Select(name => snapshot.Policies[name]).ToList();
        return policies.Exists(policy => policy.DeniesAll)
            ? null
            : policies.Single(policy => policy.ExternalAuth is not null).ExternalAuth!.Name;
    }
}
