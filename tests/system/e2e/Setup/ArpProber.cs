using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Clarion.Neighbors.Arp;
using Clarion.Primitives;
using Clarion.Testing.Clusters;
using Clarion.Testing.Lan;

namespace Clarion.Tests.E2E.Setup;

/// <summary>Sends ARP requests for an address continuously and records the replies.</summary>
public sealed partial class ArpProber(LabHost host, int interfaceIndex, MacAddress localMac)
{
    /// <summary>
    /// The base sender address, 100.64.0.0. Each request is sent from this address plus its sequence number, and the
    /// reply echoes that sender address. This lets the prober distinguish a late reply on a busy machine from a request
    /// that was never answered.
    /// </summary>
    private const uint FirstSenderAddress = 0x64_40_00_00;

    /// <summary>The pause between requests, in milliseconds.</summary>
    public int PauseMillis { get; set; } = 2;

    /// <summary>Creates a prober on a client host.</summary>
    public static async Task<ArpProber> CreateAsync(LabHost client, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(client);
        var link = await client.CreateCommand("ip", "link", "show", "eth0").RunOrThrowAsync(cancellation);
        var mac = Convert.FromHexString(
            (await client.GetMacAddressAsync(cancellation)).Replace(":", "", StringComparison.Ordinal));
        return new ArpProber(
            client,
            int.Parse(InterfaceIndexRegex().Match(link).Value, CultureInfo.InvariantCulture),
            MacAddress.FromBytes(mac));
    }

    /// <summary>Sends requests until cancellation.</summary>
    /// <returns>All replies, in order.</returns>
    public Task<IReadOnlyList<ArpProbeReply>> CollectRepliesAsync(IpAddress target, CancellationToken cancellation) =>
        NamespaceThread.RunAsync<IReadOnlyList<ArpProbeReply>>(host, () => SendRequests(target, cancellation));

    private List<ArpProbeReply> SendRequests(IpAddress target, CancellationToken cancellation)
    {
        // A real client has its own CPU. Raise the priority so that scheduling delays are not measured as an outage.
        _ = Nice(-20);
        using var socket = new Socket(AddressFamily.Packet, SocketType.Raw, 0) { ReceiveTimeout = PauseMillis };
        socket.Bind(new LinkEndPoint(interfaceIndex));
        var request = new byte[ArpFrame.Length];
        var buffer = new byte[128];
        var replies = new List<ArpProbeReply>();
        for (uint sequence = 0; !cancellation.IsCancellationRequested; sequence++)
        {
            ArpFrame.CreateRequest(localMac, new IpAddress(IpFamily.IPv4, FirstSenderAddress + sequence), target).Write(
                request);
            socket.Send(request);
            while (TryReceive(socket, buffer, out var length))
            {
                if (!ArpFrame.TryRead(buffer.AsSpan(0, length), out var reply, out _))
                    continue;
                var matchesRequest = reply.TargetIp.Value >= FirstSenderAddress
                    && reply.TargetIp.Value <= FirstSenderAddress + sequence;
                if (reply.SenderIp != target || reply.Destination != localMac || !matchesRequest)
                    continue;
                var requestIndex = (int)(reply.TargetIp.Value - FirstSenderAddress);
                replies.Add(new ArpProbeReply(requestIndex, reply.SenderMac));
            }
        }

        return replies;
    }

    private static bool TryReceive(Socket socket, byte[] buffer, out int length)
    {
        length = socket.Receive(buffer, 0, buffer.Length, SocketFlags.None, out var error);
        return error == SocketError.Success;
    }

    [LibraryImport("libc", EntryPoint = "nice")]
    private static partial int Nice(int increment);

    [GeneratedRegex("^[0-9]+")]
    private static partial Regex InterfaceIndexRegex();
}

/// <summary>A reply to an ARP request.</summary>
/// <param name="RequestIndex">The sequence number of the request.</param>
/// <param name="Mac">The MAC address of the host that replied.</param>
public readonly record struct ArpProbeReply(int RequestIndex, MacAddress Mac)
{
    /// <summary>Returns the highest number of consecutive unanswered requests between two answered ones.</summary>
    public static int GetMaxConsecutiveLosses(IReadOnlyList<ArpProbeReply> replies)
    {
        var repliedRequests = replies.Select(reply => reply.RequestIndex).Order().ToList();
        return repliedRequests.Zip(repliedRequests.Skip(1), (earlier, later) => later - earlier - 1).Max();
    }

    /// <summary>Returns the number of requests that got replies from more than one MAC address.</summary>
    public static int CountConflicts(IReadOnlyList<ArpProbeReply> replies) =>
        replies.GroupBy(reply => reply.RequestIndex).Count(group => group.DistinctBy(reply => reply.Mac).Count() > 1);
}
