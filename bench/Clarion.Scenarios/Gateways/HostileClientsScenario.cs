using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Scenarios.Measuring;

namespace Clarion.Scenarios.Gateways;

/// <summary>What clients cost that keep a connection and do not go on, and what other clients notice of them.</summary>
internal static class HostileClientsScenario
{
    private const string Host = " HTTP/1.1\r\nHost: a\r\n";

    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(2);

    /// <summary>A proxy takes a third as many as it may open files, which are 20,000 on small machines.</summary>
    private static readonly (string What, int Count, string Said)[] Attacks =
    [
        ("idle connections", 6_000, $"GET /small{Host}\r\n"),
        ("unfinished heads", 6_000, $"GET /small{Host}X-Slow: "),
        ("unfinished bodies", 3_000, $"POST /call{Host}Content-Length: 1000\r\n\r\nx"),
        ("clients that do not read", 200, string.Concat(Enumerable.Repeat($"GET /large{Host}\r\n", 20))),
    ];

    public static async Task<IEnumerable<Figure>> MeasureAsync(CancellationToken cancellation)
    {
        using var proxies = await BenchedProxies.CreateAsync(cancellation);
        await using var backend = await proxies.StartBackendAsync(cancellation);
        var others = $"wrk -t1 -c64 -d3 --latency http://127.0.0.1:{proxies.Http1}/small";
        var figures = new List<Figure>();
        foreach (var (what, count, said) in Attacks)
        {
            await using var proxy = await proxies.StartClarionAsync(cancellation);
            var alone = await ClientReport.OfAsync(others, cancellation);
            var (before, clients) = (PrivateMemory.GetBytes(proxy.Id), new List<Socket>());
            for (var i = 0; i < count; i++)
            {
                clients.Add(new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
                await clients[^1].ConnectAsync(IPAddress.Loopback, proxies.Http1, cancellation);
                await clients[^1].SendAsync(Encoding.ASCII.GetBytes(said), cancellation);
            }

            await Task.Delay(Settling, TimeProvider.System, cancellation);
            var each = (PrivateMemory.GetBytes(proxy.Id) - before) / count / 1_024;
            var beside = await ClientReport.OfAsync(others, cancellation);
            clients.ForEach(client => client.Dispose());
            figures.Add(new(
                $"{count:n0} {what}: private memory of each; p99 of other clients without them; with them",
                $"{each} KB; {alone.Percentile99}; {beside.Percentile99}", "<= 2 ×"));
        }

        return figures;
    }
}
