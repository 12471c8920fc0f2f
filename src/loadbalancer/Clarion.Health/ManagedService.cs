using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Vocabulary;
using Clarion.Model.Services;

namespace Clarion.Health;

/// <summary>A LoadBalancer Service that Clarion manages, with its parsed request and its EndpointSlices.</summary>
public sealed record ManagedService(Service Resource, ServiceRequest Request, IReadOnlyList<EndpointSlice> Slices)
{
    /// <summary>
    /// How long after an allocation the speakers' reports may still lack the IP. On a slow API server, this takes three
    /// writes in a row: the Service's status, a report that was already being written, and the new report.
    /// </summary>
    private static readonly TimeSpan MaxReportDelay = TimeSpan.FromSeconds(60);

    /// <summary>Whether the IPs are so new that a speaker may announce them without having reported it.</summary>
    public bool HasNewAddresses { get; private init; }

    /// <summary>Returns a copy whose <see cref="HasNewAddresses"/> applies at the given time.</summary>
    public ManagedService At(DateTimeOffset now)
    {
        var allocation = Resource.Status.Conditions?.FirstOrDefault(
            condition => condition is { Type: ConditionTypes.AddressAllocated, Status: ConditionTypes.True });

        // The absolute value keeps a clock that is far behind from hiding a missing announcement.
        return this with { HasNewAddresses = (now - allocation?.LastTransitionTime)?.Duration() < MaxReportDelay };
    }
}
