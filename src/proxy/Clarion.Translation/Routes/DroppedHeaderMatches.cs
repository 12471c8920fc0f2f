using Clarion.Routing.Matching;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Routes;

/// <summary>Finds routes that match on a header that the proxy drops because of the punctuation in its name.</summary>
internal static class DroppedHeaderMatches
{
    /// <summary>Returns the warning for an attached route, or null.</summary>
    public static Diagnostic? Find(RouteState route)
    {
        var header = (route.Part?.Rules ?? [])
            .SelectMany(rule => rule.Matches)
            .SelectMany(match => match.Headers ?? [])
            .FirstOrDefault(match => !CanonicalHeaderName.IsCanonical(match.Name));
        var listener = route.Listeners.FirstOrDefault(entry => !entry.Policies.AllowsUnderscores);
        if (header is null || listener is null)
            return null;
        return RoutingReason.SettingIgnored.ToDiagnostic(
            $"The route matches header {UserText.Quote(header.Name)}, but Gateway {listener.GatewayKey} drops headers "
                + "whose names have other punctuation than hyphens.",
            "Use a name with hyphens, or set headers.allowUnderscores in a TrafficPolicy for the Gateway.");
    }
}
