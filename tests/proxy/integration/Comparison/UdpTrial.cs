using System.Net;
using System.Net.Sockets;
using Clarion.Tests.Integration.Proxy.Comparison.Peers;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>Plays the client and the endpoints of a <see cref="UdpCombination"/>.</summary>
/// <remarks>The delivery is complete if one endpoint receives all queries, and the client all replies.</remarks>
internal sealed class UdpTrial(UdpCombination combination) : Trial
{
    private readonly UdpClient[] endpoints =
        [.. Enumerable.Range(0, EndpointCount).Select(_ => new UdpClient(new IPEndPoint(IPAddress.Loopback, 0)))];

    public override Combination Combination => combination;

    public override IReadOnlyList<int> EndpointPorts =>
        [.. endpoints.Select(endpoint => ((IPEndPoint)endpoint.Client.LocalEndPoint!).Port)];

    public override async Task<Outcome> RunAsync(Entrance entrance)
    {
        using var deadline = new CancellationTokenSource(HangTimeout);
        using var client = new UdpClient(AddressFamily.InterNetwork);
        client.Connect(IPAddress.Loopback, entrance.Port);
        try
        {
            var response = await ExchangeAsync(client, deadline.Token);
            var hasDuplicates = client.Available > 0 || endpoints.Any(endpoint => endpoint.Available > 0);
            return new Outcome(response, 0, hasDuplicates ? 2 : 1);
        }
        catch (OperationCanceledException)
        {
            return new Outcome(Delivery.Hangs, 0, 0);
        }
        finally
        {
            await deadline.CancelAsync();
        }
    }

    public override void Dispose() => Array.ForEach(endpoints, endpoint => endpoint.Dispose());

    private async Task<Delivery> ExchangeAsync(UdpClient client, CancellationToken deadline)
    {
        var datagram = new Body(Framing.Length, combination.Length).Content;
        var receives = endpoints.Select(endpoint => endpoint.ReceiveAsync(deadline).AsTask()).ToList();
        var selected = -1;
        // Two queries at a time are how a resolver asks for A and AAAA records.
        foreach (var queries in Enumerable.Range(0, combination.Queries).Chunk(2))
        {
            foreach (var _ in queries)
            {
                await PauseIfAsync(Side.Client, deadline);
                await client.SendAsync(datagram, deadline);
            }

            foreach (var number in queries)
            {
                if (number == 0)
                    selected = receives.IndexOf(await Task.WhenAny(receives));
                else
                    receives[selected] = endpoints[selected].ReceiveAsync(deadline).AsTask();
                var query = await receives[selected];
                if (!datagram.Span.SequenceEqual(query.Buffer))
                    return Delivery.Corrupted;
                for (var i = 0; i < combination.Replies; i++)
                {
                    await PauseIfAsync(Side.Backend, deadline);
                    await endpoints[selected].SendAsync(datagram, query.RemoteEndPoint, deadline);
                    var reply = await client.ReceiveAsync(deadline);
                    if (!datagram.Span.SequenceEqual(reply.Buffer))
                        return Delivery.Corrupted;
                }
            }
        }

        return Delivery.Complete;
    }

    private Task PauseIfAsync(Side side, CancellationToken deadline) =>
        combination.Pausing == side ? PauseAsync(deadline) : Task.CompletedTask;
}
