using System.Text;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Testing.Kubernetes;

namespace Clarion.Tests.Integration.Controller.Support;

/// <summary>
/// An HTTP handler that rewrites Service port 7777 as a JSON string in the API server's responses. This simulates a
/// future API server version that changes the type of a field.
/// </summary>
internal sealed class CorruptPortHandler : DelegatingHandler
{
    private readonly ClientConfiguration configuration;

    private CorruptPortHandler(ClientConfiguration configuration)
    {
        this.configuration = configuration;
        InnerHandler = SocketTransport.Create(configuration, new ServerCertificateValidator(configuration), () => { });
    }

    /// <summary>Creates a client that uses and owns this handler.</summary>
    public static KubernetesClient CreateClient(TestServer server)
    {
        var handler = new CorruptPortHandler(server.CreateConfiguration());
        return new KubernetesClient(
            new ApiTransport(handler.configuration, handler, TimeProvider.System), TimeProvider.System, new Jitter(1));
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        if (request.RequestUri!.AbsolutePath.EndsWith("/services", StringComparison.Ordinal))
            response.Content = new StreamContent(
                new RewritingStream(await response.Content.ReadAsStreamAsync(cancellationToken)));
        return response;
    }

    private sealed class RewritingStream(Stream inner) : Stream
    {
        private static readonly byte[] Pattern = Encoding.UTF8.GetBytes("\"port\":7777");
        private static readonly byte[] Replacement = Encoding.UTF8.GetBytes("\"port\":\"77\"");

        private readonly byte[] data = new byte[16 * 1024];
        private Memory<byte> pending;

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => false;

        public override long Length => throw new NotSupportedException();

        public override long Position { get; set; }

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (pending.IsEmpty)
                await FillAsync(cancellationToken);
            var count = Math.Min(buffer.Length, pending.Length);
            pending[..count].CopyTo(buffer);
            pending = pending[count..];
            return count;
        }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override void Flush() => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            if (disposing)
                inner.Dispose();
            base.Dispose(disposing);
        }

        /// <summary>
        /// Fills the buffer. If the data ends in the middle of the pattern, keeps reading one byte at a time.
        /// </summary>
        private async Task FillAsync(CancellationToken cancellationToken)
        {
            var count = await inner.ReadAsync(data.AsMemory(0, data.Length / 2), cancellationToken);
            while (EndsWithPartialPattern(data.AsSpan(0, count))
                && await inner.ReadAsync(data.AsMemory(count, 1), cancellationToken) > 0)
                count++;
            pending = data.AsMemory(0, count);
            for (var index = pending.Span.IndexOf(Pattern); index >= 0; index = pending.Span.IndexOf(Pattern))
                Replacement.CopyTo(pending.Span[index..]);
        }

        private static bool EndsWithPartialPattern(ReadOnlySpan<byte> bytes)
        {
            for (var length = 1; length < Pattern.Length; length++)
            {
                if (bytes.EndsWith(Pattern.AsSpan(0, length)))
                    return true;
            }

            return false;
        }
    }
}
