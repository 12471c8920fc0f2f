using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Building;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Reasons;
using Clarion.Translation.Routes;

namespace Clarion.Translation.Ingresses;

/// <summary>The part of a translation's result that concerns Ingresses.</summary>
/// <param name="Classes">Clarion's IngressClasses, by name.</param>
/// <param name="Served">The Ingresses of those classes.</param>
/// <param name="WithProblems">The entries of <paramref name="Served"/> that have a problem.</param>
public sealed record IngressResults(
    SnapshotDictionary<string, IngressClassResult> Classes,
    SnapshotDictionary<ObjectKey, IngressResult> Served,
    SnapshotDictionary<ObjectKey, IngressResult> WithProblems)
{
    public static IngressResults Empty { get; } = new([], [], []);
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

    /// <summary>The protected paths of the Ingress that get requests which nginx sends to an open path.</summary>
    public IReadOnlyList<PathOverride> PathOverrides { get; init; } = [];

    /// <param name="hosts">The hosts and aliases of the Ingress, without repetitions.</param>
    /// <param name="hasTooManyChecks">Whether the Ingress's namespace exceeds the limit for health checks.</param>
    internal static IngressResult Create(IngressState state, List<AliasedHost> hosts, bool hasTooManyChecks)
    {
        var built = hosts.Select(host => host.Own).OfType<IngressHost>().ToList();
        List<Diagnostic> problems = [.. state.Errors, .. hosts.SelectMany(host => host.GetProblems(state))];
        if (hasTooManyChecks && built.SelectMany(IngressHealthChecks.Find).Any(check => check.Ingress == state.Key))
            problems.Add(HealthChecks.CreateLimitWarning(state.Id));
        var annotationErrors = state.Mode == IngressMode.Served ? state.AnnotationErrors : [];
        return new IngressResult(
            state.Ingress, state.Class.Name, state.WritesStatus,
            RoutingDiagnostics.ForObject(IngressNames.Kind, state.Key, problems))
        {
            AnnotationProblems = RoutingDiagnostics.ForObject(IngressNames.Kind, state.Key, annotationErrors),
            IsRejected = state.HasRejectedRule && !state.Hosts.Any(spec => spec.HasRule),
            Protection = state.OwnProtection,
            UnlistedAuthService = built.Select(host => host.FindAuth(state)?.UnlistedService)
                .FirstOrDefault(service => service is not null),
            PathOverrides = [.. built.SelectMany(host => host.GetOverrides(state)).Distinct()],
        };
    }
}
