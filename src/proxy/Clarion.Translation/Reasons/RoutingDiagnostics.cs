using Clarion.Api.Meta;

namespace Clarion.Translation.Reasons;

/// <summary>Creates the diagnostics of the translation, and adds their locations.</summary>
public static class RoutingDiagnostics
{
    /// <summary>Creates a diagnostic with the usual severity and effect of its reason.</summary>
    /// <param name="detail">A complete sentence that names the object and the offending value.</param>
    /// <param name="fix">One fix, or null if the catalog's remedy for the reason fits.</param>
    public static Diagnostic ToDiagnostic(this RoutingReason reason, string detail, string? fix = null)
    {
        var effect = GetEffect(reason);
        var isWarning = effect is DiagnosticEffect.Ignored or DiagnosticEffect.NotChecked;
        return new Diagnostic(RoutingReasons.Catalog[reason], detail)
        {
            Fix = fix,
            Effect = effect,
            Severity = isWarning ? DiagnosticSeverity.Warning : DiagnosticSeverity.Error,
        };
    }

    /// <summary>Returns the value of <see cref="Diagnostic.Field"/> for an annotation.</summary>
    /// <param name="name">The complete name of the annotation.</param>
    public static string GetAnnotationField(string name) => $"metadata.annotations[{name}]";

    /// <summary>Returns the value of <see cref="Diagnostic.Field"/> for a listener.</summary>
    public static string GetListenerField(int index) => $"spec.listeners[{index}]";

    /// <summary>Returns the value of <see cref="Diagnostic.Field"/> for a rule of a route.</summary>
    public static string GetRuleField(int index) => $"spec.rules[{index}]";

    internal static Diagnostic AtField(this Diagnostic diagnostic, string field) => diagnostic with { Field = field };

    internal static Diagnostic AtAnnotation(this Diagnostic diagnostic, string name) =>
        diagnostic.AtField(GetAnnotationField(name));

    internal static Diagnostic WithRelated(this Diagnostic diagnostic, string kind, ObjectKey key) =>
        diagnostic with { Related = key.ToObjectId(kind) };

    internal static Diagnostic AsFailingClosed(this Diagnostic diagnostic) =>
        diagnostic with { Effect = DiagnosticEffect.FailsClosed };

    internal static Diagnostic AsIgnored(this Diagnostic error, string setting) =>
        error with { Effect = DiagnosticEffect.Ignored, Fix = $"{error.Fix} Until then, {setting} is ignored." };

    /// <summary>Returns the list of an object. It has neither nulls nor duplicates.</summary>
    internal static IReadOnlyList<Diagnostic> ForObject(
        string kind, ObjectKey key, IEnumerable<Diagnostic?> diagnostics) =>
    [
        .. diagnostics.OfType<Diagnostic>().Distinct()
            .Select(diagnostic => diagnostic with { Subject = key.ToObjectId(kind) }),
    ];

    /// <summary>Returns a list with one diagnostic, or an empty list for null.</summary>
    internal static IReadOnlyList<Diagnostic> ToList(Diagnostic? diagnostic) => diagnostic is null ? [] : [diagnostic];

    private static DiagnosticEffect GetEffect(RoutingReason reason) => reason switch
    {
        RoutingReason.SettingIgnored or RoutingReason.SettingAcknowledged or RoutingReason.ForeignPolicyIgnored
            or RoutingReason.RouteShadowed or RoutingReason.Overridden
            or RoutingReason.UserLocked => DiagnosticEffect.Ignored,
        RoutingReason.PolicyNotEnforceable or RoutingReason.ForeignPolicyBlocksTraffic
            or RoutingReason.NoValidCACertificate or RoutingReason.RequestsDenied => DiagnosticEffect.FailsClosed,
        RoutingReason.ProtectionNotChecked => DiagnosticEffect.NotChecked,
        RoutingReason.BackendNotFound or RoutingReason.InvalidKind or RoutingReason.RefNotPermitted
            or RoutingReason.InvalidCertificateRef or RoutingReason.InvalidClientCertificateRef
            or RoutingReason.InvalidCACertificateRef or RoutingReason.InvalidCACertificateKind
            or RoutingReason.CertificateExpired or RoutingReason.CertificateNotYetValid
            or RoutingReason.ProtectedPathHidden or RoutingReason.ProxyStale
            or RoutingReason.ForeignEndpoints or RoutingReason.WriteRejected => DiagnosticEffect.Degraded,
        RoutingReason.CertificateExpiring => DiagnosticEffect.None,
        RoutingReason.AddressNotAssigned or RoutingReason.AddressNotUsable
            or RoutingReason.NoResources or RoutingReason.NoProxyReady => DiagnosticEffect.Down,
        _ => DiagnosticEffect.Rejected,
    };
}
