using Clarion.Ipam.Reasons;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.Allocation;

/// <summary>Tests Services that request an IP or a pool that cannot be granted.</summary>
public abstract class UnsatisfiableRequestTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : UnsatisfiableRequestTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ControllerApiServerFixture api) : UnsatisfiableRequestTests(api);

    [Theory]
    [InlineData("metallb.io/loadBalancerIPs", "192.0.2.1", "AddressNotInPool", "AllocationFailed", "AllocationFailed")]
    [InlineData("metallb.io/loadBalancerIPs", "fd00::1", "WrongFamily", "AllocationFailed", "AllocationFailed")]
    [InlineData("metallb.io/loadBalancerIPs", "nonsense", "InvalidRequest", "AllocationFailed", "LoadBalancerFailed")]
    [InlineData("metallb.io/address-pool", "missing", "UnknownPool", "AllocationFailed", "AllocationFailed")]
    public async Task Unsatisfiable_request_is_reported_and_an_allocated_IP_is_kept(
        string annotation, string value, string expectedReason, string newServiceEvent, string existingServiceEvent)
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        harness.StartController();
        await harness.CreateServiceAsync("existing");
        await harness.WaitForIpsAsync("existing", "10.89.0.0");
        await harness.CreateServiceAsync("new", null, (annotation, value));
        await harness.PatchServiceAsync("existing", CreateAnnotationPatch($"\"{annotation}\": \"{value}\""));

        var message = await harness.WaitForReasonAsync("new", expectedReason);
        Assert.Contains(value, message, StringComparison.Ordinal);
        // An invalid request has a specific fix, so its message omits the generic remedy.
        Assert.DoesNotContain(
            AllocationReasons.Catalog[AllocationReason.InvalidRequest].Remedy, message, StringComparison.Ordinal);
        await harness.WaitForEventAsync("new", newServiceEvent);
        await harness.WaitForEventAsync("existing", existingServiceEvent);
        Assert.Contains(
            "keeps 10.89.0.0", await harness.WaitForReasonAsync("existing", expectedReason), StringComparison.Ordinal);
        await harness.WaitForIpsAsync("existing", "10.89.0.0");
        await harness.WaitForIpsAsync("new");

        await harness.PatchServiceAsync("new", CreateAnnotationPatch($"\"{annotation}\": null"));
        await harness.WaitForIpsAsync("new", "10.89.0.1");
    }

    [Fact]
    public async Task Request_for_one_family_is_granted_to_PreferDualStack_unless_the_Service_has_two_IPs()
    {
        const string Annotation = "metallb.io/loadBalancerIPs";
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24", "fd89::/64");
        harness.StartController();
        await harness.CreateServiceAsync(
            "web", new() { ["ipFamilyPolicy"] = "PreferDualStack", ["loadBalancerIP"] = "10.89.0.7" });
        await harness.WaitForIpsAsync("web", "10.89.0.7");
        await harness.PatchServiceAsync("web", """{"spec": {"loadBalancerIP": "10.89.0.8"}}""");
        await harness.WaitForIpsAsync("web", "10.89.0.8");
        await harness.PatchServiceAsync("web", """{"spec": {"loadBalancerIP": null}}""");
        await harness.WaitForIpsAsync("web", "10.89.0.8", "fd89::");

        await harness.PatchServiceAsync("web", CreateAnnotationPatch($"\"{Annotation}\": \"10.89.0.8\""));
        Assert.Contains(
            "recreate the Service", await harness.WaitForReasonAsync("web", "WrongFamily"), StringComparison.Ordinal);
        await harness.WaitForIpsAsync("web", "10.89.0.8", "fd89::");
    }

    [Fact]
    public async Task Service_gets_an_AllocationFailed_Event_when_no_pool_exists()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        harness.StartController();
        await harness.CreateServiceAsync("web");

        Assert.Equal(
            "No IPAddressPool exists. Set the Helm value addresses, or create an IPAddressPool in Clarion's namespace.",
            await harness.WaitForEventAsync("web", "AllocationFailed"));
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        await harness.WaitForIpsAsync("web", "10.89.0.0");
    }

    private static string CreateAnnotationPatch(string pairs) => "{\"metadata\": {\"annotations\": {" + pairs + "}}}";
}
