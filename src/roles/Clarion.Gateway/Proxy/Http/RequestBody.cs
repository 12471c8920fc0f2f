using System.Net;
using Microsoft.AspNetCore.Http;

namespace Clarion.Gateway.Proxy.Http;

/// <summary>A request's body on its way to a backend.</summary>
/// <param name="replay">Keeps what passes, and gives first what has passed already; null: nothing is kept.</param>
/// <param name="lengthMax">In bytes.</param>
internal sealed class RequestBody(HttpRequest request, ReplayBuffer? replay, long lengthMax) : HttpContent
{
    private readonly CancellationTokenSource end = new();
    private readonly TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int begun;

    /// <summary>Whether the request can be sent again: none of it has been read, or it has been kept.</summary>
    public bool IsRepeatable => Fault is null && (Volatile.Read(ref begun) == 0 || replay is { IsLost: false });

    /// <summary>What is wrong with what the client has sent; null: nothing.</summary>
    public Outcome? Fault { get; private set; }

    /// <summary>
    /// A backend may answer whole before it has got all. Once this is done nobody reads the client's request any more,
    /// whose memory is another's soon.
    /// </summary>
    public async Task StopAsync()
    {
        await end.CancelAsync();
        if (Interlocked.Exchange(ref begun, 1) != 0)
            await ended.Task;
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(
        Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref begun, 1) != 0)
            throw new OperationCanceledException("the request has been answered");
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, end.Token);
        try
        {
            await CopyAsync(stream, either.Token);
        }
        catch (BadHttpRequestException problem)
        {
            Fault = problem.StatusCode == StatusCodes.Status413PayloadTooLarge ? Outcome.TooLarge : Outcome.Malformed;
            replay?.IsLost = true;
            throw;
        }
        finally
        {
            ended.SetResult();
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = request.ContentLength ?? 0;
        return request.ContentLength is not null;
    }

    /// <summary>What the client sends in pieces the backend is to get in pieces, the headers before all.</summary>
    private async Task CopyAsync(Stream stream, CancellationToken cancellationToken)
    {
        if (replay is { Bytes.Length: > 0 })
            await stream.WriteAsync(replay.Bytes, cancellationToken);
        if (replay?.IsWhole == true)
            return;
        if (!request.BodyReader.TryRead(out var read))
        {
            await stream.FlushAsync(cancellationToken);
            read = await request.BodyReader.ReadMoreAsync(cancellationToken);
        }

        for (long length = replay?.Bytes.Length ?? 0; ;)
        {
            try
            {
                length += read.Buffer.Length;
                if (length > lengthMax)
                    throw new BadHttpRequestException("the body is too long", StatusCodes.Status413PayloadTooLarge);
                replay?.Add(read.Buffer, read.IsCompleted);
                foreach (var piece in read.Buffer)
                    await stream.WriteAsync(piece, cancellationToken);
            }
            finally
            {
                request.BodyReader.AdvanceTo(read.Buffer.End);
            }

            await stream.FlushAsync(cancellationToken);
            if (read.IsCompleted)
                return;
            read = await request.BodyReader.ReadMoreAsync(cancellationToken);
        }
    }
}
