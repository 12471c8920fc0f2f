using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Model.Tracking;
using Clarion.Model.Validation;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Model;

public sealed class BgpConfigurationTests
{
    private static readonly BgpPeerSpec BasePeer = new() { MyAsn = 64500, PeerAsn = 64501, PeerAddress = "10.0.0.1" };

    private readonly ConfigurationTracker tracker = new();

    public static TheoryData<BgpPeerSpec, string> InvalidPeers => new()
    {
        { BasePeer with { MyAsn = 0 }, "spec.myASN" },
        { BasePeer with { PeerAsn = null }, "spec.peerASN" },
        { BasePeer with { DynamicAsn = "external" }, "spec.peerASN" },
        { BasePeer with { PeerAsn = null, DynamicAsn = "any" }, "spec.dynamicASN" },
        { BasePeer with { PeerAsn = 64500, EbgpMultiHop = true }, "spec.ebgpMultiHop" },
        { BasePeer with { PeerAddress = null }, "spec.peerAddress" },
        { BasePeer with { Interface = "eth0" }, "spec.peerAddress" },
        { BasePeer with { PeerAddress = "10.0.0.300" }, "spec.peerAddress" },
        { BasePeer with { SourceAddress = "not-an-ip" }, "spec.sourceAddress" },
        { BasePeer with { RouterId = "::1" }, "spec.routerID" },
        { BasePeer with { HoldTime = "2s" }, "spec.holdTime" },
        { BasePeer with { HoldTime = "9s", KeepaliveTime = "10s" }, "spec.keepaliveTime" },
        { BasePeer with { ConnectTime = "500ms" }, "spec.connectTime" },
        { BasePeer with { PeerPort = 16_385 }, "spec.peerPort" },
        { BasePeer with { Password = new string('x', 81) }, "spec.password" },
        { BasePeer with { Password = "x", PasswordSecret = new SecretReference() { Name = "y" } }, "spec.password" },
        { BasePeer with { NodeSelectors = [new() { MatchLabels = new Dictionary<string, string> { [""] = "" } }] },
            "spec.nodeSelectors[0].matchLabels" },
    };

    public static TheoryData<BgpAdvertisementSpec, string, ValidationReason> InvalidAdvertisements => new()
    {
        { new BgpAdvertisementSpec() { AggregationLength = 33 }, "spec.aggregationLength",
            ValidationReason.OutOfRange },
        { new BgpAdvertisementSpec() { AggregationLengthV6 = 0 }, "spec.aggregationLengthV6",
            ValidationReason.OutOfRange },
        { new BgpAdvertisementSpec() { AsPathPrepend = 11 }, "spec.asPathPrepend", ValidationReason.OutOfRange },
        { new BgpAdvertisementSpec() { Communities = ["65536:1"] }, "spec.communities", ValidationReason.OutOfRange },
        { new BgpAdvertisementSpec() { Communities = ["large:1:2"] }, "spec.communities", ValidationReason.OutOfRange },
        { new BgpAdvertisementSpec() { Communities = ["missing"] }, "spec.communities",
            ValidationReason.UnknownReference },
        { new BgpAdvertisementSpec() { Communities = ["1:1", "1:1"] }, "spec.communities[1]",
            ValidationReason.Duplicate },
        { new BgpAdvertisementSpec() { Peers = ["tor", "tor"] }, "spec.peers[1]", ValidationReason.Duplicate },
        { new BgpAdvertisementSpec() { AggregationLength = 25, ServiceSelectors = [new()] }, "spec.serviceSelectors",
            ValidationReason.OutOfRange },
    };

    [Theory]
    [InlineData(Annotations.TtlSecurity, "yes", "metadata.annotations[clarion-lb.dev/ttl-security]")]
    [InlineData(Annotations.TtlSecurity, "true", "spec.ebgpMultiHop")]
    [InlineData(Annotations.PeerFrom, "10.0.0.1", "metadata.annotations[clarion-lb.dev/peer-from]")]
    [InlineData(Annotations.PeerFrom, "gateway", "spec.interface")]
    public void Invalid_annotation_added_to_a_valid_peer_is_rejected(string name, string value, string field)
    {
        var peer = CreatePeer(BasePeer with { EbgpMultiHop = true });
        Assert.Empty(tracker.Update(new ConfigurationInput() { BgpPeers = [peer] }).Errors);
        var invalid = peer with
        {
            Metadata = peer.Metadata with { Annotations = new Dictionary<string, string> { [name] = value } },
        };
        Assert.Equal(
            field, Assert.Single(tracker.Update(new ConfigurationInput() { BgpPeers = [invalid] }).Errors).Field);
    }

    [Theory]
    [MemberData(nameof(InvalidPeers))]
    public void Invalid_peer_is_rejected_with_the_field_and_keeps_its_last_valid_version(BgpPeerSpec spec, string field)
    {
        var valid = tracker.Update(new ConfigurationInput() { BgpPeers = [CreatePeer(BasePeer)] });
        Assert.Equal("10.0.0.1", Assert.Single(valid.Peers).Address.ToString());

        var configuration = tracker.Update(new ConfigurationInput() { BgpPeers = [CreatePeer(spec)] });

        Assert.Contains(field, configuration.Errors.Select(error => error.Field));
        Assert.Same(valid.Peers[0], Assert.Single(configuration.Peers));
        Assert.Empty(
            new ConfigurationTracker().Update(new ConfigurationInput() { BgpPeers = [CreatePeer(spec)] }).Peers);
    }

    [Theory]
    [InlineData(null, null, null, null)]
    [InlineData("30s", null, 30, null)]
    [InlineData(null, "10s", 30, 10)]
    [InlineData("0s", null, 0, null)]
    [InlineData("0s", "0s", null, null)]
    [InlineData("30s", "0s", 30, null)]
    [InlineData("1m30s", "30s", 90, 30)]
    public void Timers_are_parsed_as_in_MetalLB(
        string? hold, string? keepalive, int? holdSeconds, int? keepaliveSeconds)
    {
        var peer = tracker.Update(new ConfigurationInput()
        {
            BgpPeers = [CreatePeer(BasePeer with { HoldTime = hold, KeepaliveTime = keepalive })],
        }).Peers.Single();
        Assert.Equal((holdSeconds, keepaliveSeconds), (
            (int?)peer.HoldTime?.TotalSeconds, (int?)peer.KeepaliveTime?.TotalSeconds));
    }

    [Theory]
    [MemberData(nameof(InvalidAdvertisements))]
    public void Invalid_advertisement_is_rejected_with_the_field(
        BgpAdvertisementSpec spec, string field, ValidationReason reason)
    {
        var configuration = tracker.Update(CreateInput(spec));
        Assert.Contains((field, reason), configuration.Errors.Select(error => (error.Field, error.GetReason())));
        Assert.True(Assert.Single(configuration.BgpRules).IsFrozen);
    }

    [Fact]
    public void Community_aliases_resolve_once_their_Community_exists()
    {
        var input = CreateInput(
            new BgpAdvertisementSpec() { Communities = ["no-advertise", "65000:9", "large:65000:1:2", "wide"] });
        Assert.Equal(2, tracker.Update(input).Errors.Length);

        var configuration = tracker.Update(input with
        {
            Communities = [CreateCommunity("a", ("no-advertise", "65535:65282")),
                CreateCommunity("b", ("wide", "large:1:1:1"))],
        });

        Assert.Empty(configuration.Errors);
        Assert.Equal(
            "65000:9 65535:65282 large:1:1:1 large:65000:1:2", configuration.BgpRules[0].Communities.ToString());
    }

    [Fact]
    public void Older_Community_takes_precedence_for_a_duplicate_alias()
    {
        var configuration = tracker.Update(CreateInput(new BgpAdvertisementSpec() { Communities = ["custom"] }) with
        {
            Communities = [CreateCommunity("a", ("custom", "1:1")), CreateCommunity("b", ("custom", "2:2"))],
        });
        Assert.Equal("1:1", configuration.BgpRules[0].Communities.ToString());
        Assert.Equal("Community/b", Assert.Single(configuration.Errors).Subject.ToString());
    }

    [Fact]
    public void Peer_uses_its_BFDProfile_and_runs_without_BFD_when_the_profile_is_missing()
    {
        var input = new ConfigurationInput { BgpPeers = [CreatePeer(BasePeer with { BfdProfile = "fast" })] };
        var withoutProfile = tracker.Update(input);
        Assert.Null(Assert.Single(withoutProfile.Peers).Bfd);
        Assert.Equal("spec.bfdProfile", Assert.Single(withoutProfile.Warnings).Field);

        BfdProfile CreateProfile(BfdProfileSpec spec) =>
            new() { Metadata = Objects.CreateMetadata("fast", 0, 1), Spec = spec };
        var withProfile = tracker.Update(
            input with { BfdProfiles = [CreateProfile(new BfdProfileSpec() { ReceiveInterval = 50 })] });
        Assert.Empty(withProfile.Warnings);
        Assert.Equal((50d, 300d, (byte)3), (
            withProfile.Peers[0].Bfd!.ReceiveInterval.TotalMilliseconds,
            withProfile.Peers[0].Bfd!.TransmitInterval.TotalMilliseconds,
            withProfile.Peers[0].Bfd!.DetectMultiplier));

        var invalid = tracker.Update(
            input with { BfdProfiles = [CreateProfile(new BfdProfileSpec() { ReceiveInterval = 9 })] });
        Assert.Equal("spec.receiveInterval", Assert.Single(invalid.Errors).Field);
        Assert.Equal(withProfile.Peers[0].Bfd, invalid.Peers[0].Bfd);
    }

    [Fact]
    public void Aggregate_cannot_be_wider_than_the_largest_block_of_a_range()
    {
        // 10.0.0.1/32, 10.0.0.2/31, 10.0.0.4/30, 10.0.0.8/31
        var pool = Objects.CreatePool("p", 0, 1, "10.0.0.1-10.0.0.9");
        Configuration ParseWithLength(int length) => new ConfigurationTracker().Update(
            CreateInput(new BgpAdvertisementSpec() { AggregationLength = length }) with { Pools = [pool] });
        Assert.Empty(ParseWithLength(30).Errors);
        Assert.Equal(
            "/29 is wider than 10.0.0.1-10.0.0.9 of pool \"p\", so its addresses are advertised as host routes. "
                + "Use a length of at least 30.",
            DiagnosticText.Format(ParseWithLength(29).Errors.Single()));
        Assert.False(ParseWithLength(29).BgpRules[0].IsFrozen);
    }

    [Theory]
    [InlineData("rack-1", "rack-1", null, true)]
    [InlineData(null, "rack-1", null, true)]
    [InlineData("rack-1", "rack-2", null, false)]
    [InlineData(null, null, "10.0.0.9", false)]
    public void Duplicate_peers_both_stay_active_and_the_newer_one_gets_a_warning(
        string? olderRack, string? newerRack, string? source, bool isDuplicate)
    {
        BgpPeer CreateRackPeer(string name, int createdSecond, string? rack, string? address) => new()
        {
            Metadata = Objects.CreateMetadata(name, createdSecond, 1),
            Spec = BasePeer with
            {
                SourceAddress = address,
                NodeSelectors = rack is null ? null
                    : [new() { MatchLabels = new Dictionary<string, string> { ["rack"] = rack } }],
            },
        };
        var configuration = tracker.Update(new ConfigurationInput()
        {
            BgpPeers = [CreateRackPeer("a", 2, newerRack, source), CreateRackPeer("b", 1, olderRack, null)],
        });
        Assert.Equal((2, 0), (configuration.Peers.Length, configuration.Errors.Length));
        Assert.Equal(
            isDuplicate ? ["BGPPeer/a Duplicate"] : [],
            configuration.Warnings.Select(warning => $"{warning.Subject} {warning.Code}"));
    }

    [Theory]
    [InlineData("first", 100u, true)]
    [InlineData("first", 200u, false)]
    [InlineData("other", 100u, false)]
    public void Duplicate_advertisements_both_stay_active_and_one_gets_a_warning(
        string pool, uint localPref, bool isDuplicate)
    {
        var spec = new BgpAdvertisementSpec { Communities = ["1:1"], Peers = ["a", "b"], LocalPref = 100 };
        var input = CreateInput(spec);
        var configuration = tracker.Update(input with
        {
            BgpAdvertisements =
            [
                .. input.BgpAdvertisements,
                new BgpAdvertisement()
                {
                    Metadata = Objects.CreateMetadata("newer", 1, 1),
                    Spec = spec with { Peers = ["b", "a"], IpAddressPools = [pool], LocalPref = localPref },
                },
            ],
        });
        Assert.Equal((2, 0), (configuration.BgpRules.Length, configuration.Errors.Length));
        Assert.Equal(
            isDuplicate ? ["BGPAdvertisement/newer Duplicate"] : [],
            configuration.Warnings.Select(warning => $"{warning.Subject} {warning.Code}"));
    }

    [Theory]
    [InlineData("10.0.0.1", false, false)]
    [InlineData("10.0.0.1", true, true)]
    [InlineData("2001:db8::1", false, true)]
    public void BFD_echo_mode_produces_a_warning_for_multihop_and_IPv6_peers(
        string address, bool isMultihop, bool expectsWarning)
    {
        var configuration = tracker.Update(new ConfigurationInput()
        {
            BgpPeers =
                [CreatePeer(BasePeer with { PeerAddress = address, EbgpMultiHop = isMultihop, BfdProfile = "echo" })],
            BfdProfiles =
            [
                new BfdProfile()
                {
                    Metadata = Objects.CreateMetadata("echo", 0, 1),
                    Spec = new BfdProfileSpec() { EchoMode = true },
                },
            ],
        });
        Assert.Equal(50, configuration.Peers[0].Bfd!.EchoInterval.TotalMilliseconds);
        Assert.Equal(
            expectsWarning ? [ValidationReason.SettingIgnored] : [],
            configuration.Warnings.Select(warning => warning.GetReason()));
    }

    [Fact]
    public void DisableMP_produces_a_warning_that_it_has_no_effect()
    {
        var configuration = tracker.Update(
            new ConfigurationInput() { BgpPeers = [CreatePeer(BasePeer with { DisableMp = true })] });
        var warning = Assert.Single(configuration.Warnings);
        Assert.Equal(("spec.disableMP", ValidationReason.SettingIgnored), (warning.Field, warning.GetReason()));
    }

    [Fact]
    public void BFDProfile_rejects_each_value_that_is_out_of_range()
    {
        var invalid = tracker.Update(new ConfigurationInput()
        {
            BfdProfiles =
            [
                new BfdProfile()
                {
                    Metadata = Objects.CreateMetadata("invalid", 0, 1),
                    Spec = new BfdProfileSpec()
                    {
                        ReceiveInterval = 9, TransmitInterval = 60_001, EchoInterval = 0, DetectMultiplier = 1,
                        MinimumTtl = 255,
                    },
                },
            ],
        });
        Assert.Equal(
            [
                "spec.receiveInterval", "spec.transmitInterval", "spec.echoInterval", "spec.detectMultiplier",
                "spec.minimumTtl",
            ],
            invalid.Errors.Select(error => error.Field));
    }

    [Fact]
    public void Advertisement_annotations_are_parsed_and_an_invalid_one_keeps_the_last_valid_value()
    {
        Configuration UpdateWithAnnotation(string name, string value) => tracker.Update(new ConfigurationInput()
        {
            BgpAdvertisements =
            [
                new BgpAdvertisement()
                {
                    Metadata = Objects.CreateMetadata("fabric", 0, 1) with
                    {
                        Annotations = new Dictionary<string, string> { [$"clarion-lb.dev/{name}"] = value },
                    },
                },
            ],
        });
        Assert.Equal(uint.MaxValue, UpdateWithAnnotation("med", "4294967295").BgpRules[0].Med);
        var invalid = UpdateWithAnnotation("med", "4294967296");
        Assert.Equal("metadata.annotations[clarion-lb.dev/med]", Assert.Single(invalid.Errors).Field);
        Assert.Equal(uint.MaxValue, invalid.BgpRules[0].Med);
        Assert.True(UpdateWithAnnotation("weighted", "true").BgpRules[0].IsWeighted);
        Assert.Equal(
            ValidationReason.SettingIgnored, Assert.Single(UpdateWithAnnotation("mde", "1").Warnings).GetReason());
    }

    private static BgpPeer CreatePeer(BgpPeerSpec spec) =>
        new() { Metadata = Objects.CreateMetadata("tor", 0, 1), Spec = spec };

    private static ConfigurationInput CreateInput(BgpAdvertisementSpec spec) => new()
    {
        Pools = [Objects.CreatePool("first", 0, 1, "10.0.0.0/24")],
        BgpAdvertisements = [new BgpAdvertisement() { Metadata = Objects.CreateMetadata("fabric", 0, 1), Spec = spec }],
    };

    private static Community CreateCommunity(string name, (string Name, string Value) alias) => new()
    {
        Metadata = Objects.CreateMetadata(name, 0, 1),
        Spec = new CommunitySpec() { Communities = [new CommunityAlias() { Name = alias.Name, Value = alias.Value }] },
    };
}
