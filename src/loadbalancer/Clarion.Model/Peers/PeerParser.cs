using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Model.Validation;

namespace Clarion.Model.Peers;

/// <summary>Validates a <c>metallb.io/v1beta2</c> BGPPeer and converts it to a <see cref="PeerDefinition"/>.</summary>
internal static class PeerParser
{
    public const int MaxPort = 16_384;
    private const int MaxTimerSeconds = ushort.MaxValue;
    private static readonly TimeSpan MaxHoldTime = TimeSpan.FromSeconds(MaxTimerSeconds);

    private static readonly string[] KnownAnnotations =
    [
        Annotations.TtlSecurity, Annotations.SourceInterface, Annotations.PeerFrom, Annotations.NextHop,
        Annotations.LocalAsnFrom, Annotations.PeerAsnFrom, Annotations.PeerAddressFrom, Annotations.NextHopFrom,
    ];

    /// <summary>The hold time must be zero or at least three seconds (RFC 4271, section 4.2).</summary>
    private const int MinHoldSeconds = 3;
    private const int KeepalivesPerHoldTime = 3;

    public static Parsed<PeerDefinition> Parse(BgpPeer peer)
    {
        var errors = DiagnosticCollector.Create("BGPPeer", peer.Metadata);
        var spec = peer.Spec;
        CheckFieldCombinations(spec, errors);
        var isGateway = ReadFlagAnnotation(peer.Metadata, Annotations.PeerFrom, "gateway", errors);
        var hasTtlSecurity = ReadFlagAnnotation(peer.Metadata, Annotations.TtlSecurity, "true", errors);
        Check(!isGateway || NullIfEmpty(spec.Interface) is not null, "interface",
            $"annotation {Annotations.PeerFrom} requires spec.interface",
            "Set it to the interface whose gateway is the peer.", errors);
        Check(!hasTtlSecurity || spec.EbgpMultiHop != true, "ebgpMultiHop",
            $"annotation {Annotations.TtlSecurity} requires a directly connected peer",
            "Remove the annotation or ebgpMultiHop.", errors);
        Check(NullIfEmpty(spec.Password) is not { } text || Password.IsValid(text), "password",
            "the password is longer than TCP MD5 allows", "Use at most 80 bytes.", errors);
        var nodeSources = NodeSettingSources.Read(peer.Metadata, errors);
        Check(nodeSources.PeerAddress is null || NullIfEmpty(spec.Interface) is null, "interface",
            $"annotation {Annotations.PeerAddressFrom} cannot be combined with spec.interface",
            "Set spec.peerAddress to a placeholder instead.", errors);
        errors.WarnAboutUnknownAnnotations(peer.Metadata, KnownAnnotations);
        var (holdTime, keepalive) = ReadTimers(spec, errors);
        if (spec.PeerPort is < 0 or > MaxPort)
        {
            errors.Add(
                "spec.peerPort", ValidationReason.OutOfRange,
                    $"{spec.PeerPort} is out of range",
                    $"Use 1 to {MaxPort}.");
        }

        var parsed = new PeerDefinition(peer.Metadata.Name, new Asn(spec.LocalAsn ?? spec.MyAsn))
        {
            PeerAsn = spec.PeerAsn is { } asn and not 0 ? new Asn(asn) : null,
            IsInternal = NullIfEmpty(spec.DynamicAsn) is { } dynamicAsn ? dynamicAsn == "internal" : null,
            Address = ReadAddress(spec.PeerAddress, "peerAddress", errors) ?? default,
            Interface = NullIfEmpty(spec.Interface),
            IsGateway = isGateway,
            // A v1beta1 object can have port 0, which means the default port (see
            // docs/decisions/0101-crds-and-manifests.md).
            Port = spec.PeerPort is { } port and not 0 ? port : PeerDefinition.DefaultPort,
            SourceAddress = ReadAddress(spec.SourceAddress, "sourceAddress", errors),
            SourceInterface = NullIfEmpty(peer.Metadata.Annotations?.GetValueOrDefault(Annotations.SourceInterface)),
            HoldTime = holdTime,
            KeepaliveTime = keepalive,
            ConnectTime = ReadDuration(spec.ConnectTime, "connectTime", 1, errors),
            RouterId = ReadRouterId(spec.RouterId, errors),
            NodeSelectors = SelectorParser.ParseAll(spec.NodeSelectors, "spec.nodeSelectors", errors),
            Password = NullIfEmpty(spec.Password) is { } password ? new(password) : null,
            PasswordSecret = NullIfEmpty(spec.PasswordSecret?.Name),
            BfdProfile = NullIfEmpty(spec.BfdProfile),
            EnableGracefulRestart = spec.EnableGracefulRestart == true,
            IsMultihop = spec.EbgpMultiHop ?? false,
            HasTtlSecurity = hasTtlSecurity,
            Vrf = NullIfEmpty(spec.Vrf),
            // Routers conventionally exchange both families over an unnumbered link.
            IsDualStack = spec.DualStackAddressFamily == true || NullIfEmpty(spec.Interface) is not null,
            NextHop = ReadNextHop(peer.Metadata, errors),
            NodeSources = nodeSources,
        };
        PeerWarnings.Add(peer, parsed, errors);
        return errors.ToResult(parsed);
    }

    private static NextHopOverride? ReadNextHop(ObjectMeta metadata, DiagnosticCollector errors)
    {
        if (NullIfEmpty(metadata.Annotations?.GetValueOrDefault(Annotations.NextHop)) is not { } text)
            return null;
        if (!NextHopOverride.TryParse(text, out var nextHop))
        {
            errors.Add($"metadata.annotations[{Annotations.NextHop}]", ValidationReason.OutOfRange,
                $"\"{text}\" is not a valid next hop", NextHopOverride.FormatHint);
        }

        return nextHop;
    }

    private static void Check(bool isValid, string field, string detail, string fix, DiagnosticCollector errors)
    {
        if (!isValid)
            errors.Add($"spec.{field}", ValidationReason.OutOfRange, detail, fix);
    }

    /// <summary>
    /// Returns whether an annotation is set to its only allowed value, and reports an error for any other value.
    /// </summary>
    private static bool ReadFlagAnnotation(
        ObjectMeta metadata, string name, string allowedValue, DiagnosticCollector errors)
    {
        if (NullIfEmpty(metadata.Annotations?.GetValueOrDefault(name)) is not { } text)
            return false;
        if (text != allowedValue)
        {
            errors.Add($"metadata.annotations[{name}]", ValidationReason.OutOfRange,
                $"\"{text}\" is not a valid value", $"Use \"{allowedValue}\" or remove the annotation.");
        }

        return text == allowedValue;
    }

    /// <summary>
    /// Checks required and mutually exclusive fields. The API server applies the same rules to new objects.
    /// </summary>
    private static void CheckFieldCombinations(BgpPeerSpec spec, DiagnosticCollector errors)
    {
        var isDynamic = NullIfEmpty(spec.DynamicAsn) is not null;
        var isInternal = spec.DynamicAsn == "internal" || spec.PeerAsn == spec.MyAsn;
        Check(spec.MyAsn != 0, "myASN", "myASN is missing", "Set it to the AS number of the nodes.", errors);
        Check(isDynamic != (spec.PeerAsn is { } asn and not 0), "peerASN",
            "exactly one of peerASN and dynamicASN must be set", "Set one and remove the other.", errors);
        Check(!isDynamic || spec.DynamicAsn is "internal" or "external", "dynamicASN",
            $"\"{spec.DynamicAsn}\" is not a valid value", "Use internal or external.", errors);
        var hasAddress = !string.IsNullOrEmpty(spec.PeerAddress);
        var hasInterface = !string.IsNullOrEmpty(spec.Interface);
        Check(hasAddress != hasInterface, "peerAddress",
            "exactly one of peerAddress and interface must be set", "Set one and remove the other.", errors);
        Check(NullIfEmpty(spec.Password) is null || NullIfEmpty(spec.PasswordSecret?.Name) is null, "password",
            "both password and passwordSecret are set", "Remove one.", errors);
        Check(!(isInternal && spec.EbgpMultiHop == true), "ebgpMultiHop",
            "ebgpMultiHop does not apply to an iBGP peer, which can be any number of hops away", "Remove the field.",
            errors);
    }

    private static (TimeSpan? Hold, TimeSpan? Keepalive) ReadTimers(BgpPeerSpec spec, DiagnosticCollector errors)
    {
        var holdTime = ReadDuration(spec.HoldTime, "holdTime", 0, errors);
        var keepalive = ReadDuration(spec.KeepaliveTime, "keepaliveTime", 0, errors);
        // Treat two zeros as unset, because MetalLB wrote them when it converted a v1beta1 object without timers.
        if ((holdTime, keepalive) == (TimeSpan.Zero, TimeSpan.Zero))
            return (null, null);
        if (holdTime > TimeSpan.Zero && holdTime < TimeSpan.FromSeconds(MinHoldSeconds))
        {
            errors.Add("spec.holdTime", ValidationReason.OutOfRange,
                $"hold time \"{spec.HoldTime}\" is too short",
                $"Use at least {MinHoldSeconds}s, or 0s to disable the hold timer.");
        }

        // As in MetalLB, the hold time defaults to three keepalive intervals.
        if (holdTime is null && keepalive is { } interval)
        {
            var derivedHoldTime = interval * KeepalivesPerHoldTime;
            holdTime = derivedHoldTime < MaxHoldTime ? derivedHoldTime : MaxHoldTime;
        }
        if (keepalive > holdTime && holdTime > TimeSpan.Zero)
        {
            errors.Add("spec.keepaliveTime", ValidationReason.OutOfRange,
                $"keepalive time \"{spec.KeepaliveTime}\" is longer than the hold time",
                "Use a third of the hold time.");
        }

        // MetalLB also wrote a zero for an unset keepalive time. Without keepalives, the router's hold timer expires.
        return (holdTime, keepalive == TimeSpan.Zero ? null : keepalive);
    }

    /// <summary>Reads a duration and truncates it to whole seconds, the resolution of BGP timers.</summary>
    private static TimeSpan? ReadDuration(string? text, string field, int minSeconds, DiagnosticCollector errors)
    {
        if (NullIfEmpty(text) is null)
            return null;
        if (GoDuration.TryParse(text!, out var parsed)
            && parsed.Nanoseconds / 1_000_000_000 is var seconds && seconds >= minSeconds && seconds <= MaxTimerSeconds)
            return TimeSpan.FromSeconds(seconds);
        errors.Add($"spec.{field}", ValidationReason.OutOfRange,
            $"\"{text}\" is not a duration from {minSeconds}s to {MaxTimerSeconds}s");
        return null;
    }

    private static IpAddress? ReadAddress(string? text, string field, DiagnosticCollector errors)
    {
        if (NullIfEmpty(text) is null)
            return null;
        if (IpAddress.TryParse(text, out var address))
            return address;
        errors.Add($"spec.{field}", ValidationReason.InvalidAddresses,
            $"\"{text}\" is not an IP address", "Use one such as 192.0.2.1.");
        return null;
    }

    private static IpAddress? ReadRouterId(string? text, DiagnosticCollector errors)
    {
        const string Field = "routerID";
        var id = ReadAddress(text, Field, errors);
        if (id is null || (id.Value.Family == IpFamily.IPv4 && id.Value.Value != UInt128.Zero))
            return id;
        errors.Add($"spec.{Field}", ValidationReason.InvalidAddresses,
            $"\"{text}\" is not a valid router ID", "Use a nonzero IPv4 address such as 192.0.2.1.");
        return null;
    }

    private static string? NullIfEmpty(string? text) => string.IsNullOrEmpty(text) ? null : text;
}
