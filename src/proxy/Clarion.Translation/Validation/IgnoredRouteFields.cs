using Clarion.Api.Gateways;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Validation;

/// <summary>Finds the settings of a route that have no effect, or of which only a part is used.</summary>
internal static class IgnoredRouteFields
{
    /// <param name="kind">The route's kind, such as <c>HTTPRoute</c>.</param>
    public static IEnumerable<Diagnostic> Find(string kind, IRoute route)
    {
        foreach (var warning in IgnoredAnnotations.Find(kind, route.Metadata))
            yield return warning;
        if (route.UseDefaultGateways is not (null or "None"))
        {
            yield return RoutingReason.SettingIgnored.ToDiagnostic(
                "useDefaultGateways has no effect, because Clarion does not support default Gateways.",
                "Remove the field, and name each Gateway in parentRefs.").AtField("spec.useDefaultGateways");
        }

        var violationsByRule = route switch
        {
            HttpRoute http => http.Spec.Rules.Select(FindInRule),
            GrpcRoute grpc => grpc.Spec.Rules.Select(rule => FindInRule(new HttpRouteRule
            {
                Filters = rule.Filters, BackendRefs = rule.BackendRefs, SessionPersistence = rule.SessionPersistence,
            })),
            _ => ((StreamRoute)route).Spec.Rules.Select((_, index) => FindInStreamRule(kind, index)),
        };
        foreach (var (index, violations) in violationsByRule.Index())
        {
            foreach (var violation in violations)
                yield return violation.InRule(index);
        }
    }

    private static IEnumerable<Diagnostic> FindInStreamRule(string kind, int index) => index == 0 ? [] :
    [
        RuleDiagnostics.CreateIgnored(
            $"is ignored, because a {kind} uses only its first rule", "List all backends in one rule."),
    ];

    private static IEnumerable<Diagnostic> FindInRule(HttpRouteRule rule)
    {
        var filters = rule.Filters.Concat(rule.BackendRefs.SelectMany(backend => backend.Filters ?? []));
        return FindLimitedValues(rule).Concat(FindOverriddenByRedirect(rule)).Concat(filters.SelectMany(FindInFilter));
    }

    private static IEnumerable<Diagnostic> FindLimitedValues(HttpRouteRule rule)
    {
        if (rule.Retry?.Attempts is > RuleValidator.MaxRetryAttempts and var attempts)
        {
            yield return RuleDiagnostics.CreateIgnored(
                $"has retry.attempts {attempts}, but only {RuleValidator.MaxRetryAttempts} retries are made",
                $"Use at most {RuleValidator.MaxRetryAttempts}.");
        }

        foreach (var (field, text) in RuleValidator.GetDurations(rule))
        {
            if (GoDuration.TryParse(text, out var duration) && duration.ToTimeSpan() > RuleValidator.MaxTimeout)
            {
                yield return RuleDiagnostics.CreateIgnored(
                    $"has duration {UserText.Quote(text)} in {field}, which is too long to be enforced",
                    "Use at most 720h (30 days).");
            }
        }
    }

    /// <summary>Finds the settings that apply only to forwarded requests in a rule that redirects.</summary>
    private static IEnumerable<Diagnostic> FindOverriddenByRedirect(HttpRouteRule rule)
    {
        if (rule.Filters.All(filter => filter.RequestRedirect is null))
            return [];

        string?[] fields =
        [
            rule.BackendRefs.Count > 0 ? "backendRefs" : null,
            rule.Timeouts is null ? null : "timeouts",
            rule.Retry is null ? null : "retry",
            rule.SessionPersistence is null ? null : "sessionPersistence",
            .. from filter in rule.Filters
               where filter.Type is "RequestHeaderModifier" or "URLRewrite" or "RequestMirror" or "ExternalAuth"
               select $"the {filter.Type} filter",
        ];
        return fields.OfType<string>().Select(field => RuleDiagnostics.CreateIgnored(
            $"redirects every request, so {field} has no effect", "Move the setting to a rule that has backends."));
    }

    private static IEnumerable<Diagnostic> FindInFilter(HttpRouteFilter filter)
    {
        // Gateway API forbids only identical names, but header names are case-insensitive.
        var modifier = filter.RequestHeaderModifier ?? filter.ResponseHeaderModifier;
        var sameNames = (modifier?.Set ?? []).GroupBy(header => header.Name, StringComparer.OrdinalIgnoreCase);
        foreach (var headers in sameNames.Where(headers => headers.Count() > 1))
        {
            yield return RuleDiagnostics.CreateIgnored(
                $"sets header {UserText.Quote(headers.Key)} several times, but only one value is used",
                "Set the header once, and append further values with add.");
        }

        if (filter.Cors is { AllowCredentials: true, ExposeHeaders: { } exposed } && exposed.Contains("*"))
        {
            yield return RuleDiagnostics.CreateIgnored(
                "has \"*\" in cors.exposeHeaders, which exposes no headers if allowCredentials is true",
                "List the headers by name.");
        }
    }
}
