using System.IO.Compression;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Clarion.Api.Views;
using Clarion.Distribution;

namespace Clarion.Commands.Check.Sites;

/// <summary>A GET request that is sent to an IP, regardless of what the host in its URL resolves to.</summary>
/// <param name="Cookies">The value of the Cookie header, or an empty string.</param>
internal sealed record SiteRequest(IpAddress Address, Uri Url, string Cookies = "")
{
    /// <summary>The value under which a proxy records the request.</summary>
    public string Id { get; } = RandomNumberGenerator.GetHexString(CheckRequestView.IdLength);
}

/// <summary>The result of a <see cref="SiteRequest"/>.</summary>
internal sealed class SiteResponse(SiteRequest request)
{
    public SiteRequest Request => request;

    /// <summary>Whether the TCP connection was established.</summary>
    public bool IsConnected { get; set; }

    /// <summary>The server's certificate, or null if it has presented none.</summary>
    public CertificateVerdict? Certificate { get; set; }

    /// <summary>The status code, or 0 if there is an <see cref="Error"/>.</summary>
    public int Status { get; set; }

    /// <summary>The reason why no complete response has arrived, or null.</summary>
    public string? Error { get; set; }

    /// <summary>The absolute target of a redirect, or null if the response is not one.</summary>
    public Uri? Location { get; set; }

    public IReadOnlyList<string> SetCookies { get; set; } = [];

    /// <summary>The reason in the <c>Proxy-Status</c> header (RFC 9209), which a backend can forge, or null.</summary>
    public string? ProxyStatus { get; set; }

    /// <summary>The proxy's record of the request, or null if no proxy has one.</summary>
    public CheckRequestView? Record { get; set; }

    /// <summary>The reason for a response of the proxy or the login server, or null for the application's.</summary>
    public string? Reason => Record is null ? ProxyStatus : Record.Request.Reason;
}

/// <summary>Sends one request of <c>clarion check</c>. It follows no redirect.</summary>
internal sealed partial class SiteClient(TimeProvider time)
{
    /// <summary>The time for one request. It exceeds the proxy's timeout for an authorization server.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(12);

    /// <summary>The number of bytes at the start of a page that must arrive.</summary>
    private const int MaxBodyLength = 64 * 1024;

    public async Task<SiteResponse> SendAsync(SiteRequest request, CancellationToken cancellationToken)
    {
        var result = new SiteResponse(request);
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        using var handler = CreateHandler(result);
        using var invoker = new HttpMessageInvoker(handler);
        using var message = new HttpRequestMessage(HttpMethod.Get, request.Url);
        message.Headers.UserAgent.ParseAdd("clarion-check");
        message.Headers.Add(CheckRequestView.IdHeader, request.Id);
        // Login servers redirect only the clients that accept HTML.
        message.Headers.Accept.ParseAdd("text/html, */*; q=0.8");
        message.Headers.AcceptEncoding.ParseAdd("gzip");
        if (request.Cookies.Length > 0)
            message.Headers.TryAddWithoutValidation("Cookie", request.Cookies);
        try
        {
            using var response = await invoker.SendAsync(message, linked.Token);
            if ((int)response.StatusCode / 100 != 3)
                await ReadBodyAsync(response.Content, linked.Token);
            ReadHeaders(response, result);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException)
        {
            result.Error = exception.GetBaseException().Message.TrimEnd('.');
        }
        catch (InvalidDataException exception)
        {
            result.Error = $"The page does not match its Content-Encoding ({exception.Message.TrimEnd('.')})";
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            result.Error = $"No complete response within {Timeout.TotalSeconds:0} s";
        }

        return result;
    }

    private static async Task ReadBodyAsync(HttpContent content, CancellationToken cancellationToken)
    {
        // A body without a length that is not a page can be a stream of events, which is silent for a long time.
        if (content.Headers is { ContentLength: null, ContentType: null or { MediaType: not "text/html" } })
            return;
        var encoded = await content.ReadAsStreamAsync(cancellationToken);
        var isCompressed = content.Headers.ContentEncoding.LastOrDefault() == "gzip";
        await using var body = isCompressed ? new GZipStream(encoded, CompressionMode.Decompress) : encoded;
        await body.ReadAtLeastAsync(new byte[MaxBodyLength], MaxBodyLength, false, cancellationToken);
    }

    private static void ReadHeaders(HttpResponseMessage response, SiteResponse result)
    {
        result.Status = (int)response.StatusCode;
        result.SetCookies = GetValues("Set-Cookie");
        if (ProxyStatusPattern().Match(string.Join(',', GetValues("Proxy-Status"))) is { Success: true } match)
            result.ProxyStatus = match.Groups[1].Value;
        if (result.Status is not (301 or 302 or 303 or 307 or 308) || GetValues("Location") is not [var target, ..])
            return;
        if (Uri.TryCreate(result.Request.Url, target, out var location))
        {
            result.Location = location;
            return;
        }

        result.Error = $"The Location header of the response {result.Status} is not a URL";
        result.Status = 0;

        string[] GetValues(string name) =>
            response.Headers.NonValidated.TryGetValues(name, out var values) ? [.. values] : [];
    }

    private static SocketsHttpHandler CreateHandler(SiteResponse result) => new()
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        // The proxy records a request when it ends, so the rest of a stream must not be awaited.
        MaxResponseDrainSize = 0,
        ConnectCallback = (_, token) => ConnectAsync(result, token),
        SslOptions = new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = ChainPolicies.Create(null),
            AllowTlsResume = false,
            // The request has no credentials, so it continues to show the faults behind a bad certificate too.
            RemoteCertificateValidationCallback = (_, _, chain, _) =>
            {
                if (chain is { ChainElements.Count: > 0 })
                    result.Certificate = CertificateVerdict.Inspect(result.Request.Url.IdnHost, chain);
                return result.Certificate is not null;
            },
        },
    };

    private static async ValueTask<Stream> ConnectAsync(SiteResponse result, CancellationToken cancellationToken)
    {
        var endpoint = new IPEndPoint(result.Request.Address.ToIPAddress(), result.Request.Url.Port);
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(endpoint, cancellationToken);
            result.IsConnected = true;
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    [GeneratedRegex("clarion;[^,]* details=\"([A-Za-z]{1,40})\"")]
    private static partial Regex ProxyStatusPattern();
}
