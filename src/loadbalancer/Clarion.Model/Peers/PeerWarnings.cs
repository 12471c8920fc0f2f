using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Model.Validation;

namespace Clarion.Model.Peers;

/// <summary>Warns about the settings of a BGPPeer that are accepted but do not take effect as written.</summary>
internal static class PeerWarnings
{
    public static void Add(BgpPeer resource, PeerDefinition peer, DiagnosticCollector errors)
    {
        foreach (var (field, detail, fix) in CheckFields(resource, peer).Concat(CheckAddresses(peer)))
            errors.AddWarning(field, ValidationReason.SettingIgnored, detail, fix);
    }

    private static IEnumerable<(string Field, string Detail, string Fix)> CheckFields(
        BgpPeer resource, PeerDefinition peer)
    {
        var spec = resource.Spec;
        if (spec.DisableMp == true)
        {
            yield return ("spec.disableMP",
                "disableMP has no effect", "Use dualStackAddressFamily to choose the advertised address families.");
        }

        if (peer.KeepaliveTime > peer.HoldTime / 3)
        {
            yield return ("spec.keepaliveTime",
                $"keepalive time \"{spec.KeepaliveTime}\" has no effect, because sessions use at most a third of "
                    + "the hold time",
                "Remove keepaliveTime or raise holdTime.");
        }

        if (spec.PasswordSecret?.Namespace is { Length: > 0 } secretNamespace
            && resource.Metadata.Namespace is { Length: > 0 } ownNamespace && secretNamespace != ownNamespace)
        {
            yield return ("spec.passwordSecret.namespace",
                $"namespace \"{secretNamespace}\" is ignored, because speakers read Secrets only from "
                    + $"\"{ownNamespace}\"",
                "Create the Secret there.");
        }

        if (peer.IsMultihop && peer.Interface is not null)
        {
            yield return ("spec.ebgpMultiHop",
                $"the peer on interface {peer.Interface} is directly connected, so ebgpMultiHop only makes BFD use "
                    + "the multihop port",
                "Remove the field.");
        }
    }

    private static IEnumerable<(string Field, string Detail, string Fix)> CheckAddresses(PeerDefinition peer)
    {
        var hasFixedAddress = peer.Address != default && peer.NodeSources.PeerAddress is null;
        if (peer.SourceAddress is { } source)
        {
            if (peer.SourceInterface is not null)
            {
                yield return ("spec.sourceAddress",
                    $"{source} is ignored, because annotation {Annotations.SourceInterface} takes precedence",
                    "Remove one of the two.");
            }
            else if (hasFixedAddress && source.Family != peer.Address.Family)
            {
                yield return ("spec.sourceAddress",
                    $"{source} cannot be the source of a session with {peer.Address}",
                    $"Use an {peer.Address.Family} address.");
            }
        }

        if (peer.RouterId is { IsUnicast: false } routerId)
        {
            yield return ("spec.routerID",
                $"many routers reject the router ID {routerId}", "Use a unicast address such as 192.0.2.1.");
        }

        foreach (var family in Enum.GetValues<IpFamily>().Where(family => !peer.CarriesFamily(family)))
        {
            if (hasFixedAddress && peer.NextHop?.GetAddress(family) is { } nextHop)
            {
                yield return ($"metadata.annotations[{Annotations.NextHop}]",
                    $"next hop {nextHop} has no effect, because the session carries no {family} routes",
                    "Set dualStackAddressFamily: true.");
            }
        }
    }
}
