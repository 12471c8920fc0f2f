using Clarion.Linux.Links;
using Clarion.Linux.Namespaces;
using Clarion.Primitives;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Links;

public sealed class KernelAddressTableTests
{
    [Theory]
    [InlineData("127.0.0.9", true)]
    [InlineData("fe80::1", true)]
    [InlineData("233.252.0.1", false)]
    public void IsOnLink_is_true_when_an_interface_is_in_the_subnet_of_the_host(string host, bool isOnLink) =>
        Assert.Equal(isOnLink, KernelAddressTable.IsOnLink(IpAddress.ParseOrThrow(host)));

    [Fact]
    public async Task Read_returns_existing_addresses_while_other_interfaces_are_added_and_removed()
    {
        await using var lan = await LabLan.CreateAsync();
        var interfaceChurn = lan.Node.RunShellAsync(
            "for i in $(seq 200); do ip link add pod0 type veth; ip link del pod0; done");
        var readCount = 0;
        var missCount = 0;
        var readerThread = new Thread(() =>
        {
            Assert.True(NetworkNamespace.TryEnter(lan.Node.Name, out _));
            for (; !interfaceChurn.IsCompleted; readCount++)
            {
                if (!KernelAddressTable.Read().Any(entry => entry.Address == IpAddress.ParseOrThrow("10.9.0.1")))
                    missCount++;
            }
        });
        readerThread.Start();
        await interfaceChurn;
        readerThread.Join();
        Assert.NotEqual(0, readCount);
        Assert.Equal(0, missCount);
    }
}
