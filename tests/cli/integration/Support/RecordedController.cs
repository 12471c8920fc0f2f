using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Commands.Planning;
using Clarion.Controller.StatusUpdates;
using Clarion.Inspection;
using Clarion.Ipam.Outcomes;
using Clarion.Model.Services;

namespace Clarion.Tests.Integration.Support;

/// <summary>
/// Adds what a Ready controller would record, by running the real allocator on the recorded objects: the condition of
/// each Service and the status of each pool. It changes no IP, and keeps a recorded condition or status.
/// </summary>
internal sealed class RecordedController
{
    private readonly Dictionary<ServiceName, AllocationOutcome> outcomes = [];
    private readonly List<PoolUsage> usage = [];

    public RecordedController(IReadOnlyList<JsonObject> objects)
    {
        var source = new RecordedGatewayController(objects);
        var pods = source.List(Kinds.Pod).ToList();
        var controller = pods.Find(pod => new ComponentPod(pod) is { Component: "controller", IsReady: true });
        if (controller?.Metadata.Namespace is not { } ns)
            return;

        ListResult<T> List<T>(ObjectKind<T> kind, string? onlyNamespace = null)
            where T : class, IObject => new(
                [.. source.List(kind).Where(item => onlyNamespace is null || item.Metadata.Namespace == onlyNamespace)],
                null);
        var services = source.List(Kinds.Service).ToLookup(service => service.Spec.Type == "LoadBalancer");
        var dryRun = new DryRun(new ClusterView(new ClusterSnapshot(ns, DateTimeOffset.UnixEpoch)
        {
            Services = new ListResult<Service>([.. services[true]], null),
            OtherServices = new ListResult<Service>([.. services[false]], null),
            ClarionPods = List(Kinds.Pod, ns),
            VipAgents = List(Kinds.Pod, "kube-system"),
            Nodes = List(Kinds.Node),
            Namespaces = List(Kinds.Namespace),
            Pools = List(Kinds.IPAddressPool, ns),
            Reports = List(Kinds.SpeakerReport, ns),
        }));
        var allocator = new Ipam.Allocator(TimeSpan.Zero);
        outcomes = dryRun.Allocate(allocator);
        usage = [.. allocator.Usage];
    }

    /// <summary>Returns a copy of an object with the controller's status.</summary>
    public JsonNode AddStatus(JsonObject recorded)
    {
        var item = recorded.DeepClone();
        var name = (string?)item["metadata"]?["name"];
        var kind = (string)item["kind"]!;
        if (kind == Kinds.IPAddressPool.Kind && usage.Where(pool => pool.Pool.Value == name).ToList() is [var counts])
        {
            var status = new IPAddressPoolStatus
            {
                AssignedIPv4 = counts.AssignedIPv4,
                AssignedIPv6 = counts.AssignedIPv6,
                AvailableIPv4 = counts.AvailableIPv4,
                AvailableIPv6 = counts.AvailableIPv6,
                PendingServices = counts.WaitingCount,
            };
            item["status"] ??= JsonSerializer.SerializeToNode(status, ApiJson.Default.IPAddressPoolStatus);
        }

        if (kind == Kinds.Service.Kind)
            AddCondition(item, item.Deserialize(Kinds.Service.Json)!);
        return item;
    }

    private void AddCondition(JsonNode item, Service service)
    {
        var name = new ServiceName(service.Metadata.Key.Namespace, service.Metadata.Name);
        if (DesiredServiceStatus.FindAllocatedCondition(service) is not null
            || !outcomes.TryGetValue(name, out var outcome)
            || DesiredServiceStatus.FromOutcome(outcome) is not { Condition: { } condition } desired)
        {
            return;
        }

        // The controller writes the condition together with the IPs.
        if (desired.Ingress?.SequenceEqual(DesiredServiceStatus.GetIngressAddresses(service)) == false)
            return;
        var conditions = (item["status"] ??= new JsonObject())["conditions"] ??= new JsonArray();
        conditions.AsArray().Add((JsonNode)new JsonObject
        {
            ["type"] = condition.Type,
            ["status"] = condition.Status,
            ["reason"] = condition.Reason,
            ["message"] = condition.Message,
        });
    }
}
