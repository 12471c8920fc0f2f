using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Model.Admission;
using Clarion.Model.Hosts;
using Clarion.Model.Tracking;
using Clarion.Model.Validation;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Model;

/// <summary>Tests how the addresses of nodes and API servers are read and excluded from pools.</summary>
public sealed class HostAddressTests
{
    private const string HowToAcknowledge =
        "If this is intended, add ContainsHostAddress to the annotation clarion-lb.dev/acknowledge of the pool.";

    private readonly ConfigurationTracker tracker = new();

    [Fact]
    public void Host_addresses_are_deduplicated_and_attributed_to_a_node_before_the_API_server()
    {
        Node[] nodes =
        [
            CreateNode("b", ("InternalIP", "10.0.0.2"), ("Hostname", "10.0.0.9"), ("InternalDNS", "b.example.com")),
            CreateNode("a", ("InternalIP", "10.0.0.3"), ("ExternalIP", "fd00::1"), ("InternalIP", "unknown")),
            new Node(),
        ];
        var slice =
            new EndpointSlice { Endpoints = [new Endpoint() { Addresses = ["10.0.0.2", "10.0.0.1"] }, new Endpoint()] };

        Assert.Equal(
            [
                "10.0.0.1 belongs to the API server", "10.0.0.2 belongs to node \"b\"",
                "10.0.0.3 belongs to node \"a\"", "10.0.0.7 belongs to the API server",
                "fd00::1 belongs to node \"a\"",
            ],
            HostAddressReader.Read(nodes, slice, "10.0.0.7").Select(host => host.ToString()));
        Assert.Empty(HostAddressReader.Read([], null, "kubernetes.default"));
    }

    [Fact]
    public void Pool_with_a_node_address_stays_active_with_a_warning()
    {
        var configuration = Update("10.0.0.5", "10.9.9.9");
        Assert.Equal("first", Assert.Single(configuration.Pools).Name.Value);
        Assert.Empty(configuration.Errors);
        Assert.Equal(IpAddress.ParseOrThrow("10.0.0.5"), Assert.Single(configuration.HostAddresses).Address);
        Assert.Equal(
            ValidationReason.ContainsHostAddress.ToWarning(
                new ObjectId("IPAddressPool", "first"), "spec.addresses",
                "10.0.0.5 belongs to node \"n\", so Clarion never assigns it",
                $"Remove it from pool \"first\". {HostAddress.HowToAllow} {HowToAcknowledge}"),
            Assert.Single(configuration.Warnings));
    }

    [Theory]
    [InlineData("InternalIP", "10.0.0.5/32", "SharedAddress")]
    [InlineData("ExternalIP", "10.0.0.0/24", "SharedAddress")]
    [InlineData("InternalIP", "10.0.0.0/24", "ContainsHostAddress")]
    public void Webhook_admits_a_pool_with_a_node_address_and_warns_once(string type, string entry, string code)
    {
        var pool = Objects.CreatePool("first", 0, 1, entry);
        var write = new ProposedWrite("IPAddressPool", null, pool);
        var hosts = HostAddressReader.Read([CreateNode("n", (type, "10.0.0.5"))], null, null);
        var result = AdmissionValidator.Validate(
            write, "metallb-system", new ConfigurationInput { HostAddresses = hosts }, []);
        Assert.Empty(result.Errors);
        Assert.Equal(code, Assert.Single(result.Warnings).Code);

        var annotations = new Dictionary<string, string> { ["clarion-lb.dev/acknowledge"] = code };
        var acknowledged = pool with { Metadata = pool.Metadata with { Annotations = annotations } };
        Assert.Empty(AdmissionValidator.Validate(
            new ProposedWrite("IPAddressPool", null, acknowledged), "metallb-system",
            new ConfigurationInput { HostAddresses = hosts }, []).Warnings);
    }

    [Fact]
    public void Warning_counts_the_host_addresses_beyond_the_first_three()
    {
        var configuration = Update("10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.5");
        Assert.EndsWith(
            "10.0.0.3 belongs to node \"n\", and 2 more, so Clarion never assigns them. "
                + $"Remove them from pool \"first\". {HostAddress.HowToAllow} {HowToAcknowledge}",
            DiagnosticText.Format(Assert.Single(configuration.Warnings)), StringComparison.Ordinal);
    }

    [Fact]
    public void Node_address_outside_all_pools_does_not_change_the_configuration()
    {
        var before = Update("10.0.0.5");
        Assert.Same(before, Update("10.0.0.5", "10.9.9.9"));
        Assert.NotSame(before, Update("10.9.9.9"));
        Assert.Empty(Update("10.9.9.9").Warnings);
    }

    [Fact]
    public void All_node_addresses_are_tracked_while_a_pool_is_unparsable()
    {
        var configuration = tracker.Update(new ConfigurationInput()
        {
            Pools = [Objects.CreatePool("first", 0, 1, "10.0.0.9-10.0.0.1")],
            HostAddresses = ReadHostAddresses("10.9.9.9"),
        });
        Assert.NotNull(configuration.FindHost(IpAddress.ParseOrThrow("10.9.9.9")));
        Assert.Null(configuration.FindHost(IpAddress.ParseOrThrow("10.9.9.8")));
    }

    private Configuration Update(params string[] addresses) => tracker.Update(new ConfigurationInput()
    {
        Pools = [Objects.CreatePool("first", 0, 1, "10.0.0.0/24")],
        HostAddresses = ReadHostAddresses(addresses),
    });

    private static System.Collections.Immutable.ImmutableArray<HostAddress> ReadHostAddresses(
        params string[] addresses) =>
        HostAddressReader.Read(
            [CreateNode("n", [.. addresses.Select(address => ("InternalIP", address))])], null, null);

    private static Node CreateNode(string name, params (string Type, string Address)[] addresses) => new()
    {
        Metadata = new() { Name = name },
        Status = new NodeStatus()
        {
            Addresses = [.. addresses.Select(entry => new NodeAddress { Type = entry.Type, Address = entry.Address })],
        },
    };
}
