using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Routes;

namespace Clarion.Translation.Ingresses;

/// <summary>The part of a translation's result that concerns Ingresses.</summary>
/// <param name="Classes">Clarion's IngressClasses, by name.</param>
/// <param name="Served">The Ingresses of those classes.</param>
/// <param name="WithProblems">The entries of <paramref name="Served"/> that have a problem.</param>
/// <param name="Changes">The Ingresses that have changed since earlier results.</param>
public sealed record IngressResults(
    ImmutableDictionary<string, IngressClassResult> Classes,
    ImmutableDictionary<ObjectKey, IngressResult> Served,
    ImmutableDictionary<ObjectKey, IngressResult> WithProblems,
    RouteChangeLog Changes)
{
    public static IngressResults Empty { get; } = new([], [], [], new RouteChangeLog());

    /// <summary>The next time at which a certificate expires or becomes valid, or null if there is none.</summary>
    public DateTimeOffset? ValidUntil { get; init; }
}

/// <summary>The result for an Ingress that Clarion serves.</summary>
/// <param name="Ingress">The translated version of the Ingress.</param>
/// <param name="ClassName">The key in <see cref="IngressResults.Classes"/>.</param>
/// <param name="WritesStatus">False if the status is left to ingress-nginx.</param>
public sealed record IngressResult(
    Ingress Ingress, string ClassName, bool WritesStatus, IReadOnlyList<Diagnostic> Problems)
{
    /// <summary>The entries of <see cref="Problems"/> that the parser of the annotations has found.</summary>
    public IReadOnlyList<Diagnostic> AnnotationProblems { get; init; } = [];

    /// <summary>Whether none of its hosts is assigned to the Ingress, so that it must not show an address.</summary>
    public bool IsRejected { get; init; }

    /// <summary>The clients that the Ingress admits, without the requirements of its class.</summary>
    public Protection Protection { get; init; } = Protection.Open;

    /// <summary>A Service that <c>auth-url</c> would select if the operator listed it, or null.</summary>
    public ObjectKey? UnlistedAuthService { get; init; }
}
