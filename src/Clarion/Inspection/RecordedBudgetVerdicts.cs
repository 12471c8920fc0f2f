using Clarion.Api.Gateways;
using Clarion.Api.Vocabulary;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;

namespace Clarion.Inspection;

/// <summary>
/// Takes from the status of each route whether it is over budget. The CLI cannot compute that, because it knows neither
/// the gateway controller's options nor the sizes of certificates.
/// </summary>
internal static class RecordedBudgetVerdicts
{
    /// <summary>Translates the objects. A route that is over budget has no rules and keeps its status.</summary>
    public static TranslationResult Translate(GatewayObjects objects)
    {
        var result = Translator.Translate(objects with
        {
            Budgets = NamespaceBudgets.Unlimited,
            HttpRoutes = objects.HttpRoutes.Where(IsWithinBudget),
            GrpcRoutes = objects.GrpcRoutes.Where(IsWithinBudget),
            TlsRoutes = objects.TlsRoutes.Where(IsWithinBudget),
            TcpRoutes = objects.TcpRoutes.Where(IsWithinBudget),
            UdpRoutes = objects.UdpRoutes.Where(IsWithinBudget),
        });
        var routes = result.Routes.ToDictionary();
        foreach (var (kind, route) in objects.Routes.Where(entry => !IsWithinBudget(entry.Route)))
            routes[new RouteId(kind, route.Metadata.Key)] = [.. GetParentStatuses(route)];
        return result with { Routes = routes };
    }

    public static bool IsWithinBudget(IRoute route) => !GetParentStatuses(route)
        .SelectMany(parent => parent.Conditions)
        .Any(condition => condition.Reason == nameof(RoutingReason.BudgetExceeded));

    public static IEnumerable<RouteParentStatus> GetParentStatuses(IRoute route) =>
        (route.Status.Parents ?? []).Where(parent => parent.ControllerName == ControllerNames.Gateway);
}
