using System.Globalization;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Model.Validation;
using Clarion.Primitives.Selectors;

namespace Clarion.Model.Peers;

/// <summary>
/// The names of the Node annotations from which a BGPPeer takes its per-node settings. A null member means that the
/// setting comes from the BGPPeer.
/// </summary>
/// <remarks>
/// A kubelet can annotate its own Node, so a Node annotation has no effect unless a BGPPeer names it here.
/// </remarks>
public sealed record NodeSettingSources(string? LocalAsn, string? PeerAsn, string? PeerAddress, string? NextHop)
{
    private const string AsnHint = "Use an AS number from 1 to 4294967295.";
    private const string AddressHint = "Use a unicast IP address such as 192.0.2.1.";

    /// <summary>The sources of a BGPPeer that reads no Node annotation.</summary>
    public static readonly NodeSettingSources None = new(null, null, null, null);

    /// <summary>Reads the annotations of a BGPPeer that name Node annotations.</summary>
    internal static NodeSettingSources Read(ObjectMeta metadata, DiagnosticCollector errors)
    {
        string? ReadName(string annotation)
        {
            if (metadata.Annotations?.GetValueOrDefault(annotation) is not { Length: > 0 } name)
                return null;
            // Clarion discards annotations with other prefixes when it reads an object.
            if (!name.StartsWith(Annotations.ClarionPrefix, StringComparison.Ordinal))
            {
                errors.Add($"metadata.annotations[{annotation}]", ValidationReason.OutOfRange,
                    $"\"{name}\" is not the name of a Node annotation that Clarion reads",
                    $"Use a name that starts with \"{Annotations.ClarionPrefix}\".");
            }

            return name;
        }

        return new NodeSettingSources(
            ReadName(Annotations.LocalAsnFrom), ReadName(Annotations.PeerAsnFrom),
            ReadName(Annotations.PeerAddressFrom), ReadName(Annotations.NextHopFrom));
    }

    /// <inheritdoc cref="PeerDefinition.ResolveForNode"/>
    internal PeerDefinition? Apply(PeerDefinition peer, LabelSet nodeAnnotations, out Diagnostic? error)
    {
        error = null;
        var resolved = peer with { NodeSources = None };
        if (LocalAsn is not null)
        {
            if (!TryParseAsn(nodeAnnotations[LocalAsn], out var asn))
                return Reject(LocalAsn, nodeAnnotations, AsnHint, out error);
            resolved = resolved with { LocalAsn = asn };
        }

        if (PeerAsn is not null)
        {
            if (!TryParseAsn(nodeAnnotations[PeerAsn], out var asn))
                return Reject(PeerAsn, nodeAnnotations, AsnHint, out error);
            resolved = resolved with { PeerAsn = asn };
        }

        if (PeerAddress is not null)
        {
            if (!IpAddress.TryParse(nodeAnnotations[PeerAddress], out var address)
                || !(address.IsUnicast || address.IsLoopback))
                return Reject(PeerAddress, nodeAnnotations, AddressHint, out error);
            resolved = resolved with { Address = address };
        }

        if (NextHop is not null && nodeAnnotations[NextHop] is { } text)
        {
            if (!NextHopOverride.TryParse(text, out var nextHop))
                return Reject(NextHop, nodeAnnotations, NextHopOverride.FormatHint, out error);
            resolved = resolved with { NextHop = nextHop };
        }

        return resolved;
    }

    private static PeerDefinition? Reject(string name, LabelSet nodeAnnotations, string fix, out Diagnostic error)
    {
        const int MaxQuotedLength = 100;
        if (nodeAnnotations[name] is { } value)
        {
            var quoted = value[..Math.Min(value.Length, MaxQuotedLength)];
            error = ValidationReason.OutOfRange.ToError(
                subject: default, field: "", $"the Node annotation {name} has the invalid value \"{quoted}\"", fix);
        }
        else
        {
            error = ValidationReason.Required.ToError(subject: default, field: "", $"the Node has no annotation {name}",
                "Add it, or exclude the node with the BGPPeer's nodeSelectors.");
        }

        return null;
    }

    private static bool TryParseAsn(string? text, out Asn asn)
    {
        var isNumber = uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        asn = new Asn(number);
        return isNumber && number != 0;
    }
}
