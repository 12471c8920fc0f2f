using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Clarion.Tests.Integration.Proxy.Support;

namespace Clarion.Tests.Integration.Processes.Differential;

/// <summary>
/// Sends requests to one proxy, one at a time, and describes each result as a set of aspects:
/// <list type="bullet">
/// <item><c>status</c>, <c>certificate</c>, the name of each response header and trailer, and <c>body</c> unless the
/// proxy has generated the body.</item>
/// <item><c>backend</c>, <c>auth</c> and <c>errors</c> for the Service, method and target of a request that a server
/// received. <c>backend.host</c> is an example of a header of such a request.</item>
/// <item>For a repeated request, only the distinct values of <c>status</c> and <c>backend</c>, the number of
/// <c>accepted</c> requests, and the number of <c>endpoints</c> of the Service <c>pool</c> that they reached.</item>
/// </list>
/// </summary>
internal sealed class ProbeClient(int httpPort, int httpsPort, EchoBackends backends, CertificateChains certificates)
{
    public const string EndpointAspect = "endpoint";

    /// <summary>The headers that depend on the time, on the framing of a message or on a generated error.</summary>
    private static readonly string[] IgnoredHeaders =
        ["date", "content-length", "transfer-encoding", "connection", "proxy-status"];

    /// <summary>Shorter than the default timeouts of both proxies, so that an ignored annotation is noticed.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async Task<Dictionary<string, string>> ObserveAsync(Probe probe)
    {
        string? serverCertificate = null;
        using var client = new HttpClient(CreateHandler(probe, subject => serverCertificate = subject));
        client.Timeout = RequestTimeout;
        using var holdRequest = CreateRequest(probe);
        holdRequest.Headers.Add("x-action", "hold");
        using var heldResponse = probe.Concurrent
            ? await client.SendAsync(holdRequest, HttpCompletionOption.ResponseHeadersRead, Cancellation)
            : null;
        var results = new List<Dictionary<string, string>>();
        while (results.Count < probe.Times)
            results.Add(await SendAsync(client, probe));
        if (results is not [var result])
            return Summarize(results);
        result.Remove(EndpointAspect);
        if (serverCertificate is not null)
            result["certificate"] = serverCertificate;
        return result;
    }

    private static Dictionary<string, string> Summarize(List<Dictionary<string, string>> results)
    {
        IEnumerable<string> GetDistinct(string aspect) => results.Select(result => result.GetValueOrDefault(aspect))
            .OfType<string>().Distinct().Order(StringComparer.Ordinal);

        return new Dictionary<string, string>
        {
            ["status"] = string.Join(" and ", GetDistinct("status")),
            ["backend"] = string.Join(" and ", GetDistinct("backend")),
            ["accepted"] = $"{results.Count(result => result["status"] == "200")}",
            ["endpoints"] = $"{GetDistinct(EndpointAspect).Count()}",
        };
    }

    private static HttpRequestMessage CreateRequest(Probe probe)
    {
        var words = probe.Send.Split(' ');
        var url = new Uri(words[1], new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        var request = new HttpRequestMessage(HttpMethod.Parse(words[0]), url)
        {
            Version = probe.Http2 ? HttpVersion.Version20 : HttpVersion.Version11,
            Content = probe.BodyBytes > 0 ? new ByteArrayContent(new byte[probe.BodyBytes]) : null,
        };
        request.Headers.Add("User-Agent", "probe");
        foreach (var (name, value) in probe.Headers)
        {
            if (!request.Headers.TryAddWithoutValidation(name, value.ToString()))
                request.Content!.Headers.Add(name, value.ToString());
        }

        return request;
    }

    /// <summary>Removes the parts of a value that are random or have no meaning.</summary>
    private static string Normalize(string aspect, string value)
    {
        if (aspect == "set-cookie")
        {
            var parts = value.Split(';', StringSplitOptions.TrimEntries);
            var attributes = parts.Skip(1).Select(part => part.ToLowerInvariant())
                .Select(part => part.StartsWith("expires=", StringComparison.Ordinal) ? "expires" : part);
            return string.Join("; ", attributes.Order(StringComparer.Ordinal).Prepend(parts[0].Split('=')[0]));
        }

        if (aspect.StartsWith("access-control-", StringComparison.Ordinal))
            return value.Replace(", ", ",", StringComparison.Ordinal);
        if (aspect.EndsWith(".ssl-client-cert", StringComparison.Ordinal) && value.StartsWith('-'))
            return DescribeCertificate(value);
        return aspect.EndsWith(".x-request-id", StringComparison.Ordinal) && value.Length >= 32 ? "random" : value;
    }

    private static string DescribeCertificate(string value)
    {
        var pem = Uri.UnescapeDataString(value);
        if (!pem.StartsWith("-----BEGIN CERTIFICATE-----", StringComparison.Ordinal))
            return pem[.."-----BEGIN CERTIFICATE-----".Length];
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return $"PEM of {certificate.Subject}";
    }

    private async Task<Dictionary<string, string>> SendAsync(HttpClient client, Probe probe)
    {
        backends.Received.Clear();
        var result = new Dictionary<string, string>();
        try
        {
            using var request = CreateRequest(probe);
            using var response = await client.SendAsync(request, Cancellation);
            result["status"] = $"{(int)response.StatusCode}";
            var headers = response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
                .Concat(response.TrailingHeaders.NonValidated);
            foreach (var (name, values) in headers)
                result[name.ToLowerInvariant()] = values.ToString();
            var body = await response.Content.ReadAsStringAsync(Cancellation);
            if (body.Contains("backend", StringComparison.Ordinal))
                result["body"] = body;
            else
                result.Remove("content-type");
        }
        catch (HttpRequestException exception)
        {
            // With TLS 1.3, a rejected client certificate can cause an error during or after the handshake.
            result["status"] = "failed";
            TestContext.Current.TestOutputHelper?.WriteLine($"{probe.Name}, port {httpPort}: {exception.Message}");
        }
        catch (TaskCanceledException) when (!Cancellation.IsCancellationRequested)
        {
            result["status"] = "timed out";
        }

        return result.Concat(backends.Received)
            .Where(entry => !IgnoredHeaders.Contains(entry.Key.Split('.')[^1]))
            .ToDictionary(entry => entry.Key, entry => Normalize(entry.Key, entry.Value));
    }

    private SocketsHttpHandler CreateHandler(Probe probe, Action<string?> onServerCertificate)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            UseCookies = probe.Times > 1,
            ConnectCallback = async (context, _) => new NetworkStream(
                await LoopbackClient.ConnectAsync(probe.From, context.DnsEndPoint.Port == 443 ? httpsPort : httpPort),
                ownsSocket: true),
        };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) =>
        {
            onServerCertificate(certificate?.Subject);
            return certificate is not null;
        };
        handler.SslOptions.AllowTlsResume = false;
        if (probe.Certificate is { } name)
            handler.SslOptions.ClientCertificateContext = certificates.CreateContext(name);
        return handler;
    }
}
