using Clarion.Api.Gateways;
using Clarion.Api.Vocabulary;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;

namespace Clarion.Inspection;

/// <summary>
/// Adds the verdicts on budgets and domains in the status of routes to the CLI's own. The CLI can miss a rejection,
/// because it does not know the lengths of certificates and may not know the gateway controller's options.
/// </summary>
internal static class RecordedVerdicts
{
    private static readonly IEqualityComparer<IRoute> ByReference = ReferenceEqualityComparer.Instance;

    /// <summary>Translates the objects. A route that only the controller rejects keeps its status.</summary>
    public static TranslationResult Translate(GatewayObjects objects)
    {
        var computed = Translator.Translate(objects);
        var missed = objects.Routes.Where(entry => IsOnlyRecorded(computed, entry.Kind, entry.Route))
            .ToDictionary(entry => entry.Route, entry => entry.Kind, ByReference);
        if (missed.Count == 0)
            return computed;
        var result = Translator.Translate(objects with
        {
            HttpRoutes = objects.HttpRoutes.Where(route => !missed.ContainsKey(route)),
            GrpcRoutes = objects.GrpcRoutes.Where(route => !missed.ContainsKey(route)),
            TlsRoutes = objects.TlsRoutes.Where(route => !missed.ContainsKey(route)),
            TcpRoutes = objects.TcpRoutes.Where(route => !missed.ContainsKey(route)),
            UdpRoutes = objects.UdpRoutes.Where(route => !missed.ContainsKey(route)),
        });
        var routes = result.Routes.ToDictionary();
        foreach (var (route, kind) in missed)
            routes[new RouteId(kind, route.Metadata.Key)] = [.. GetParentStatuses(route)];
        return result with { Routes = routes };
    }

    /// <summary>Returns whether a route's status reports a rejection that a translation does not confirm.</summary>
    public static bool IsOnlyRecorded(TranslationResult result, string kind, IRoute route)
    {
        var computed = result.GetDiagnostics(kind, route.Metadata.Key).Where(entry => entry.IsError);
        return GetParentStatuses(route).SelectMany(parent => parent.Conditions)
            .Where(condition => condition is { Reason: nameof(RoutingReason.BudgetExceeded) }
                or { Reason: nameof(RoutingReason.HostNotAssigned), Status: "False" })
            .Any(condition => !computed.Any(entry => entry.Code == condition.Reason));
    }

    public static IEnumerable<RouteParentStatus> GetParentStatuses(IRoute route) =>
        (route.Status.Parents ?? []).Where(parent => parent.ControllerName == ControllerNames.Gateway);
}
