using Clarion.Migration.Sources.Ingresses;
using Clarion.Migration.Sources.Proxies;
using Clarion.Translation.Inputs;

namespace Clarion.Migration.Sources;

/// <summary>Reports the protections and IPs of Envoy Gateway's resources, and converts a sign-in.</summary>
internal sealed class EnvoyGatewaySource : IMigrationSource
{
    private static readonly SourceResource Proxies = Create("EnvoyProxy", "envoyproxies");

    private static readonly SourceResource SecurityPolicies = Classify(ForeignPolicyKind.EnvoySecurity).Resource;

    private static readonly UnappliedFields Fields =
        new("Envoy Gateway", "https://clarion-lb.dev/guides/migrate-from-envoy-gateway/");

    private static readonly (SourceResource Resource, Func<string, bool?> IsAccessControl)[] Kinds =
    [
        Classify(ForeignPolicyKind.EnvoySecurity),
        Classify(ForeignPolicyKind.EnvoyClientTraffic),
        Classify(ForeignPolicyKind.EnvoyBackendTraffic),
        Classify(ForeignPolicyKind.EnvoyExtension),
        (Create("EnvoyPatchPolicy", "envoypatchpolicies"), path => path != "priority"),

        // A direct response often blocks a path.
        (Create("HTTPRouteFilter", "httproutefilters"), path => path is not ("urlRewrite" or "credentialInjection")),
        (Create("Backend", "backends"), _ => false),
    ];

    public IReadOnlyList<SourceResource> Resources { get; } = [.. Kinds.Select(kind => kind.Resource), Proxies];

    public IEnumerable<SourceResource> GetReferences(MigrationContext context) =>
        from item in context.Find(SecurityPolicies)
        let converter = new EnvoyOidcConverter(item)
        where converter.IsConvertible
        select ClassPolicy.Resource.WithKey(converter.Key);

    public IEnumerable<ObjectReport> Analyze(MigrationContext context) =>
        ReportPolicies(context).Concat(context.Find(Proxies).Select(item => ReportProxy(context, item)));

    private static ObjectReport ReportProxy(MigrationContext context, InputObject item)
    {
        var report = new ObjectReport(item);
        var settings = FlatField.FindAll(context, item);
        ProxyServiceSettings.Report(report, settings);
        foreach (var request in settings.Where(ProxyServiceSettings.IsRequestedIP))
        {
            report.Lose(request.Path, $"Clarion does not read the EnvoyProxy's request for {request.Value}.",
                "Use spec.addresses in the Gateway.", LossImpact.FixedIP);
        }

        var reported = report.Lost.ConvertAll(loss => loss.Diagnostic.Field);
        var others = settings.Where(setting => !reported.Contains(setting.Path) && setting.Value != "LoadBalancer")
            .Select(setting => setting.Path.Split('.')).Where(path => path[0] == "spec").Select(ClassifyProxyField);
        foreach (var (field, fix, impact) in others.Distinct())
            report.Lose(field, "Clarion does not apply Envoy Gateway's EnvoyProxy.", fix, impact);
        return report;
    }

    private static IEnumerable<ObjectReport> ReportPolicies(MigrationContext context) =>
        from kind in Kinds
        from item in context.Find(kind.Resource)
        select ReportPolicy(context, item, kind.IsAccessControl);

    private static ObjectReport ReportPolicy(
        MigrationContext context, InputObject item, Func<string, bool?> isAccessControl)
    {
        var report = Fields.Report(
            item, isAccessControl, "targetRef", "targetRefs", "targetSelectors", "mergeType", "type");
        if (item.Kind != SecurityPolicies.Kind || item.Spec["oidc"] is null)
            return report;
        var converter = new EnvoyOidcConverter(item);
        if (converter.IsConvertible)
        {
            report.Lost.RemoveAll(loss => loss.Diagnostic.Field == "spec.oidc");
            converter.Convert(context, report);
        }
        else if (converter.FindObstacle() is { } field)
        {
            report.Notes.Add($"spec.oidc is not converted, because the result would lack spec.{field}. Use "
                + "identityProvider in a TrafficPolicy, and list the users in signIn.allow.");
        }

        return report;
    }

    private static SourceResource Create(string kind, string plural) =>
        new SourceResource("gateway.envoyproxy.io", kind, plural, "v1alpha1");

    /// <summary>Uses the gateway controller's classification of a policy's fields.</summary>
    private static (SourceResource Resource, Func<string, bool?> IsAccessControl) Classify(ForeignPolicyKind kind) => (
        Create(kind.Resource.Kind, kind.Resource.Plural),
        path => kind.IsMixed(path) ? null : kind.IsAccessControl(path));

    private static (string Field, string Fix, LossImpact Impact) ClassifyProxyField(string[] path)
    {
        const string UseValues = "Configure the proxies with Clarion's Helm values.";
        var field = path is [_, "provider", ..] ? path.Take(5).ToArray() : path.Take(2).ToArray();
        var (fix, impact) = field switch
        {
            [_, "logging" or "telemetry" or "concurrency" or "shutdown"] or [_, "provider", "type"]
                or [.., "envoyHpa" or "envoyPDB", _] or [.., "name" or "replicas" or "strategy"] =>
                (UseValues, LossImpact.Tuning),
            [.., "container"] when path.Contains("resources") => (UseValues, LossImpact.Tuning),
            [.., "envoyService", "externalTrafficPolicy"] => ("Use service in a TrafficPolicy.", LossImpact.Setting),
            [.., "envoyService", _] => (
                "Check whether it keeps the sites on a private network. Use spec.infrastructure in the Gateway, or "
                    + "service in a TrafficPolicy.",
                LossImpact.NotChecked),
            _ => ("Check it for IPs and access controls.", LossImpact.NotChecked),
        };
        return (string.Join('.', field), fix, impact);
    }
}
