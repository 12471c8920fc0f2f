using Clarion.EmbeddedApiServer.Access;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Access;

public sealed class AuthorizerTests
{
    [Theory]
    [InlineData(nameof(ApiUserRole.Admin), "deletecollection", "secrets", true)]
    [InlineData(nameof(ApiUserRole.Controller), "list", "services", true)]
    [InlineData(nameof(ApiUserRole.Controller), "patch", "services/status", true)]
    [InlineData(nameof(ApiUserRole.Controller), "patch", "services", false)]
    [InlineData(nameof(ApiUserRole.Controller), "create", "events", true)]
    [InlineData(nameof(ApiUserRole.Controller), "update", "leases", true)]
    [InlineData(nameof(ApiUserRole.Controller), "create", "configmaps", false)]
    [InlineData(nameof(ApiUserRole.Controller), "create", "secrets", true)]
    [InlineData(nameof(ApiUserRole.Controller), "delete", "secrets", false)]
    [InlineData(nameof(ApiUserRole.Speaker), "create", "secrets", false)]
    [InlineData(nameof(ApiUserRole.Speaker), "delete", "servicel2statuses", true)]
    [InlineData(nameof(ApiUserRole.Speaker), "create", "tokenreviews", true)]
    [InlineData(nameof(ApiUserRole.Speaker), "get", "pods/proxy", false)]
    [InlineData(nameof(ApiUserRole.Speaker), "create", "serviceaccounts/token", false)]
    [InlineData(nameof(ApiUserRole.Viewer), "list", "services", true)]
    [InlineData(nameof(ApiUserRole.Viewer), "get", "secrets", false)]
    [InlineData(nameof(ApiUserRole.Viewer), "get", "pods/proxy", false)]
    [InlineData(nameof(ApiUserRole.Viewer), "create", "events", false)]
    [InlineData(nameof(ApiUserRole.Viewer), "create", "selfsubjectaccessreviews", true)]
    [InlineData(nameof(ApiUserRole.Guest), "create", "selfsubjectreviews", true)]
    [InlineData(nameof(ApiUserRole.Guest), "get", "services", false)]
    [InlineData(nameof(ApiUserRole.Anonymous), "get", "services", false)]
    public void Authorizer_grants_each_role_only_the_permissions_that_it_needs(
        string role, string verb, string resource, bool isAllowed) =>
        Assert.Equal(isAllowed, RoleAuthorizer.IsAllowed(Enum.Parse<ApiUserRole>(role), verb, resource));
}
