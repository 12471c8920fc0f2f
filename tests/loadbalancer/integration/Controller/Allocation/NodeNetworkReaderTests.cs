using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Inputs;
using Clarion.Ipam.Network;

namespace Clarion.Tests.Integration.Controller.Allocation;

public sealed class NodeNetworkReaderTests
{
    [Theory]
    [InlineData("eth0", "10.0.0.11/24", "10.0.0.11 10.0.0.0 10.0.0.255")]
    [InlineData("eth0", "10.0.0.11/23", "10.0.0.11 10.0.0.0 10.0.1.255")]
    [InlineData("eth0", "10.0.0.11/31", "10.0.0.11")]
    [InlineData("eth0", "10.0.0.11/32", "10.0.0.11")]
    [InlineData("eth0", "fd00::11/64", "fd00::11 fd00::")]
    [InlineData("eth0", "fd00::11/127", "fd00::11")]
    [InlineData("eth0", "fd00::11/128", "fd00::11")]
    [InlineData("kube-ipvs0", "10.0.0.11/32", "")]
    [InlineData("eth0", "10.0.0.11/33", "")]
    public void Interface_address_yields_itself_and_the_addresses_that_its_subnet_reserves(
        string name, string address, string expected)
    {
        var network = Read(new SpeakerReport
        {
            Host = new HostSection { Interfaces = [new HostInterface { Name = name, Addresses = [address] }] },
        });
        Assert.Equal(expected, string.Join(' ', network.Hosts.Select(host => host.Address)));
    }

    [Fact]
    public void Only_a_foreign_host_that_was_there_first_is_a_conflict()
    {
        Layer2Address[] addresses =
        [
            new Layer2Address { Address = "10.0.0.1", Interfaces = ["eth1"], Conflicts = [new Layer2Conflict()] },
            new Layer2Address
            {
                Address = "10.0.0.2", Interfaces = ["eth0"], Conflicts = [new Layer2Conflict { IsNode = true }],
            },
            new Layer2Address
            {
                Address = "10.0.0.3", Interfaces = ["eth0"], Conflicts = [new Layer2Conflict { IsDefended = true }],
            },
            new Layer2Address { Address = "10.0.0.4" },
        ];
        var session = new BgpSessionReport { Routes = [new BgpRouteGroup { Prefixes = ["10.0.1.0/24"] }] };
        var network = Read(new SpeakerReport
        {
            Layer2 = new Layer2Section { Addresses = addresses },
            Bgp = new BgpSection { Sessions = [session] },
        });

        Assert.Equal("10.0.0.1", string.Join(' ', network.Conflicts));
        Assert.Equal("10.0.0.2-10.0.0.2 10.0.0.3-10.0.0.3 10.0.1.0-10.0.1.255", string.Join(' ', network.Announced));
    }

    private static NodeNetwork Read(SpeakerReport report) =>
        NodeNetworkReader.Read(report with { Metadata = new ObjectMeta { Name = "n1" } }).Network;
}
