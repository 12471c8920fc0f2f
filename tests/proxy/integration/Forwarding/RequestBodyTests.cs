using System.Buffers;
using System.IO.Pipelines;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Forwarding;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Tests.Integration.Proxy.Forwarding;

/// <summary>Tests the failures of an upload that a real client causes only in a race, or that Kestrel hides.</summary>
public sealed class RequestBodyTests
{
    [Theory]
    [InlineData(4)]
    [InlineData(6)]
    public async Task Body_that_contradicts_its_length_is_malformed(int declaredLength)
    {
        using var body = CreateBody(new FiveByteReader(isReset: false), declaredLength);

        await AssertCopyFailsAsync(body, Stream.Null);

        Assert.Equal(400, body.Fault?.Status);
    }

    [Fact]
    public async Task Reset_between_two_reads_is_not_attributed_to_the_endpoint()
    {
        using var body = CreateBody(new FiveByteReader(isReset: true), null);

        await AssertCopyFailsAsync(body, Stream.Null);

        Assert.True(body.IsAbandoned);
    }

    [Fact]
    public async Task Failed_write_is_not_attributed_to_the_client()
    {
        using var body = CreateBody(new FiveByteReader(isReset: false), null);
        var endpoint = new Pipe();
        await endpoint.Reader.CompleteAsync(new IOException("The endpoint reset the connection."));

        var copy = AssertCopyFailsAsync(body, endpoint.Writer.AsStream());
        await body.StopAsync();
        await copy;

        Assert.False(body.IsAbandoned);
        Assert.Null(body.Fault);
    }

    [Fact]
    public async Task Cancellation_during_a_reset_fails_only_the_read()
    {
        var body = CreateExchange(new FiveByteReader(isReset: true) { HasData = false }, null).Body;
        using var timeout = new CancellationTokenSource();
        var read = body.ReadAsync(timeout.Token).AsTask();

        await timeout.CancelAsync();

        await Assert.ThrowsAsync<IOException>(() => read);
    }

    private static Task<HttpRequestException> AssertCopyFailsAsync(RequestBody body, Stream endpoint) =>
        Assert.ThrowsAsync<HttpRequestException>(
            () => body.CopyToAsync(endpoint, TestContext.Current.CancellationToken));

    private static RequestBody CreateBody(FiveByteReader reader, long? declaredLength) =>
        new RequestBody(CreateExchange(reader, declaredLength), replay: null);

    private static Exchange CreateExchange(FiveByteReader reader, long? declaredLength)
    {
        var context = new DefaultHttpContext();
        context.Features.Set<IRequestBodyPipeFeature>(reader);
        return new Exchange(new RequestChannel(context.Features), TimeProvider.System)
        {
            Framing = new RequestFraming(HasBody: true, declaredLength),
        };
    }

    /// <param name="isReset">Whether all calls after a read fail, as in Kestrel after an HTTP/2 reset.</param>
    private sealed class FiveByteReader(bool isReset) : PipeReader, IRequestBodyPipeFeature
    {
        private readonly TaskCompletionSource<ReadResult> pendingRead = new();

        public PipeReader Reader => this;

        public bool HasData { get; init; } = true;

        public override bool TryRead(out ReadResult result)
        {
            result = new ReadResult(new ReadOnlySequence<byte>(new byte[5]), isCanceled: false, isCompleted: true);
            return HasData;
        }

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
            new(pendingRead.Task);

        public override void AdvanceTo(SequencePosition consumed) => ThrowIfReset();

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => ThrowIfReset();

        public override void CancelPendingRead() => ThrowIfReset();

        public override void Complete(Exception? exception = null) => ThrowIfReset();

        private void ThrowIfReset()
        {
            if (!isReset)
                return;
            var reset = new IOException("The client reset the request stream.");
            pendingRead.TrySetException(reset);
            throw reset;
        }
    }
}
