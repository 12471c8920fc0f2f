using Clarion.Model.Pools;
using Clarion.Model.Tracking;
using Clarion.Model.Validation;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Model;

public sealed class LegacyConfigurationTests
{
    private const string ValidConfig =
        """{"address-pools": [{"name": "first", "protocol": "layer2", "addresses": ["10.0.0.0/24"]}]}""";

    private readonly ConfigurationTracker tracker = new();

    [Fact]
    public void Layer2_pool_becomes_a_pool_with_its_own_advertisement()
    {
        var configuration = Update("1",
            """
            {"address-pools": [
              {"name": "b", "protocol": "layer2", "addresses": ["10.0.0.1-10.0.0.9"],
               "auto-assign": false, "avoid-buggy-ips": true},
              {"name": "a", "protocol": "layer2", "addresses": ["10.0.1.0/24", "fd00::/120"]}]}
            """);

        Assert.Equal(["a", "b"], configuration.Pools.Select(pool => pool.Name.Value));
        Assert.Equal((false, true), (configuration.Pools[1].AutoAssign, configuration.Pools[1].AvoidBuggyIps));
        Assert.Equal((true, false), (configuration.Pools[0].AutoAssign, configuration.Pools[0].AvoidBuggyIps));
        Assert.Equal(["a", "b"], configuration.L2Rules.Select(rule => rule.Pools.Single().Value));
        Assert.Empty(configuration.Errors);
        Assert.Equal(ValidationReason.LegacyConfigMapInUse, Assert.Single(configuration.Warnings).GetReason());
        Assert.Contains(
            "Run 'clarion migrate' to convert it", configuration.Warnings[0].Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void Peers_and_BGP_pools_are_converted_the_same_way_as_in_the_migrate_command()
    {
        var configuration = Update("1",
            """
            {"peers": [{"peer-address": "10.0.0.1", "peer-asn": 64501, "my-asn": 64500, "password": "secret",
                        "node-selectors": [{"match-labels": {"rack": 1, "gpu": true}}]}],
             "bgp-communities": {"no-advertise": "65535:65282"},
             "address-pools": [{"name": "My_pool", "protocol": "bgp", "addresses": ["192.168.10.0/24"],
                                "bgp-advertisements": [{"localpref": 100, "communities": ["no-advertise"]}]},
                               {"name": "plain", "protocol": "bgp", "addresses": ["192.168.11.0/24"]}]}
            """);

        Assert.Empty(configuration.Errors);
        Assert.Empty(configuration.L2Rules);
        var peer = Assert.Single(configuration.Peers);
        Assert.Equal(("10.0.0.1", "64500", "64501", "secret"), (
            peer.Address.ToString(), peer.LocalAsn.ToString(), peer.PeerAsn.ToString(), peer.Password!.Value));
        Assert.Null(peer.GracefulRestartTime);
        Assert.Equal("gpu in (true),rack in (1)", Assert.Single(peer.NodeSelectors).ToString());
        Assert.Equal(["My_pool 100 65535:65282", "plain 0 "], configuration.BgpRules.Select(
            rule => $"{rule.Pools.Single()} {rule.LocalPref} {rule.Communities}"));
    }

    [Fact]
    public void Invalid_peer_keeps_all_previous_peers_and_reports_the_field()
    {
        const string Text = """
            {"peers": [{"peer-address": "10.0.0.1", "peer-asn": 64501, "my-asn": 64500},
                       {"peer-address": "10.0.0.2", "peer-asn": 64501, "my-asn": 64500}]}
            """;
        var before = Update("1", Text);
        var withMissingAddress = Update(
            "2", Text.Replace("\"peer-address\": \"10.0.0.2\", ", "", StringComparison.Ordinal));
        Assert.Equal(before.Peers.AsEnumerable(), withMissingAddress.Peers);
        Assert.Equal("peers[1].peer-address", Assert.Single(withMissingAddress.Errors).Field);
        var invalid = Update("3", Text.Replace("10.0.0.2", "router", StringComparison.Ordinal));
        Assert.Equal(before.Peers.AsEnumerable(), invalid.Peers);
        Assert.Equal(("peers[1]", "\"router\" is not an IP address. Use one such as 192.0.2.1."), (
            Assert.Single(invalid.Errors).Field, DiagnosticText.Format(invalid.Errors[0])));
    }

    [Theory]
    [InlineData("""{"protocol": "layer2", "addresses": ["10.9.0.0/24"]}""", "name", ValidationReason.Required)]
    [InlineData("""{"name": "x", "addresses": ["10.9.0.0/24"]}""", "protocol", ValidationReason.Required)]
    [InlineData("""{"name": "x", "protocol": "l2", "addresses": ["10.9.0.0/24"]}""",
        "protocol", ValidationReason.OutOfRange)]
    [InlineData("""{"name": "x", "protocol": "layer2"}""", "addresses", ValidationReason.Required)]
    [InlineData("""{"name": "x", "protocol": "layer2", "addresses": ["10.9.0.9-10.9.0.1"]}""",
        "addresses[0]", ValidationReason.InvalidAddresses)]
    [InlineData("""{"name": "x", "protocol": "layer2", "addresses": ["10.0.0.128/25"]}""",
        "addresses[0]", ValidationReason.OverlappingAddresses)]
    [InlineData("""{"name": "x", "protocol": "layer2", "addresses": ["10.9.0.0/24"], "auto-asign": true}""",
        "auto-asign", ValidationReason.Malformed)]
    [InlineData("""{"name": "x", "protocol": "layer2", "addresses": ["10.9.0.0/24"], "auto-assign": "yes"}""",
        "auto-assign", ValidationReason.Malformed)]
    [InlineData("""{"name": "x", "protocol": "layer2", "addresses": ["10.9.0.0/24"], "bgp-advertisements": []}""",
        "bgp-advertisements", ValidationReason.Malformed)]
    [InlineData("""{"name": "first", "protocol": "layer2", "addresses": ["10.9.0.0/24"]}""",
        "name", ValidationReason.Duplicate)]
    public void Invalid_pool_entry_is_rejected_without_affecting_others(
        string entry, string field, ValidationReason reason)
    {
        var configuration = Update("1",
            $$"""
            {"address-pools": [{"name": "first", "protocol": "layer2", "addresses": ["10.0.0.0/24"]}, {{entry}}]}
            """);

        var error = Assert.Single(configuration.Errors);
        Assert.Equal(("ConfigMap/config", $"address-pools[1].{field}", reason),
            (error.Subject.ToString(), error.Field, error.GetReason()));
        Assert.Equal("first", Assert.Single(configuration.Pools).Name.Value);
        Assert.Single(configuration.FrozenPools);
    }

    [Theory]
    [InlineData("""[]""")]
    [InlineData("""{"adress-pools": []}""")]
    [InlineData("""{"address-pools": {"name": "a"}}""")]
    [InlineData("""{"address-pools": ["a"]}""")]
    public void Malformed_document_keeps_the_last_valid_configuration(string json)
    {
        var before = Update("1", ValidConfig);
        var after = Update("2", json);

        Assert.Equal(before.Pools, after.Pools);
        Assert.Equal(before.L2Rules, after.L2Rules);
        Assert.Equal(ValidationReason.Malformed, Assert.Single(after.Errors).GetReason());
    }

    [Fact]
    public void Document_that_was_never_valid_YAML_freezes_all_addresses()
    {
        var configuration = tracker.Update(
            new ConfigurationInput() { Legacy = new("config", "1", null, "line 3: a tab") });

        Assert.Empty(configuration.Pools);
        Assert.True(Assert.Single(configuration.FrozenPools).MatchesAnyAddress);
        Assert.True(Assert.Single(configuration.L2Rules).IsFrozen);
        Assert.Equal("line 3: a tab", Assert.Single(configuration.Errors).Detail);
        var address = IpAddress.ParseOrThrow("192.0.2.1");
        Assert.Equal("previous", configuration.FindPool(address, new PoolName("previous"))!.Value.Name.Value);
    }

    [Fact]
    public void Entry_that_becomes_invalid_keeps_its_last_valid_version_unless_that_now_overlaps()
    {
        Update("1", CreateTwoPools("10.0.0.0/24", "10.0.1.0/24"));
        var withInvalidEntry = Update("2", CreateTwoPools("10.0.0.0/24", "x"));
        Assert.Equal(["first", "second"], withInvalidEntry.Pools.Select(pool => pool.Name.Value));

        var withOverlap = Update("3", CreateTwoPools("10.0.0.0/23", "x"));
        Assert.Equal("first", Assert.Single(withOverlap.Pools).Name.Value);
        Assert.Equal("second", Assert.Single(withOverlap.FrozenPools).Name.Value);
    }

    [Fact]
    public void ConfigMap_is_ignored_with_a_warning_while_a_custom_resource_exists()
    {
        Update("1", ValidConfig);
        var configuration = tracker.Update(new ConfigurationInput()
        {
            BgpPeers = [new() { Metadata = Objects.CreateMetadata("router", 0, 1) }],
            Legacy = Objects.CreateLegacyDocument("1", ValidConfig),
        });

        Assert.Empty(configuration.Pools);
        Assert.Empty(configuration.L2Rules);
        var warning = Assert.Single(
            configuration.Warnings, warning => warning.GetReason() == ValidationReason.SettingIgnored);
        Assert.Contains("\"config\"", warning.Detail, StringComparison.Ordinal);
        Assert.Contains("BGPPeer \"router\"", warning.Detail, StringComparison.Ordinal);

        Assert.Single(Update("1", ValidConfig).Pools);
    }

    [Fact]
    public void Deleting_the_ConfigMap_removes_its_pools()
    {
        Update("1", ValidConfig);
        Assert.Empty(tracker.Update(new ConfigurationInput()).Pools);
    }

    private static string CreateTwoPools(string first, string second) =>
        $$"""
        {"address-pools": [{"name": "first", "protocol": "layer2", "addresses": ["{{first}}"]},
                           {"name": "second", "protocol": "layer2", "addresses": ["{{second}}"]}]}
        """;

    private Configuration Update(string version, string json) =>
        tracker.Update(new ConfigurationInput() { Legacy = Objects.CreateLegacyDocument(version, json) });
}
