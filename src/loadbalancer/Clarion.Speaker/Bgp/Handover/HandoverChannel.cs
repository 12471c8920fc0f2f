using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Clarion.Hosting;
using Clarion.Linux.Streams;

namespace Clarion.Speaker.Bgp.Handover;

/// <summary>Identifies the speakers of one node that may exchange BGP sessions.</summary>
/// <param name="Namespace">The speakers' Kubernetes namespace.</param>
/// <param name="ReadKeys">Returns the gossip keys, with the primary key first. Any thread may call it.</param>
internal sealed record HandoverScope(string Namespace, NodeName Node, Func<ImmutableArray<byte[]>> ReadKeys)
{
    /// <summary>The abstract Unix socket on which a new speaker waits for its predecessor's sessions.</summary>
    public UnixDomainSocketEndPoint SuccessorEndPoint => UnixSocket.CreateAddress($"clarion-handover-{Namespace}");
}

/// <summary>The Unix socket connection over which a stopping speaker hands its BGP sessions to its successor.</summary>
/// <remarks>
/// <list type="number">
/// <item>The predecessor connects from a socket with a random name.</item>
/// <item>The successor sends the format version, a nonce and its proof, and the predecessor sends its proof.</item>
/// <item>The predecessor sends the sockets (<c>SCM_RIGHTS</c>) and the state of the sessions.</item>
/// <item>The successor starts the sessions, and sends an acknowledgment.</item>
/// </list>
/// Every process in the node's network namespace can use abstract sockets, so each side proves that it has the gossip
/// key. A proof covers the node and the predecessor's socket name, which the kernel keeps unique, so a process in the
/// middle cannot relay it. The methods throw <see cref="InvalidDataException"/> if the other side is not acceptable.
/// </remarks>
internal sealed class HandoverChannel(Socket socket, HandoverScope scope) : IDisposable
{
    /// <summary>The time for a whole handover, which must end well within the pod's grace period of 10 s.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    /// <summary>The limit for the encoded sessions, which is enough for more than three million routes.</summary>
    private const int MaxStateBytes = 64 << 20;

    private const int NonceLength = 16;
    private const string Predecessor = "predecessor";
    private const string Successor = "successor";

    private readonly NetworkStream stream = new(socket, ownsSocket: true);

    /// <summary>Returns whether an exception is an expected failure of a handover.</summary>
    public static bool IsFailure(Exception exception) =>
        exception is InvalidDataException or IOException or SocketException or OperationCanceledException;

    /// <summary>Describes an exception for which <see cref="IsFailure"/> is true, as a lowercase clause.</summary>
    public static string Describe(Exception failure) => failure switch
    {
        OperationCanceledException => $"the other speaker did not respond within {Timeout.TotalSeconds} s",
        EndOfStreamException => "the other process closed the connection",
        _ => failure.Message,
    };

    /// <summary>Connects to the successor, or returns null if none is waiting.</summary>
    public static async Task<HandoverChannel?> ConnectAsync(HandoverScope scope, CancellationToken cancellationToken)
    {
        var socket = UnixSocket.Bind(UnixSocket.CreateAddress(RandomNumberGenerator.GetHexString(2 * NonceLength)));
        HandoverChannel? channel = null;
        try
        {
            await socket.ConnectAsync(scope.SuccessorEndPoint, cancellationToken);
            channel = new HandoverChannel(socket, scope);
            return channel;
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.ConnectionRefused)
        {
            return null;
        }
        finally
        {
            if (channel is null)
                socket.Dispose();
        }
    }

    /// <summary>Runs the predecessor's side of the authentication.</summary>
    public async Task AuthenticateSuccessorAsync(CancellationToken cancellationToken)
    {
        var version = (await ReadAsync(1, cancellationToken))[0];
        if (version != HandoverWriter.Version)
        {
            throw new InvalidDataException(
                $"the next speaker uses format {version}, and this speaker uses format {HandoverWriter.Version}");
        }

        var challenge = CreateChallenge(socket.LocalEndPoint, await ReadAsync(NonceLength, cancellationToken));
        await VerifyProofAsync(Successor, challenge, cancellationToken);
        await stream.WriteAsync(CreateProof(Predecessor, challenge), cancellationToken);
    }

    /// <summary>Runs the successor's side of the authentication.</summary>
    public async Task AuthenticatePredecessorAsync(CancellationToken cancellationToken)
    {
        var nonce = RandomNumberGenerator.GetBytes(NonceLength);
        var challenge = CreateChallenge(socket.RemoteEndPoint, nonce);
        byte[] greeting = [HandoverWriter.Version, .. nonce, .. CreateProof(Successor, challenge)];
        await stream.WriteAsync(greeting, cancellationToken);
        await VerifyProofAsync(Predecessor, challenge, cancellationToken);
    }

    /// <summary>Sends the sockets and the sessions.</summary>
    public async Task SendAsync(
        IReadOnlyList<SafeHandle> sockets, IReadOnlyCollection<SessionState> sessions,
        CancellationToken cancellationToken)
    {
        var state = HandoverWriter.Write(sessions);
        var length = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(length, state.Length);
        DescriptorPassing.Send(socket, sockets);
        await stream.WriteAsync(length, cancellationToken);
        await stream.WriteAsync(state, cancellationToken);
    }

    /// <summary>Waits until the successor runs the sessions.</summary>
    public Task WaitForAcknowledgmentAsync(CancellationToken cancellationToken) => ReadAsync(1, cancellationToken);

    /// <summary>Receives the sockets, which the caller must dispose.</summary>
    public async Task<List<SafeSocketHandle>> ReceiveSocketsAsync(CancellationToken cancellationToken)
    {
        // A read of zero bytes waits for data without consuming it.
        await socket.ReceiveAsync(Memory<byte>.Empty, cancellationToken);
        return DescriptorPassing.Receive(socket);
    }

    /// <summary>Receives the sessions, which follow the sockets.</summary>
    public async Task<List<SessionState>> ReceiveSessionsAsync(CancellationToken cancellationToken)
    {
        var length = BinaryPrimitives.ReadUInt32BigEndian(await ReadAsync(sizeof(int), cancellationToken));
        if (length > MaxStateBytes)
            throw new InvalidDataException($"the sessions have {length} bytes, and the limit is {MaxStateBytes}");
        return HandoverReader.Read(await ReadAsync((int)length, cancellationToken))
            ?? throw new InvalidDataException("the state of the sessions is malformed");
    }

    public async Task AcknowledgeAsync(CancellationToken cancellationToken) =>
        await stream.WriteAsync(new byte[1], cancellationToken);

    public void Dispose() => stream.Dispose();

    private string CreateChallenge(EndPoint? predecessor, byte[] nonce) =>
        $"{scope.Node} {Convert.ToHexString(nonce)} {predecessor}";

    private byte[] CreateProof(string role, string challenge) => scope.ReadKeys() is [var key, ..]
        ? Sign(key, role, challenge)
        : throw new InvalidDataException("this speaker has no gossip key");

    private async Task VerifyProofAsync(string role, string challenge, CancellationToken cancellationToken)
    {
        var proof = await ReadAsync(HMACSHA256.HashSizeInBytes, cancellationToken);
        if (!scope.ReadKeys().Any(key => CryptographicOperations.FixedTimeEquals(proof, Sign(key, role, challenge))))
            throw new InvalidDataException("the other process does not have this speaker's gossip key");
    }

    private static byte[] Sign(byte[] key, string role, string challenge) =>
        HMACSHA256.HashData(key, Encoding.UTF8.GetBytes($"clarion BGP handover {role} {challenge}"));

    private async Task<byte[]> ReadAsync(int length, CancellationToken cancellationToken)
    {
        var bytes = new byte[length];
        await stream.ReadExactlyAsync(bytes, cancellationToken);
        return bytes;
    }
}
