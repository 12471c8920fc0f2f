using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Clarion.EmbeddedApiServer.Http;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Storage;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Proxy;

/// <summary>
/// Serves <c>GET pods/NAME:PORT/proxy/PATH</c> by forwarding the request to the Pod IP. Like kube-apiserver, it does
/// not forward the <c>Authorization</c> header.
/// </summary>
internal sealed class PodProxy : IDisposable
{
    // An unresponsive Pod must not block the client indefinitely.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    // Credentials, hop-by-hop headers (RFC 9110, section 7.6.1), and headers that the HTTP client sets itself.
    private static readonly string[] ExcludedHeaders =
    [
        "Authorization", "Connection", "Host", "Keep-Alive", "Proxy-Authorization", "Proxy-Connection", "TE", "Trailer",
        "Transfer-Encoding", "Upgrade", "Content-Length", "Accept-Encoding",
    ];

    private readonly ObjectStore store;
    private readonly HttpMessageInvoker client;

    public PodProxy(ObjectStore store)
    {
        this.store = store;
        client = new HttpMessageInvoker(new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            UseCookies = false,
            ConnectTimeout = TimeSpan.FromSeconds(5),
            // Do not verify the certificate. A Pod manages its own certificate, and the connection goes directly to the
            // Pod IP.
            SslOptions = new()
            {
#pragma warning disable CA5359
                RemoteCertificateValidationCallback = (_, _, _, _) => true,
#pragma warning restore CA5359
            },
        });
    }

    public void Dispose() => client.Dispose();

    public async Task<ApiFailure?> ForwardAsync(ResourceRequest apiRequest)
    {
        if (!GetTargetUri(apiRequest).TryGetValue(out var target, out var failure))
            return failure;
        using var request = new HttpRequestMessage(new HttpMethod(apiRequest.Context.Request.Method), target);
        foreach (var (name, values) in apiRequest.Context.Request.Headers)
        {
            if (!ExcludedHeaders.Contains(name, StringComparer.OrdinalIgnoreCase) && name[0] != ':')
                request.Headers.TryAddWithoutValidation(name, values.AsEnumerable());
        }

        using var timeout = new TimeoutSource(RequestTimeout, TimeProvider.System, apiRequest.RequestAborted);
        try
        {
            using var response = await client.SendAsync(request, timeout.Token);
            var clientResponse = apiRequest.Context.Response;
            clientResponse.StatusCode = (int)response.StatusCode;
            clientResponse.ContentType = response.Content.Headers.ContentType?.ToString();
            await response.Content.CopyToAsync(clientResponse.Body, timeout.Token);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or OperationCanceledException
            && !apiRequest.RequestAborted.IsCancellationRequested)
        {
            if (!apiRequest.Context.Response.HasStarted)
                return new ApiFailure(503, "ServiceUnavailable", $"error trying to reach service: {exception.Message}");
            apiRequest.Context.Abort();
        }

        return null;
    }

    private ApiOutcome<Uri> GetTargetUri(ResourceRequest apiRequest)
    {
        var (scheme, name, port) = apiRequest.Name.Split(':') switch
        {
            [var nameOnly] => ("http", nameOnly, "80"),
            [var pod, var number] => ("http", pod, number),
            [("https" or "http") and var protocol, var pod, var number] => (protocol, pod, number),
            _ => ("", "", ""),
        };
        if (!ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var portNumber))
            return ApiFailure.BadRequest(
                $"invalid pod request \"{apiRequest.Name}\": write NAME:PORT or https:NAME:PORT");
        if (store.Find(CoreKinds.Pod, apiRequest.Namespace, name) is not { } storedPod)
            return ApiFailure.NotFound(CoreKinds.Pod, name);
        if (!IPAddress.TryParse(storedPod.Parse().GetObject("status").GetString("podIP"), out var address))
            return ApiFailure.BadRequest($"pod \"{name}\" has no address yet (status.podIP)");
        var host = address.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{address}]" : address.ToString();
        var path = apiRequest.Path.RemainingPath.Length == 0 ? "/" : apiRequest.Path.RemainingPath;
        return new Uri($"{scheme}://{host}:{portNumber}{path}{apiRequest.Context.Request.QueryString}");
    }
}
