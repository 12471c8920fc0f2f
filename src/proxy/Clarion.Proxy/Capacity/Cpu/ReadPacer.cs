using System.Net;
using System.Runtime.CompilerServices;

namespace Clarion.Proxy.Capacity.Cpu;

/// <summary>
/// Interrupts a loop that reads from one socket. If a peer sends faster than the proxy reads, every read completes
/// immediately, and the loop would never release its thread.
/// </summary>
internal sealed class ReadPacer
{
    /// <summary>The number of consecutive reads that complete immediately before the loop waits for a turn.</summary>
    internal const int ReadsPerTurn = 8;

    private int immediateReads;

    /// <summary>
    /// The NAMESPACE/NAME of the route and the client's key, or null to use those of the current client connection.
    /// </summary>
    public (string Owner, IPAddress Client)? User { get; init; }

    /// <summary>Whether every read waits for a turn, because its data is a step of a TLS handshake.</summary>
    public bool IsInTlsHandshake { get; set; }

    /// <summary>Restarts the count, so that the next reads are not delayed.</summary>
    public void Reset() => immediateReads = 0;

    /// <summary>Returns the result of a read, after a turn of the <see cref="FairScheduler"/> if one is due.</summary>
    public ValueTask<T> PaceAsync<T>(ValueTask<T> read)
    {
        immediateReads = read.IsCompleted ? immediateReads + 1 : 0;
        if (immediateReads < ReadsPerTurn && !IsInTlsHandshake)
            return read;
        Reset();
        return CompleteInTurnAsync(read);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<T> CompleteInTurnAsync<T>(ValueTask<T> read)
    {
        var result = await read;
        if (User is var (owner, client))
            await FairScheduler.Shared.WaitForTurn(owner, client);
        else
            await FairScheduler.Shared.WaitForTurn(ClientConnection.Current);
        return result;
    }
}
