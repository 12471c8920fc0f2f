using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Model.Tracking;
using Clarion.Primitives;
using Clarion.Primitives.Selectors;

namespace Clarion.Tests.Unit.Model;

/// <summary>Tests the per-node settings of a BGPPeer, and the warnings about BGP settings without effect.</summary>
public sealed class BgpPeerSettingTests
{
    private static readonly BgpPeerSpec BasePeer = new() { MyAsn = 64500, PeerAsn = 64501, PeerAddress = "10.0.0.1" };

    private static readonly string[] AllSources =
    [
        "local-asn-from=clarion-lb.dev/asn", "peer-asn-from=clarion-lb.dev/tor-asn",
        "peer-address-from=clarion-lb.dev/tor", "next-hop-from=clarion-lb.dev/hop",
    ];

    private static readonly string[] ValidNode = ["asn=4200000001", "tor-asn=65001", "tor=10.1.0.1"];

    public static TheoryData<BgpPeerSpec, string, string> PeersWithWarnings => new()
    {
        { BasePeer with { HoldTime = "30s", KeepaliveTime = "20s" }, "", "spec.keepaliveTime" },
        { BasePeer with { HoldTime = "0s", KeepaliveTime = "20s" }, "", "spec.keepaliveTime" },
        { BasePeer with { SourceAddress = "10.0.0.2" }, "source-interface=eth1", "spec.sourceAddress" },
        { BasePeer with { SourceAddress = "fd00::2" }, "", "spec.sourceAddress" },
        { BasePeer with { RouterId = "224.0.0.1" }, "", "spec.routerID" },
        { BasePeer with { PeerAddress = null, Interface = "eth1", EbgpMultiHop = true }, "", "spec.ebgpMultiHop" },
        { BasePeer with { PasswordSecret = new SecretReference { Name = "key", Namespace = "other" } }, "",
            "spec.passwordSecret.namespace" },
        { BasePeer, "next-hop=fd00::2", "metadata.annotations[clarion-lb.dev/next-hop]" },
    };

    [Fact]
    public void Node_annotations_replace_the_settings_that_the_peer_opts_into()
    {
        var configuration = Update(CreatePeer(BasePeer, AllSources));
        Assert.Empty(configuration.Errors.Concat(configuration.Warnings));

        var peer = configuration.Peers[0].ResolveForNode(LabelSet.From(Parse([.. ValidNode, "hop=10.1.0.9"])), out _)!;

        Assert.Equal(
            "4200000001 65001 10.1.0.1 10.1.0.9",
            $"{peer.LocalAsn} {peer.PeerAsn} {peer.Address} {peer.NextHop!.GetAddress(IpFamily.IPv4)}");
    }

    [Fact]
    public void Node_annotations_have_no_effect_on_a_peer_that_does_not_opt_in()
    {
        var peer = Update(CreatePeer(BasePeer)).Peers[0];
        Assert.Same(peer, peer.ResolveForNode(LabelSet.From(Parse(ValidNode)), out _));
    }

    [Theory]
    [InlineData("asn", null, "the Node has no annotation clarion-lb.dev/asn")]
    [InlineData("asn", "0", "invalid value \"0\"")]
    [InlineData("tor-asn", "4294967296", "invalid value \"4294967296\"")]
    [InlineData("tor", "0.0.0.0", "invalid value \"0.0.0.0\"")]
    [InlineData("hop", "10.1.0.300", "invalid value \"10.1.0.300\"")]
    public void Missing_or_invalid_node_annotation_is_explained(string name, string? value, string expected)
    {
        var annotations = Parse(ValidNode);
        annotations.Remove(Annotations.ClarionPrefix + name);
        if (value is not null)
            annotations[Annotations.ClarionPrefix + name] = value;
        var peer = Update(CreatePeer(BasePeer, AllSources)).Peers[0];

        Assert.Null(peer.ResolveForNode(LabelSet.From(annotations), out var error));
        Assert.Contains(expected, DiagnosticText.FormatContinuation(error!), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("local-asn-from=example.com/asn")]
    [InlineData("next-hop=10.0.0.2,10.0.0.3")]
    [InlineData("next-hop=ff02::1")]
    public void Invalid_annotation_of_a_peer_is_rejected(string annotation) =>
        Assert.Single(Update(CreatePeer(BasePeer, annotation)).Errors);

    [Fact]
    public void Changed_next_hop_does_not_reset_the_session()
    {
        var before = Update(CreatePeer(BasePeer)).Peers[0];
        Assert.True(Update(CreatePeer(BasePeer, "next-hop=eth1")).Peers[0].CanReuseSession(before));
    }

    [Theory]
    [InlineData(null, null, null)]
    [InlineData(null, "standard", null)]
    [InlineData(true, null, 120)]
    [InlineData(true, "standard", 120)]
    [InlineData(false, null, null)]
    public void Graceful_restart_is_off_unless_the_peer_enables_it(bool? isEnabled, string? profile, int? seconds)
    {
        var peer = Update(CreatePeer(BasePeer with { EnableGracefulRestart = isEnabled, BfdProfile = profile }));
        Assert.Equal(seconds, (int?)peer.Peers[0].GracefulRestartTime?.TotalSeconds);
    }

    [Fact]
    public void Peers_with_the_same_placeholder_address_are_not_duplicates()
    {
        var first = CreatePeer(BasePeer, "peer-address-from=clarion-lb.dev/tor-a");
        var second = CreatePeer(BasePeer, "peer-address-from=clarion-lb.dev/tor-b");
        Assert.Empty(Update(first, second with { Metadata = second.Metadata with { Name = "second" } }).Warnings);
    }

    [Theory]
    [MemberData(nameof(PeersWithWarnings))]
    public void Peer_setting_without_effect_produces_a_warning(BgpPeerSpec spec, string annotation, string field)
    {
        var configuration = Update(CreatePeer(spec, annotation.Split(' ', StringSplitOptions.RemoveEmptyEntries)));
        Assert.Empty(configuration.Errors);
        Assert.Equal(field, Assert.Single(configuration.Warnings).Field);
    }

    [Fact]
    public void Warnings_of_BFDProfiles_and_Communities_are_reported()
    {
        var metadata = Objects.CreateMetadata("any", 0, 1);
        var configuration = new ConfigurationTracker().Update(new ConfigurationInput
        {
            BfdProfiles =
            [
                new BfdProfile
                {
                    Metadata = metadata with { Annotations = Parse("med=1") },
                    Spec = new BfdProfileSpec { ReceiveInterval = 10, EchoInterval = 100 },
                },
            ],
            Communities =
            [
                new Community
                {
                    Metadata = metadata,
                    Spec = new CommunitySpec { Communities = [new CommunityAlias { Name = "a:b", Value = "1:1" }] },
                },
            ],
        });
        Assert.Equal(
            [
                "spec.receiveInterval", "spec.echoInterval", "metadata.annotations[clarion-lb.dev/med]",
                "spec.communities[0].name",
            ],
            configuration.Warnings.Select(warning => warning.Field));
    }

    private static Configuration Update(params BgpPeer[] peers) =>
        new ConfigurationTracker().Update(new ConfigurationInput { BgpPeers = [.. peers] });

    private static BgpPeer CreatePeer(BgpPeerSpec spec, params string[] annotations) => new()
    {
        Metadata = Objects.CreateMetadata("tor", 0, 1) with { Namespace = "own", Annotations = Parse(annotations) },
        Spec = spec,
    };

    private static Dictionary<string, string> Parse(params string[] annotations) => annotations
        .Select(text => text.Split('=')).ToDictionary(parts => Annotations.ClarionPrefix + parts[0], parts => parts[1]);
}
