using Clarion.Api.Vocabulary;
using Clarion.Model.Validation;

namespace Clarion.Model.Services;

/// <summary>The addresses that a Service requests with an annotation of Cilium or kube-vip.</summary>
/// <param name="Annotation">The name of the annotation.</param>
/// <param name="Addresses">At most one address per IP family. It is empty if there is an error.</param>
/// <param name="Error">The error in the annotation's value, or null.</param>
public sealed record ForeignRequest(string Annotation, ImmutableArray<IpAddress> Addresses, Diagnostic? Error)
{
    /// <summary>
    /// Returns the Service's request with this one merged into it. An address that the Service requests in another way
    /// takes precedence within its IP family.
    /// </summary>
    public ServiceRequest MergeInto(ServiceRequest request)
    {
        if (Error is not null)
            return request with { Error = Error };
        var added = Addresses.RemoveAll(address => RequestsFamily(request, address.Family));
        // If no address has a family of the Service, the addresses remain, so that the allocator reports the families.
        if (!request.RequestedAddresses.IsEmpty || added.Any(address => request.Families.Contains(address.Family)))
            added = added.RemoveAll(address => !request.Families.Contains(address.Family));
        return request with
        {
            RequestedAddresses = request.RequestedAddresses.AddRange(added),
            AllowsPartialRequest = true,
        };
    }

    /// <summary>
    /// Explains why a Service has other addresses than the annotation requests, and how to resolve the difference.
    /// Returns null if there is no difference, or if the Service is still waiting for the requested addresses.
    /// </summary>
    /// <param name="request">The Service's request, without this one merged into it.</param>
    /// <param name="assigned">The addresses that the Service has.</param>
    public Diagnostic? DescribeMismatch(ServiceRequest request, ImmutableArray<IpAddress> assigned)
    {
        Diagnostic CreateWarning(string detail, string fix) => ValidationReason.SettingIgnored.ToWarning(
            request.Name.ToObjectId(), field: "", $"Annotation {Annotation} {detail}", fix);

        if (assigned.IsEmpty)
            return null;
        if (Error is not null)
            return CreateWarning($"is not applied: {Error.Detail}", Error.Fix);
        foreach (var address in Addresses)
        {
            var start = $"requests {address}, but the Service";
            if (!request.Families.Contains(address.Family))
            {
                return CreateWarning(
                    $"{start} has no {address.Family} ClusterIP", "Remove the address, or change spec.ipFamilies.");
            }

            var sameFamily = assigned.RemoveAll(other => other.Family != address.Family);
            if (!sameFamily.IsEmpty && !sameFamily.Contains(address))
                return CreateWarning($"{start} keeps {sameFamily[0]}", GetFix(request, address));
        }

        return null;
    }

    /// <summary>Returns whether a MetalLB annotation or <c>spec.loadBalancerIP</c> requests an IP family.</summary>
    public static bool RequestsFamily(ServiceRequest request, IpFamily family) =>
        request.RequestedAddresses.Any(address => address.Family == family);

    private string GetFix(ServiceRequest request, IpAddress address)
    {
        var annotation = Annotations.LoadBalancerIPs.Name;
        if (RequestsFamily(request, address.Family))
            return $"{annotation} and spec.loadBalancerIP take precedence, so remove one of the requests.";
        var poolNote = request.RequestedPool is { } pool
            ? $" The address must be in the requested pool \"{pool}\"."
            : "";
        return $"This annotation never moves an assigned IP. To apply the request, set {annotation} to "
            + $"\"{string.Join(',', Addresses)}\", or recreate the Service.{poolNote}";
    }
}
