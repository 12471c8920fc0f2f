using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Services;

/// <summary>Determines the IP families of a Service from its spec and the families that the cluster supports.</summary>
internal static class ServiceFamilies
{
    private const string SingleStack = "SingleStack";
    private const string RequireDualStack = "RequireDualStack";

    /// <summary>Sets <c>ipFamilyPolicy</c> and <c>ipFamilies</c>, or reports why they are invalid.</summary>
    /// <param name="service">An admitted Service of a type that has cluster IPs.</param>
    public static void ApplyDefaults(JsonObject service, bool isDualStackCluster, FieldFailureList causes)
    {
        var spec = service.GetOrAddObject("spec");
        var families = spec.GetArray("ipFamilies").EnumerateStrings().ToList();
        var addresses = ServiceProperties.GetClusterIPs(service).ToList();
        families.AddRange(addresses.Skip(families.Count).Select(address => address.Family.ToString()));
        var policy = spec.GetString("ipFamilyPolicy");
        var requestsBothFamilies = families.Count > 1 || addresses.Count > 1;
        if (requestsBothFamilies
            && (policy == SingleStack || (policy is null && !ServiceProperties.IsHeadless(service))))
        {
            causes.AddInvalid("spec.ipFamilyPolicy", SingleStack,
                "must be 'RequireDualStack' or 'PreferDualStack' when multiple IP families are specified");
            return;
        }

        if (families.Count == 0)
            families.Add(nameof(IpFamily.IPv4));
        policy ??= IsHeadlessWithoutSelector(service) ? RequireDualStack : SingleStack;
        if (policy == RequireDualStack && !isDualStackCluster && !ServiceProperties.IsHeadless(service))
        {
            causes.AddInvalid(
                "spec.ipFamilyPolicy", RequireDualStack, "this cluster is not configured for dual-stack services");
            return;
        }

        if (policy != SingleStack && families.Count == 1 && (isDualStackCluster || IsHeadlessWithoutSelector(service)))
            families.Add(families[0] == nameof(IpFamily.IPv4) ? nameof(IpFamily.IPv6) : nameof(IpFamily.IPv4));
        if (policy == SingleStack && families.Count > 1)
            families.RemoveRange(1, families.Count - 1);
        spec["ipFamilyPolicy"] = policy;
        spec["ipFamilies"] = families.ToJson();
    }

    /// <summary>
    /// Removes the secondary IP family and cluster IP when an update changes the policy to SingleStack but does not
    /// edit <c>ipFamilies</c> or <c>clusterIPs</c> itself.
    /// </summary>
    public static void DowngradeToSingleStack(JsonObject service, JsonObject stored)
    {
        var spec = service.GetOrAddObject("spec");
        var oldSpec = stored.GetObject("spec");
        if (spec.GetString("ipFamilyPolicy") != SingleStack || oldSpec.GetString("ipFamilyPolicy") == SingleStack)
            return;
        foreach (var name in (string[])["clusterIPs", "ipFamilies"])
        {
            if (spec.GetArray(name) is { Count: > 1 } list && JsonNode.DeepEquals(list, oldSpec?[name]))
                list.RemoveAt(1);
        }
    }

    // The endpoints of a headless Service without a selector can belong to either family.
    private static bool IsHeadlessWithoutSelector(JsonObject service) => ServiceProperties.IsHeadless(service)
        && service.GetObject("spec").GetObject("selector") is not { Count: > 0 };
}
