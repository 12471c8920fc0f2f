using Clarion.Api.Core;

namespace Clarion.Inputs;

/// <summary>Selects and reads the pods of <c>clarion vip</c>, including the mirror pods of static pods.</summary>
public static class VipPods
{
    /// <summary>The only namespace that counts, so that a tenant's pod cannot reserve addresses.</summary>
    public const string Namespace = "kube-system";

    public const string Selector = "app.kubernetes.io/name=clarion-vip";

    /// <summary>Returns the valid addresses in an agent's arguments.</summary>
    public static IEnumerable<IpAddress> GetAddresses(Pod pod) =>
        IpAddress.ParseDistinct(ComponentContainer.GetOptions(pod, "--address"));
}
