using System.Globalization;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Clarion.Neighbors.Arp;
using Clarion.Primitives;
using Clarion.Testing.Clusters;

namespace Clarion.Testing.Lan;

/// <summary>A client that asks the LAN for an address again and again, and hears who says to have it.</summary>
public sealed partial class ArpAsker(LabHost host, int interfaceIndex, MacAddress own)
{
    /// <summary>
    /// 100.64.0.0. Each request adds its sequence number to this sender address, and the reply echoes it. A reply that
    /// is late because the machine is busy is therefore distinguishable from a request that was never answered.
    /// </summary>
    private const uint FirstSenderAddress = 0x64_40_00_00;

    /// <summary>Between two questions.</summary>
    public int PauseMillis { get; set; } = 2;

    /// <summary>An asker on the client of the lab.</summary>
    public static async Task<ArpAsker> OnAsync(LabHost client, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(client);
        var link = await client.Command("ip", "link", "show", "eth0").RunOrThrowAsync(cancellation);
        var mac = Convert.FromHexString(
            (await client.HardwareAddressAsync(cancellation)).Replace(":", "", StringComparison.Ordinal));
        return new ArpAsker(
            client,
            int.Parse(InterfaceIndex().Match(link).Value, CultureInfo.InvariantCulture),
            MacAddress.FromBytes(mac));
    }

    /// <returns>A timestamp of <see cref="TimeProvider.System"/>: when the first answer was heard.</returns>
    public async Task<long> FirstAnswerAsync(IpAddress target, CancellationToken cancellation)
    {
        using var heard = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var answers = await AnswersAsync(target, heard.Cancel, heard.Token);
        cancellation.ThrowIfCancellationRequested();
        return answers[0].Timestamp;
    }

    /// <summary>Asks until cancelled.</summary>
    /// <returns>All answers, in order.</returns>
    public Task<IReadOnlyList<ArpAnswer>> AnswersAsync(IpAddress target, CancellationToken cancellation) =>
        AnswersAsync(target, () => { }, cancellation);

    private Task<IReadOnlyList<ArpAnswer>> AnswersAsync(
        IpAddress target, Action onAnswer, CancellationToken cancellation) =>
        NamespaceThread.RunAsync<IReadOnlyList<ArpAnswer>>(host, () => Ask(target, onAnswer, cancellation));

    private List<ArpAnswer> Ask(IpAddress target, Action onAnswer, CancellationToken cancellation)
    {
        // A client has a processor of its own: its own waiting must not count as silence.
        _ = Nice(-20);
        using var socket = new Socket(AddressFamily.Packet, SocketType.Raw, 0) { ReceiveTimeout = PauseMillis };
        socket.Bind(new LinkEndPoint(interfaceIndex));
        var request = new byte[ArpFrame.Length];
        var buffer = new byte[128];
        var answers = new List<ArpAnswer>();
        for (uint sequence = 0; !cancellation.IsCancellationRequested; sequence++)
        {
            ArpFrame.WhoHas(own, new IpAddress(IpFamily.IPv4, FirstSenderAddress + sequence), target).Write(request);
            socket.Send(request);
            while (TryReceive(socket, buffer, out var length))
            {
                if (!ArpFrame.TryRead(buffer.AsSpan(0, length), out var reply, out _) || reply.SenderIp != target
                    || reply.Destination != own || reply.TargetIp.Value < FirstSenderAddress
                    || reply.TargetIp.Value > FirstSenderAddress + sequence)
                    continue;
                var requestNumber = (int)(reply.TargetIp.Value - FirstSenderAddress);
                answers.Add(new ArpAnswer(requestNumber, reply.SenderMac, TimeProvider.System.GetTimestamp()));
                onAnswer();
            }
        }

        return answers;
    }

    private static bool TryReceive(Socket socket, byte[] buffer, out int length)
    {
        length = socket.Receive(buffer, 0, buffer.Length, SocketFlags.None, out var error);
        return error == SocketError.Success;
    }

    [LibraryImport("libc", EntryPoint = "nice")]
    private static partial int Nice(int increment);

    [GeneratedRegex("^[0-9]+")]
    private static partial Regex InterfaceIndex();
}

/// <summary>Somebody says to have the address.</summary>
/// <param name="Request">The sequence number of the request that it replies to.</param>
/// <param name="Mac">Who.</param>
/// <param name="Timestamp">Of <see cref="TimeProvider.System"/>.</param>
public readonly record struct ArpAnswer(int Request, MacAddress Mac, long Timestamp)
{
    /// <summary>The longest time between two answers.</summary>
    public static TimeSpan LongestSilence(IReadOnlyList<ArpAnswer> answers) => answers.Zip(answers.Skip(1))
        .Max(pair => TimeProvider.System.GetElapsedTime(pair.First.Timestamp, pair.Second.Timestamp));

    /// <summary>Returns the longest run of consecutive requests without a reply, between two with a reply.</summary>
    public static int CountLongestLoss(IReadOnlyList<ArpAnswer> answers)
    {
        var answered = answers.Select(answer => answer.Request).Order().ToList();
        return answered.Zip(answered.Skip(1), (earlier, later) => later - earlier - 1).Max();
    }

    /// <summary>How many questions were answered by more than one station.</summary>
    public static int ConflictCount(IReadOnlyList<ArpAnswer> answers) =>
        answers.GroupBy(answer => answer.Request).Count(group => group.DistinctBy(answer => answer.Mac).Count() > 1);
}
