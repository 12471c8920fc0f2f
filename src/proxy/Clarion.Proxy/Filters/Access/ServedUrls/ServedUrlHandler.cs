using System.Globalization;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Access.ServedUrls;

/// <summary>
/// Sends a request for a URL that the proxy serves straight to its backend, because a cluster often can neither resolve
/// nor reach its own public names. Every other request goes to the address from DNS.
/// </summary>
internal sealed class ServedUrlHandler(
    ServedUrlFinder finder, Func<ServedSnapshot> getSnapshot, HttpMessageHandler dnsHandler)
    : DelegatingHandler(dnsHandler)
{
    /// <summary>The maximum number of endpoints to which one request tries to connect.</summary>
    private const int MaxAttempts = 3;

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var url = request.RequestUri!;
        var (served, obstacle) =
            await Task.Run(() => finder.Find(getSnapshot(), request.Method, url), cancellationToken);
        if (served is not null)
            return await SendToBackendAsync(request, served, cancellationToken);
        try
        {
            return await base.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException exception) when (obstacle is not null)
        {
            // The callers report the innermost exception, so this one includes the cause as text.
            throw new HttpRequestException(
                exception.HttpRequestError,
                $"{exception.GetBaseException().Message.TrimEnd('.')}. The proxy serves {url.Host}, but cannot reach "
                    + $"it without DNS, because {obstacle}.");
        }
    }

    private static async Task<HttpResponseMessage> SendToBackendAsync(
        HttpRequestMessage request, ServedUrl served, CancellationToken cancellationToken)
    {
        var backend = served.Backend.Name!;
        var endpoints = served.Route.Snapshot.GetEndpoints(backend);
        var upstream = served.Route.GetUpstream(backend);
        var headers = CreateHeaders(request, served);
        var body = request.Content is null ? null : await request.Content.ReadAsByteArrayAsync(cancellationToken);
        await endpoints.Resolution.WaitAsync(cancellationToken);
        BackendEndpoint[] failed = [];
        while (endpoints.Choose(failed) is { } endpoint)
        {
            using var message = new EndpointRequest(request.Method, upstream, endpoint, served.Target)
            {
                Version = EndpointRequest.GetHttpVersion(served.Backend.UsesHttp2),
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
                IsLastResort = failed.Length == MaxAttempts - 1 || endpoints.IsLastResort(endpoint, failed),
            };
            if (body is not null)
                message.Content = new ByteArrayContent(body);
            foreach (var (name, values) in headers)
            {
                if (!message.Headers.TryAddWithoutValidation(name, values.AsEnumerable()))
                    message.Content?.Headers.TryAddWithoutValidation(name, values.AsEnumerable());
            }

            try
            {
                return await upstream.Http.SendAsync(message, cancellationToken);
            }
            catch (HttpRequestException exception) when (!message.IsLastResort
                && Failure.FromException(exception).Retry == RetryPermission.Always)
            {
                // The endpoint has received nothing, so even an authorization code can be sent again.
                failed = [.. failed, endpoint];
            }
        }

        throw new UpstreamException(endpoints.DescribeEmpty(backend));
    }

    /// <summary>A provider derives its issuer and its URLs from the host and the forwarded headers.</summary>
    private static HeaderDictionary CreateHeaders(HttpRequestMessage request, ServedUrl served)
    {
        var url = request.RequestUri!;
        var headers = new HeaderDictionary
        {
            ["Host"] = url.Authority,
            ["X-Forwarded-Host"] = url.Authority,
            ["X-Forwarded-Proto"] = url.Scheme,
            ["X-Forwarded-Port"] = url.Port.ToString(CultureInfo.InvariantCulture),
            ["Content-Type"] = request.Content?.Headers.ContentType?.ToString(),
        };
        foreach (var (name, values) in request.Headers.NonValidated)
            headers[name] = values.ToString();
        foreach (var changes in served.HeaderChanges)
            HeaderRules.Apply(changes, headers);
        return headers;
    }
}
