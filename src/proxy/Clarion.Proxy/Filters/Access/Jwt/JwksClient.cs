using System.Net;
using System.Text;
using Clarion.Proxy.Capacity;

namespace Clarion.Proxy.Filters.Access.Jwt;

/// <summary>Downloads key sets.</summary>
internal sealed class JwksClient(GuardedHttpClients clients, TimeProvider time)
{
    /// <summary>The limit on the concurrent downloads of all policies.</summary>
    private const int MaxDownloads = 64;

    public Quota Downloads { get; } = new(MaxDownloads);

    /// <inheritdoc cref="GuardedHttpClients.Create" path="/param"/>
    /// <returns>The keys, or a set with the cause of the failure.</returns>
    public async Task<SigningKeySet> DownloadAsync(
        string? url, IReadOnlyList<Prefix>? privateRanges = null, string? caCertificates = null, string ns = "")
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri.Scheme != Uri.UriSchemeHttps)
            return SigningKeySet.CreateFailure("The URL is not an absolute HTTPS URL.");
        using var timeoutSource = new CancellationTokenSource(GuardedHttpClients.Timeout, time);
        try
        {
            using var http = clients.Create(privateRanges, caCertificates, ns);
            using var response = await http.GetAsync(uri, timeoutSource.Token);
            if (response.StatusCode != HttpStatusCode.OK)
                return SigningKeySet.CreateFailure($"The server responded with status {(int)response.StatusCode}.");
            var content = await response.Content.ReadAsByteArrayAsync(timeoutSource.Token);
            // The response can complete on the loop.
            return await Task.Run(() => SigningKeySet.Parse(Encoding.UTF8.GetString(content)));
        }
        catch (Exception exception)
        {
            var cause = GuardedHttpClients.DescribeFailure(exception);
            var isTlsError = exception is HttpRequestException
            {
                HttpRequestError: HttpRequestError.SecureConnectionError,
            };
            return SigningKeySet.CreateFailure(
                isTlsError ? $"{cause.TrimEnd('.')}. If the server has a private CA, set caCertificateRef." : cause);
        }
    }
}
