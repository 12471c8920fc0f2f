using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Filters.Content;

/// <summary>Replaces texts in a response body. It holds back only the bytes that could start one of them.</summary>
/// <param name="owner">The NAMESPACE/NAME of the route that causes the work.</param>
internal sealed class SubstitutingBody(Exchange exchange, TextReplacer replacer, string owner)
    : TransformingBody(exchange)
{
    /// <summary>The limit on the product of the input and the number of texts for the work on the loop.</summary>
    private const int MaxInlineWork = 64 * 1024;

    /// <summary>The output after which the client must read, because replacements can multiply a body.</summary>
    private const int MaxUnflushedBytes = 64 * 1024;

    protected override async ValueTask TransformAsync(bool isFinal, CancellationToken cancellationToken)
    {
        var socket = Exchange.Downstream.Connection.Socket;
        var isInline = (long)PendingBytes * replacer.TextCount <= MaxInlineWork;
        var position = 0;
        var unflushedBytes = 0;
        while (position < PendingBytes)
        {
            if (unflushedBytes > MaxUnflushedBytes)
            {
                // The caller's flush reports that the client has left.
                if ((await Output.FlushAsync(cancellationToken)).IsCompleted || Exchange.IsAborted)
                    break;
                unflushedBytes = 0;
            }

            if (!isInline)
                await FairScheduler.Shared.WaitForTurn(owner, Exchange.Client.Key);
            else if (!socket.Loop.HasTimeLeft)
                await socket.NextStep();
            var (consumed, written) = replacer.Step(Pending[position..], isFinal, Output);
            if (consumed == 0)
                break;
            position += consumed;
            unflushedBytes += written;
            Exchange.Transfer.AddedBytes += written - consumed;
        }

        Consume(position);
    }
}
