using Clarion.Api.Meta;
using Clarion.Api.Schema;

namespace Clarion.Api.Networking;

/// <summary>
/// HostOwnership records which namespace owns a host of an IngressClass. The gateway controller creates it when it
/// first serves the host, and deletes it after a grace period without an Ingress. It is cluster-scoped, so that no
/// permission in a namespace can change it.
/// </summary>
[CustomResource("v1alpha1", "HostOwnership", "hostownerships", Group = "clarion-lb.dev", IsNamespaced = false)]
[PrinterColumn(1, "Class", "string", ".spec.ingressClassName")]
[PrinterColumn(2, "Host", "string", ".spec.host")]
[PrinterColumn(3, "Owner", "string", ".spec.owner")]
[PrinterColumn(4, "Guests", "string", ".spec.guests")]
[PrinterColumn(5, "Unused", "date", ".spec.unusedSince")]
public sealed record HostOwnership() : ApiObject("clarion-lb.dev/v1alpha1", "HostOwnership")
{
    /// <summary>The host and the namespaces that use it.</summary>
    public HostOwnershipSpec Spec { get; init => field = value ?? new(); } = new();
}

/// <summary>The host and the namespaces that use it.</summary>
public sealed record HostOwnershipSpec
{
    /// <summary>The name of the IngressClass that serves the host.</summary>
    public string IngressClassName { get; init => field = value ?? ""; } = "";

    /// <summary>A hostname or a wildcard. It is empty for the rules without a host.</summary>
    public string Host { get; init => field = value ?? ""; } = "";

    /// <summary>The namespace that owns the host.</summary>
    public string Owner { get; init => field = value ?? ""; } = "";

    /// <summary>The other namespaces that have paths on the host, in the order of their arrival.</summary>
    public IReadOnlyList<string> Guests { get; init => field = value ?? []; } = [];

    /// <summary>Whether the host is a wildcard below which new names need consent.</summary>
    public bool ReservesNames { get; init; }

    /// <summary>The start of the grace period. It is absent while the owner has an Ingress for the host.</summary>
    public DateTimeOffset? UnusedSince { get; init; }
}
