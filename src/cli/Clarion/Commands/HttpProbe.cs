using System.IO.Compression;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Clarion.Tls;

namespace Clarion.Commands;

/// <summary>The result of an <see cref="HttpProbe"/>. The content is untrusted.</summary>
/// <param name="Status">The status code, or 0 if the request has failed or timed out.</param>
internal sealed record HttpProbeResult(int Status)
{
    /// <summary>The response headers, with lowercase names.</summary>
    public IReadOnlyList<(string Name, string Value)> Headers { get; init; } = [];

    /// <summary>The cause of a failure other than a timeout, without a final period, or null.</summary>
    public string? Error { get; init; }

    public bool IsTimeout { get; init; }

    public string[] GetHeaders(string name) =>
        [.. Headers.Where(header => header.Name == name).Select(header => header.Value)];
}

/// <summary>
/// Sends one request to a chosen server, regardless of what the host in its URL resolves to. The probe uses no proxy,
/// keeps no cookies and follows no redirect. It accepts an invalid certificate to show the faults behind it, so the
/// request must not contain credentials.
/// </summary>
internal sealed class HttpProbe(TimeSpan timeout, TimeProvider time)
{
    /// <summary>The number of bytes at the start of a page that must arrive.</summary>
    private const int MaxPageLength = 64 * 1024;

    /// <summary>
    /// Returns a connected socket, which the probe then owns. It is called again if the server closes the connection
    /// without a response.
    /// </summary>
    public required Func<CancellationToken, ValueTask<Socket>> Connect { get; init; }

    /// <summary>Receives the server's certificate and chain, which are valid only during the call.</summary>
    public required Action<X509Certificate, X509Chain, SslPolicyErrors> OnCertificate { get; init; }

    /// <summary>Whether the start of the body must arrive too, unless the response is a redirect.</summary>
    public bool ReadsPage { get; init; }

    public async Task<HttpProbeResult> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var deadline = new TimeoutSource(timeout, time, cancellationToken);
        using var handler = CreateHandler();
        using var invoker = new HttpMessageInvoker(handler, disposeHandler: false);
        try
        {
            using var response = await invoker.SendAsync(request, deadline.Token);
            var status = (int)response.StatusCode;
            if (ReadsPage && status / 100 != 3)
                await ReadPageAsync(response.Content, deadline.Token);
            var headers = from header in response.Headers.NonValidated
                          from value in header.Value
                          select (header.Key.ToLowerInvariant(), value);
            return new HttpProbeResult(status) { Headers = [.. headers] };
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException)
        {
            return new HttpProbeResult(0) { Error = exception.GetBaseException().Message.TrimEnd('.') };
        }
        catch (InvalidDataException exception)
        {
            var error = $"The page does not match its Content-Encoding ({exception.Message.TrimEnd('.')})";
            return new HttpProbeResult(0) { Error = error };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new HttpProbeResult(0) { IsTimeout = true };
        }
    }

    private static async Task ReadPageAsync(HttpContent content, CancellationToken cancellationToken)
    {
        // A body without a length that is not a page can be a stream of events, which is silent for a long time.
        if (content.Headers is { ContentLength: null, ContentType: null or { MediaType: not "text/html" } })
            return;
        var encoded = await content.ReadAsStreamAsync(cancellationToken);
        var isCompressed = content.Headers.ContentEncoding.LastOrDefault() == "gzip";
        await using var body = isCompressed ? new GZipStream(encoded, CompressionMode.Decompress) : encoded;
        await body.ReadAtLeastAsync(new byte[MaxPageLength], MaxPageLength, false, cancellationToken);
    }

    private SocketsHttpHandler CreateHandler() => new()
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        // The proxy records a request when it ends, so the rest of a stream must not be awaited.
        MaxResponseDrainSize = 0,
        ConnectCallback = async (_, token) => new NetworkStream(await Connect(token), ownsSocket: true),
        SslOptions = new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = ChainPolicies.Create(null),
            AllowTlsResume = false,
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            {
                if (certificate is null || chain is not { ChainElements.Count: > 0 })
                    return false;
                OnCertificate(certificate, chain, errors);
                return true;
            },
        },
    };
}
