using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;

namespace Clarion.Model.Services;

/// <summary>
/// Reads and creates the condition <see cref="ConditionTypes.AddressInService"/>, which marks the IPs that Clarion has
/// assigned but not announced yet. A Service has at most one IP of each family, so the reason identifies the IPs.
/// </summary>
public static class NewAddresses
{
    private const string IPv4Reason = "NewIPv4";
    private const string IPv6Reason = "NewIPv6";
    private const string DualStackReason = "NewDualStack";

    /// <summary>Returns the new addresses among the assigned addresses of a Service.</summary>
    public static ValueArray<IpAddress> Read(Service service, IEnumerable<IpAddress> assigned)
    {
        var reason = service.Status.Conditions?
            .FirstOrDefault(condition => condition.Type == ConditionTypes.AddressInService)?.Reason;
        return [.. assigned.Where(address => reason == DualStackReason || reason == GetReason(address))];
    }

    /// <summary>Returns the condition for these new addresses, or null if there are none.</summary>
    public static Condition? CreateCondition(IReadOnlyList<IpAddress> addresses)
    {
        if (addresses.Count == 0)
            return null;
        return new Condition
        {
            Type = ConditionTypes.AddressInService,
            Status = "False",
            Reason = addresses is [var address] ? GetReason(address) : DualStackReason,
            Message = $"Waiting for a speaker to confirm the first announcement of {string.Join(" and ", addresses)}.",
        };
    }

    private static string GetReason(IpAddress address) => address.Family == IpFamily.IPv4 ? IPv4Reason : IPv6Reason;
}
