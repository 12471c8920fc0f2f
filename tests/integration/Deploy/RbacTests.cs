using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>Tests the RBAC permissions of Clarion's service accounts.</summary>
[NeedsApiServer]
[Collection(nameof(InstalledCrds))]
public sealed class RbacTests(InstalledCrdsFixture fixture)
{
    [Theory]
    [InlineData("controller", "list", "", "services", null, true)]
    [InlineData("controller", "patch", "", "services/status", null, true)]
    [InlineData("controller", "patch", "", "services", null, false)]
    [InlineData("controller", "update", "", "services/status", null, false)]
    [InlineData("controller", "watch", "", "namespaces", null, true)]
    [InlineData("controller", "create", "", "events", null, true)]
    [InlineData("controller", "watch", "metallb.io", "ipaddresspools", "metallb-system", true)]
    [InlineData("controller", "watch", "metallb.io", "ipaddresspools", "default", false)]
    [InlineData("controller", "watch", "metallb.io", "communities", "metallb-system", true)]
    [InlineData("controller", "patch", "metallb.io", "ipaddresspools/status", "metallb-system", true)]
    [InlineData("controller", "patch", "metallb.io", "ipaddresspools", "metallb-system", false)]
    [InlineData("controller", "watch", "", "configmaps:config", "metallb-system", true)]
    [InlineData("controller", "watch", "", "configmaps", "metallb-system", false)]
    [InlineData("controller", "create", "coordination.k8s.io", "leases", "metallb-system", true)]
    [InlineData("controller", "update", "coordination.k8s.io", "leases:clarion-controller", "metallb-system", true)]
    [InlineData("controller", "update", "coordination.k8s.io", "leases:other", "metallb-system", false)]
    [InlineData("controller", "delete", "coordination.k8s.io", "leases:clarion-controller", "metallb-system", false)]
    [InlineData("controller", "create", "authentication.k8s.io", "tokenreviews", null, true)]
    [InlineData("controller", "create", "authorization.k8s.io", "subjectaccessreviews", null, true)]
    [InlineData("controller", "list", "", "secrets", "metallb-system", false)]
    [InlineData("controller", "patch", "admissionregistration.k8s.io", "validatingwebhookconfigurations", null, false)]
    [InlineData("controller", "list", "", "nodes", null, true)]
    [InlineData("controller", "patch", "", "nodes", null, false)]
    [InlineData("controller", "watch", "discovery.k8s.io", "endpointslices", null, true)]
    [InlineData("controller", "watch", "", "pods", "metallb-system", true)]
    [InlineData("controller", "watch", "", "pods", null, false)]
    [InlineData("speaker", "watch", "", "services", null, true)]
    [InlineData("speaker", "watch", "", "nodes", null, true)]
    [InlineData("speaker", "get", "", "nodes", null, true)]
    [InlineData("speaker", "get", "", "pods", "metallb-system", true)]
    [InlineData("speaker", "patch", "", "nodes", null, false)]
    [InlineData("speaker", "patch", "", "services/status", null, false)]
    [InlineData("speaker", "watch", "discovery.k8s.io", "endpointslices", null, true)]
    [InlineData("speaker", "create", "", "events", null, true)]
    [InlineData("speaker", "watch", "", "pods", "metallb-system", true)]
    [InlineData("speaker", "watch", "", "pods", null, false)]
    [InlineData("speaker", "create", "", "pods/exec", "metallb-system", false)]
    [InlineData("speaker", "create", "authentication.k8s.io", "tokenreviews", null, true)]
    [InlineData("speaker", "create", "authorization.k8s.io", "subjectaccessreviews", null, true)]
    [InlineData("speaker", "get", "", "pods/proxy", "metallb-system", false)]
    [InlineData("speaker", "create", "", "serviceaccounts/token", "metallb-system", false)]
    [InlineData("clarion-viewer", "get", "", "pods", "metallb-system", false)]
    [InlineData("controller", "create", "", "serviceaccounts/token", "metallb-system", false)]
    [InlineData("speaker", "list", "", "secrets", "metallb-system", true)]
    [InlineData("speaker", "watch", "", "configmaps:metallb-excludel2", "metallb-system", true)]
    [InlineData("speaker", "watch", "", "configmaps:config", "metallb-system", true)]
    [InlineData("speaker", "watch", "", "configmaps", "metallb-system", false)]
    [InlineData("speaker", "update", "metallb.io", "servicel2statuses", "metallb-system", false)]
    [InlineData("speaker", "update", "clarion-lb.dev", "speakerreports", "metallb-system", true)]
    [InlineData("controller", "watch", "clarion-lb.dev", "speakerreports", "metallb-system", true)]
    [InlineData("controller", "update", "clarion-lb.dev", "speakerreports", "metallb-system", false)]
    [InlineData("speaker", "watch", "metallb.io", "l2advertisements", "metallb-system", true)]
    [InlineData("speaker", "watch", "metallb.io", "bfdprofiles", "metallb-system", true)]
    [InlineData("speaker", "create", "metallb.io", "servicel2statuses", "metallb-system", true)]
    [InlineData("speaker", "patch", "metallb.io", "servicel2statuses/status", "metallb-system", true)]
    [InlineData("speaker", "patch", "metallb.io", "ipaddresspools/status", "metallb-system", false)]
    [InlineData("speaker", "update", "coordination.k8s.io", "leases", "metallb-system", false)]
    public async Task Service_account_has_only_the_permissions_that_it_needs(
        string serviceAccount, string verb, string group, string resource, string? ns, bool isAllowed)
    {
        Assert.Equal(isAllowed,
            await fixture.Server.IsAllowedAsync("metallb-system", serviceAccount, verb, group, resource, ns));
    }
}
