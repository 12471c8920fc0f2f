using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Clarion.Testing.Clusters;

namespace Clarion.Testing.Lan;

/// <summary>Opens a new connection every 10 ms and sends one HTTP request over each, until it is stopped.</summary>
public sealed class ConnectionGenerator : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    /// <summary>The request timeout. It is generous because the web server may run on a busy machine.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource stopSource = new();
    private readonly Task<Task<(long Start, ConnectionOutcome Outcome)[]>> generatorTask;

    private ConnectionGenerator(LabHost client, IPAddress server) =>
        generatorTask = NamespaceThread.RunAsync(client, () =>
    {
        var requests = new List<Task<(long, ConnectionOutcome)>>();
        do
            requests.Add(SendRequestAsync(ClientSockets.Create(server.AddressFamily), server));
        while (!stopSource.Token.WaitHandle.WaitOne(Interval));
        return Task.WhenAll(requests);
    });

    public static ConnectionGenerator Start(LabHost client, string address) => new(client, IPAddress.Parse(address));

    /// <summary>Stops opening connections and returns the results of all of them.</summary>
    public async Task<ConnectionResults> StopAsync()
    {
        await stopSource.CancelAsync();
        var results = await await generatorTask;
        long[] servedStartTimes =
            [.. results.Where(result => result.Outcome == ConnectionOutcome.Served).Select(result => result.Start)];
        long[] times = [results[0].Start, .. servedStartTimes, results[^1].Start];
        long[] failedStartTimes =
            [.. results.Where(result => result.Outcome != ConnectionOutcome.Served).Select(result => result.Start)];
        var outage = failedStartTimes.Length == 0
            ? TimeSpan.Zero
            : TimeProvider.System.GetElapsedTime(failedStartTimes[0], failedStartTimes[^1]);
        return new ConnectionResults(
            results.Length, results.Count(result => result.Outcome == ConnectionOutcome.Refused),
            results.Count(result => result.Outcome == ConnectionOutcome.Broken),
            times.Zip(times.Skip(1), TimeProvider.System.GetElapsedTime).Max(), outage);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        stopSource.Dispose();
    }

    private static async Task<(long Start, ConnectionOutcome Outcome)> SendRequestAsync(Socket socket, IPAddress server)
    {
        var startedAt = TimeProvider.System.GetTimestamp();
        var outcome = ConnectionOutcome.Refused;
        using var timeout = new CancellationTokenSource(RequestTimeout, TimeProvider.System);
        try
        {
            using (socket)
            {
                await socket.ConnectAsync(server, 80, timeout.Token);
                if (HasRetransmitted(socket))
                    return (startedAt, outcome);
                outcome = ConnectionOutcome.Broken;
                await socket.SendAsync("GET / HTTP/1.1\r\nHost: page\r\n\r\n"u8.ToArray(), timeout.Token);
                var response = new byte[512];
                var length = await socket.ReceiveAsync(response, timeout.Token);
                if (response.AsSpan(0, length).StartsWith("HTTP/1.1 200"u8))
                    outcome = ConnectionOutcome.Served;
            }
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            // The outcome already reflects how far the connection got.
        }

        return (startedAt, outcome);
    }

    /// <summary>
    /// Returns whether the kernel retransmitted the SYN, which it does after one second. A retransmission means that a
    /// packet was lost, because the remote kernel replies immediately even when its processes are busy.
    /// </summary>
    private static bool HasRetransmitted(Socket socket)
    {
        const int TcpInfo = 11;
        const int TotalRetransmitsOffset = 100;
        Span<byte> tcpInfo = stackalloc byte[TotalRetransmitsOffset + sizeof(uint)];
        socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, TcpInfo, tcpInfo);
        return BinaryPrimitives.ReadUInt32LittleEndian(tcpInfo[TotalRetransmitsOffset..]) > 0;
    }

    private enum ConnectionOutcome
    {
        Refused,
        Broken,
        Served,
    }
}

/// <summary>The results of a series of new connections.</summary>
/// <param name="Count">The total number of connections.</param>
/// <param name="Refused">The number of connections that could not be opened or whose first SYN got no reply.</param>
/// <param name="Broken">The number of connections that were opened but got no successful response.</param>
/// <param name="LongestGap">
/// The longest time between the starts of two consecutive successful connections. The start and the end of the series
/// also count as boundaries.
/// </param>
/// <param name="Outage">The time from the start of the first failed connection to the start of the last.</param>
public readonly record struct ConnectionResults(
    int Count, int Refused, int Broken, TimeSpan LongestGap, TimeSpan Outage)
{
    /// <summary>The number of connections that got no successful response.</summary>
    public int Failed => Refused + Broken;
}
