using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Controller.StatusUpdates;

/// <summary>Tests a second status writer. The embedded API server does not track field managers.</summary>
[NeedsApiServer]
public sealed class StatusConflictTests(ControllerApiServerFixture api)
{
    [Fact]
    public async Task Second_status_writer_is_named_by_its_field_manager()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        harness.StartController();
        await harness.CreateServiceAsync("web");
        await harness.WaitForEventAsync("web", "IPAllocated");

        var configuration = (await api.GetServerAsync()).CreateConfiguration() with { UserAgent = "k3s/v1.34.3" };
        await using var serviceLb = KubernetesClient.Connect(
            configuration, TimeProvider.System, NullLoggerFactory.Instance);
        var patch = Patch.Merge(JsonNode.Parse(
            """{"status": {"loadBalancer": {"ingress": [{"ip": "192.0.2.11"}, {"ip": "192.0.2.12"}]}}}""")!);
        var result = await serviceLb.PatchAsync(
            Kinds.Service, new ObjectKey(harness.Namespace, "web"), patch with { Subresource = "status" },
            TestContext.Current.CancellationToken);
        Assert.Null(result.Error);

        Assert.Equal(
            "K3s ServiceLB (field manager \"k3s\") overwrites the load balancer IPs in the Service's status. "
                + "Start K3s with --disable=servicelb.",
            await harness.WaitForEventAsync("web", "StatusConflict"));
        var service = await harness.Services.WaitForAsync("web", HasConflict);
        Assert.Equal(["10.89.0.0"], ControllerHarness.GetAddresses(service));
    }

    private static bool HasConflict(Service service) =>
        service.Status.Conditions?.Any(condition => condition.Type == ConditionTypes.StatusConflict) == true;
}
