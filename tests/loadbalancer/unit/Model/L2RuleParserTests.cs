using Clarion.Api.Meta;
using Clarion.Model.Advertisements;
using Clarion.Model.Validation;

namespace Clarion.Tests.Unit.Model;

public sealed class L2RuleParserTests
{
    private static readonly LabelSelector RackSelector = new()
    {
        MatchLabels = new Dictionary<string, string> { ["rack"] = "1" },
    };

    [Fact]
    public void Parser_reads_all_fields()
    {
        var parsed = L2RuleParser.Parse(Objects.CreateL2Advertisement("l2", 1, new()
        {
            IpAddressPools = ["first", "second"],
            IpAddressPoolSelectors = [RackSelector],
            NodeSelectors = [RackSelector],
            ServiceSelectors = [RackSelector],
            Interfaces = ["eth0", "eth1", "eth0"],
            PreferredNodeSelectors = [new() { Weight = 100, Preference = RackSelector }],
        }));

        Assert.True(parsed.IsValid);
        Assert.Equal("l2", parsed.Value.Name);
        Assert.Equal(["first", "second"], parsed.Value.Pools.Select(pool => pool.Value));
        Assert.Equal("rack in (1)", Assert.Single(parsed.Value.PoolSelectors).ToString());
        Assert.Equal("rack in (1)", Assert.Single(parsed.Value.NodeSelectors).ToString());
        Assert.Equal("rack in (1)", Assert.Single(parsed.Value.ServiceSelectors).ToString());
        Assert.Equal(["eth0", "eth1"], parsed.Value.Interfaces);
        Assert.Equal(100, Assert.Single(parsed.Value.Preferences).Weight);
        Assert.False(parsed.Value.IsFrozen);
    }

    [Fact]
    public void Parser_rejects_a_repeated_pool_but_not_a_repeated_selector()
    {
        var parsed = L2RuleParser.Parse(Objects.CreateL2Advertisement("l2", 1, new()
        {
            IpAddressPools = ["first", "first"],
            NodeSelectors = [RackSelector, RackSelector],
        }));

        Assert.Equal(["spec.ipAddressPools[1]"], parsed.Errors.Select(error => error.Field));
        Assert.All(parsed.Errors, error => Assert.Equal(ValidationReason.Duplicate, error.GetReason()));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(101)]
    [InlineData(-1)]
    public void Parser_rejects_a_weight_outside_1_to_100(int weight)
    {
        var parsed = L2RuleParser.Parse(Objects.CreateL2Advertisement("l2", 1, new()
        {
            PreferredNodeSelectors = [new() { Weight = weight, Preference = RackSelector }],
        }));

        var error = Assert.Single(parsed.Errors);
        Assert.Equal(("spec.preferredNodeSelectors[0].weight", ValidationReason.OutOfRange),
            (error.Field, error.GetReason()));
    }
}
