using Clarion.EmbeddedApiServer.Access;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Access;

public sealed class ApiUserTests
{
    [Theory]
    [InlineData("metallb-system", "controller", nameof(ApiUserRole.Controller))]
    [InlineData("metallb-system", "speaker", nameof(ApiUserRole.Speaker))]
    [InlineData("default", "controller", nameof(ApiUserRole.Viewer))]
    [InlineData("default", "speaker", nameof(ApiUserRole.Viewer))]
    public void ServiceAccount_has_a_component_role_only_in_the_Clarion_namespace(
        string @namespace, string name, string role)
    {
        Assert.Equal(Enum.Parse<ApiUserRole>(role), ApiUser.FromServiceAccount(@namespace, name).Role);
        Assert.Equal(
            Enum.Parse<ApiUserRole>(role), ApiUser.FromName($"system:serviceaccount:{@namespace}:{name}", []).Role);
    }
}
