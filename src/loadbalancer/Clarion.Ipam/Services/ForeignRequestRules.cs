using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Pools;
using Clarion.Model.Services;

namespace Clarion.Ipam.Services;

/// <summary>Decides whether the address request in an annotation of Cilium or kube-vip applies.</summary>
internal static class ForeignRequestRules
{
    /// <summary>
    /// Returns whether the Service's foreign request applies. It does unless it contradicts the requested pool or would
    /// replace an address that the Service can otherwise keep.
    /// </summary>
    public static bool Applies(ServiceRequest request, AddressPair held, PoolTable pools)
    {
        if (request is not { ForeignRequest: { } foreign, Error: null })
            return false;
        // An invalid request keeps the Service pending, because an automatic address would hide the error.
        if (foreign.Error is not null)
            return held.Count == 0 && request is { RequestedAddresses.IsEmpty: true, RequestedPool: null };
        if (request.RequestedPool is { } pool)
        {
            if (pools.Find(foreign.Addresses[0])?.Name != pool)
                return false;
            // The requested pool moves the Service in any case.
            if (held.Count > 0 && pools.Find(held.First) is { } current && current.Name != pool)
                return true;
        }

        for (var i = 0; i < held.Count; i++)
        {
            if (!foreign.Addresses.Contains(held[i]) && !ForeignRequest.RequestsFamily(request, held[i].Family))
                return false;
        }

        return true;
    }
}
