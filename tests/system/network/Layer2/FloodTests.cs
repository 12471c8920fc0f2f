using Clarion.Primitives;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>Tests the speaker under a flood of ARP requests or Neighbor Solicitations.</summary>
public sealed class FloodTests
{
    /// <summary>
    /// The number of requests in a flood. They are sent as fast as the kernel allows, far above 50,000 per second.
    /// </summary>
    private const int FloodSize = 500_000;

    [Fact]
    public async Task Flood_for_other_addresses_uses_little_CPU_and_does_not_block_replies()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");
        var start = Instant.Now(TimeProvider.System);
        var initialCpuTime = speaker.Host.GetCpuTime();

        var flood = lan.Client.RunAsync(
            $"{NamespacedProcess.HostExecutable} flood eth0 10.9.0.99 {FloodSize} {int.MaxValue}");
        var exitCodes = new List<int>();
        do
            exitCodes.Add((await lan.Client.RunAsync($"{Arping.Once} -I eth0 10.9.0.200")).Code);
        while (!flood.IsCompleted);

        var cpuShare = (speaker.Host.GetCpuTime() - initialCpuTime) / (Instant.Now(TimeProvider.System) - start);
        Assert.Equal(0, (await flood).Code);
        Assert.All(exitCodes, code => Assert.Equal(0, code));
        // The socket filter drops these requests in the kernel.
        Assert.DoesNotContain("NotOwned", await speaker.QueryAsync("unanswered"), StringComparison.Ordinal);
        Assert.InRange(cpuShare, 0, 0.2);
    }

    [Theory]
    [InlineData("10.9.0.200", "arping -f -w 10 -I eth0 10.9.0.200")]
    [InlineData("2001:db8::200", "ndisc6 -1 -r 10 2001:db8::200 eth0")]
    public async Task Client_receives_replies_while_another_host_floods_the_same_address(
        string address, string queryCommand)
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, address);

        // The kernel drops requests while the speaker is not scheduled, so one flood may not deliver enough of them.
        await Wait.UntilAsync(
            async () =>
            {
                var flood = lan.Client.RunAsync(
                    $"{NamespacedProcess.HostExecutable} flood eth0 {address} 100000 50000");
                do
                    Assert.Equal(0, (await lan.Client.RunAsync(queryCommand)).Code);
                while (!flood.IsCompleted);

                Assert.Equal(0, (await flood).Code);
                var receivedRequests = long.Parse((await speaker.QueryAsync("counters")).Split(' ')[2], null);
                return receivedRequests >= 10_000;
            },
            () => speaker.QueryAsync("counters"));
    }

    [Fact]
    public async Task Cost_of_a_new_address_does_not_grow_with_the_number_of_addresses()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);

        var fewAddresses = await MeasureAsync(320);
        var manyAddresses = await MeasureAsync(5130);

        Assert.InRange(manyAddresses, 1, 3 * fewAddresses);
        // This address was added in a block that the socket filter did not cover yet.
        await Wait.UntilAsync(
            async () => (await lan.Client.RunAsync($"{Arping.Once} -I eth0 10.10.20.9")).Code == 0,
            () => speaker.QueryAsync("unanswered"));
        Assert.NotEqual(0, long.Parse((await ReadCounterAsync()).Split(' ')[2], null));

        async Task<long> MeasureAsync(int count)
        {
            await speaker.Host.WriteLineAsync($"cost {count}");
            return long.Parse((await speaker.Host.WaitForLineAsync("cost")).Split(' ')[1], null);
        }

        async Task<string> ReadCounterAsync()
        {
            await speaker.Host.WriteLineAsync("counters");
            return await speaker.Host.WaitForLineAsync("counter 10.10.20.9 ");
        }
    }

    [Fact]
    public async Task Speaker_replies_for_each_of_many_noncontiguous_addresses()
    {
        await using var lan = await LabLan.CreateAsync();
        // Use every third address, so that the ranges in the socket filter also cover addresses that are not announced.
        string[] addresses = [.. Enumerable.Range(0, 80).Select(i => $"10.9.0.{10 + (3 * i)}")];
        await using var speaker = await Speaker.StartAsync(lan.Node, addresses);

        var exitCodes = await Task.WhenAll(addresses.Chunk(20).Select(async batch =>
        {
            var exitCodeSum = 0;
            foreach (var address in batch)
                exitCodeSum += (await lan.Client.RunAsync($"{Arping.Once} -I eth0 {address}")).Code;
            return exitCodeSum;
        }));

        Assert.All(exitCodes, exitCodeSum => Assert.Equal(0, exitCodeSum));
        Assert.Equal(1, (await lan.Client.RunAsync("arping -c 1 -w 1 -I eth0 10.9.0.11")).Code);
    }
}
