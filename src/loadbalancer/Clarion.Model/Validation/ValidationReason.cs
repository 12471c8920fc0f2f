using Clarion.Model.Hosts;

namespace Clarion.Model.Validation;

/// <summary>
/// The reason code of a validation error or warning. The names are stable. <see cref="ValidationReasons"/> has the
/// description and the remedy for each.
/// </summary>
public enum ValidationReason
{
    InvalidAddresses,
    NonstandardNotation,
    OverlappingAddresses,
    PoolOnStandby,
    PoolNotMaintained,
    Duplicate,
    OutOfRange,
    Malformed,
    Required,
    LegacyConfigMapInUse,
    UnknownReference,
    UnannouncedPool,
    ContainsHostAddress,
    SharedAddress,
    NamespaceNotWatched,
    SettingIgnored,
    StillInUse,
}

/// <summary>The user-facing description and remedy of each <see cref="ValidationReason"/>.</summary>
public static class ValidationReasons
{
    public static readonly ReasonCatalog<ValidationReason> Catalog = new(GetText);

    /// <summary>Creates an error, which keeps the object or its last change from taking effect.</summary>
    /// <param name="reason">The reason code.</param>
    /// <param name="subject">The object. The namespace of a configuration object is implied.</param>
    /// <param name="field">The path of the field, such as <c>spec.addresses[1]</c>.</param>
    /// <param name="detail">The problem with the offending value. It follows the field, so it is lowercase.</param>
    /// <param name="fix">A complete sentence, or null if the remedy of the catalog fits.</param>
    public static Diagnostic ToError(
        this ValidationReason reason, ObjectId subject, string field, string? detail, string? fix = null) =>
        new(Catalog[reason], detail)
        {
            Subject = subject,
            Field = field,
            Fix = fix,
            Effect = DiagnosticEffect.Rejected,
        };

    /// <summary>Creates a warning, which does not make the object invalid.</summary>
    /// <inheritdoc cref="ToError"/>
    public static Diagnostic ToWarning(
        this ValidationReason reason, ObjectId subject, string field, string? detail, string? fix = null)
    {
        return reason.ToError(subject, field, detail, fix) with
        {
            Severity = DiagnosticSeverity.Warning,
            Effect = reason == ValidationReason.SettingIgnored ? DiagnosticEffect.Ignored : DiagnosticEffect.None,
        };
    }

    private static (string Sentence, string Remedy) GetText(ValidationReason reason) => reason switch
    {
        ValidationReason.InvalidAddresses => (
            "A pool has an invalid IP address, CIDR or address range, or a Service requests invalid or conflicting "
            + "addresses.",
            "Use 192.0.2.0/24, 192.0.2.10-192.0.2.20 or 2001:db8::/64; a single address is 192.0.2.10/32."),
        ValidationReason.NonstandardNotation => (
            "An address entry has host bits set, or uses a notation that other software may reject or interpret "
            + "differently.",
            "Rewrite the entry in standard notation. A single address has a prefix length of /32 or /128."),
        ValidationReason.OverlappingAddresses => (
            "Some addresses are already in an older pool, or in an earlier entry of the same pool.",
            "Remove the addresses from one of the two entries. An address can belong to only one pool."),
        ValidationReason.Duplicate => (
            "The same name or value appears twice.",
            "Remove the duplicate."),
        ValidationReason.OutOfRange => (
            "A field has a value that is not allowed.",
            "Set the field to an allowed value."),
        ValidationReason.Malformed => (
            "The text is not valid YAML, has the wrong structure, or contains an unknown field.",
            "Correct the spelling, type or indentation of the reported field."),
        ValidationReason.Required => (
            "A required field is missing or empty.",
            "Add the field."),
        ValidationReason.LegacyConfigMapInUse => (
            "The cluster is configured by a legacy ConfigMap in the format of MetalLB v0.12 and earlier.",
            "Run 'clarion migrate' to convert the ConfigMap to custom resources, then apply them."),
        ValidationReason.UnknownReference => (
            "The object refers to another object that does not exist.",
            "Correct the name, or create the missing object."),
        _ => GetRemainingText(reason),
    };

    private static (string Sentence, string Remedy) GetRemainingText(ValidationReason reason) => reason switch
    {
        ValidationReason.UnannouncedPool => (
            "No advertisement selects the pool, so its addresses are assigned but not announced.",
            "Create an L2Advertisement or a BGPAdvertisement that lists the pool. An advertisement that lists no "
            + "pools applies to all pools."),
        ValidationReason.PoolOnStandby => (
            "The pool has the same addresses as an older pool, which applies until it is deleted.",
            "Delete the older pool to complete the rename. No Service changes its IP."),
        ValidationReason.PoolNotMaintained => (
            "The pool and its L2Advertisement still apply, although the Helm value that created them is missing.",
            "Restore the value, or delete both objects. To manage them yourself, remove their label "
            + "app.kubernetes.io/managed-by."),
        ValidationReason.ContainsHostAddress => (
            "A range of the pool contains a node's InternalIP or an address of the API server, which Clarion skips.",
            $"Remove the address from the pool. {HostAddress.HowToAllow}"),
        ValidationReason.SharedAddress => (
            "The address also belongs to a node, a gateway or the API server, so a Service with this IP can intercept "
            + "traffic to that host.",
            "Reserve the pool for trusted Services with serviceAllocation, and avoid the ports that the host uses."),
        ValidationReason.NamespaceNotWatched => (
            "The object is in a namespace that Clarion does not watch.",
            "Create it in the namespace where Clarion is installed."),
        ValidationReason.SettingIgnored => (
            "A field, an annotation or the legacy ConfigMap has no effect. The rest of the configuration is "
            + "applied.",
            "No action is required. Remove the setting to clear the warning."),
        ValidationReason.StillInUse => (
            "The change removes addresses that are assigned to Services, or a BFDProfile that a BGPPeer uses.",
            "Keep them, or first change the objects and clients that depend on them."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
