using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;

namespace Clarion.Controller.StatusUpdates;

/// <summary>
/// Builds strategic merge patches for a Service's status subresource. The patches leave the conditions of other
/// controllers unchanged.
/// </summary>
internal static class StatusPatch
{
    /// <summary>
    /// Creates one patch that sets the annotations, the ingress addresses and the conditions together. It applies
    /// only if the Service's resourceVersion is unchanged.
    /// </summary>
    public static Patch Create(Service service, DesiredServiceStatus desired, DateTimeOffset now)
    {
        var status = new JsonObject { ["conditions"] = CreateConditionEntries(service, desired, now) };
        if (desired.Ingress is { } ingress)
        {
            JsonArray? addresses = ingress.Count == 0
                ? null
                : new JsonArray([.. ingress.Select(address => new JsonObject { ["ip"] = address })]);
            status["loadBalancer"] = new JsonObject { ["ingress"] = addresses };
        }

        var annotations = new JsonObject { [Annotations.IpAllocatedFromPool] = desired.Pool };
        if (desired.ManagesRecord)
            annotations[Annotations.AddressRecord] = desired.Record;
        var patch = Patch.Strategic(new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                ["resourceVersion"] = service.Metadata.ResourceVersion,
                ["annotations"] = annotations,
            },
            ["status"] = status,
        });
        return patch with { Subresource = "status" };
    }

    /// <summary>
    /// Creates a patch that sets one condition, or removes it if the desired condition is null. The patch has no
    /// resourceVersion precondition, so use it only for conditions that are independent of the address.
    /// </summary>
    public static Patch CreateForCondition(string type, Condition? current, Condition? desired, DateTimeOffset now)
    {
        var status = new JsonObject { ["conditions"] = new JsonArray(CreateEntry(type, current, desired, now)) };
        return Patch.Strategic(new JsonObject { ["status"] = status }) with { Subresource = "status" };
    }

    /// <summary>
    /// Sets <c>lastTransitionTime</c> on a condition, keeping the previous time if the status is unchanged.
    /// </summary>
    public static Condition WithTransitionTime(Condition? current, Condition desiredCondition, DateTimeOffset now) =>
        desiredCondition with
        {
            LastTransitionTime = current?.Status == desiredCondition.Status ? current.LastTransitionTime ?? now : now,
        };

    private static JsonArray CreateConditionEntries(Service service, DesiredServiceStatus desired, DateTimeOffset now)
    {
        // A new address resets lastTransitionTime, even though the condition was already True for the old address.
        var hasAddressChanged = desired.Condition?.Status == ConditionTypes.True
            && desired.Ingress is { } ingress
            && !ingress.SequenceEqual(DesiredServiceStatus.GetIngressAddresses(service));
        var result = new JsonArray();
        Add(ConditionTypes.AddressAllocated, DesiredServiceStatus.FindAllocatedCondition(service), desired.Condition,
            hasAddressChanged);
        Add(ConditionTypes.Announced, DesiredServiceStatus.FindCondition(service, ConditionTypes.Announced),
            desired.Health.Announced, resetTransitionTime: false);
        Add(ConditionTypes.Healthy, DesiredServiceStatus.FindCondition(service, ConditionTypes.Healthy),
            desired.Health.Healthy, resetTransitionTime: false);
        Add(ConditionTypes.StatusConflict, DesiredServiceStatus.FindCondition(service, ConditionTypes.StatusConflict),
            desired.Conflict, resetTransitionTime: false);
        Add(ConditionTypes.AddressInService,
            DesiredServiceStatus.FindCondition(service, ConditionTypes.AddressInService), desired.InService,
            hasAddressChanged);
        return result;

        void Add(string type, Condition? current, Condition? desiredCondition, bool resetTransitionTime)
        {
            if ((desiredCondition ?? current) is not null)
                result.Add(CreateEntry(type, resetTransitionTime ? null : current, desiredCondition, now));
        }
    }

    private static JsonNode? CreateEntry(
        string type, Condition? current, Condition? desiredCondition, DateTimeOffset now) => desiredCondition is null
        ? new JsonObject { ["$patch"] = "delete", ["type"] = type }
        : JsonSerializer.SerializeToNode(WithTransitionTime(current, desiredCondition, now), ApiJson.Default.Condition);
}
