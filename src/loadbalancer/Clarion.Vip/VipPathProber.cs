using System.Net;
using Clarion.Membership.ControlPlane;

namespace Clarion.Vip;

/// <summary>
/// Checks that a new HTTPS connection to the VIP gets a response, which a firewall or a Service can prevent. The result
/// is only reported, because the cause may be on this node.
/// </summary>
internal sealed class VipPathProber(VipOptions options, Func<VipReport> getReport, TimeProvider time)
{
    /// <summary>The number of consecutive failures that a move of the VIP does not explain.</summary>
    private const int FailureThreshold = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private volatile string[] problems = [];

    /// <summary>One problem for each address that does not respond. Any thread may read them.</summary>
    public IReadOnlyList<string> Problems => problems;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ConnectTimeout = Interval,
            PooledConnectionLifetime = TimeSpan.Zero,

            // The request has no credentials, and the agent has no CA.
            SslOptions = { RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null },
        };
        using var client = new HttpClient(handler) { Timeout = Interval };
        using var timer = new PeriodicTimer(Interval, time);
        var failures = 0;
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            // Without a Ready owner, the report already explains why the VIP does not work.
            var isServed = getReport().Members.Any(member => member is { IsOwner: true, Level: ApiServerLevel.Ready });
            var probes = options.Addresses.Select(address => ProbeAsync(client, address, cancellationToken));
            string[] found = isServed ? [.. (await Task.WhenAll(probes)).OfType<string>()] : [];
            failures = found.Length > 0 ? failures + 1 : 0;
            problems = failures >= FailureThreshold ? found : [];
        }
    }

    /// <returns>The problem, or null if there was a response with any status.</returns>
    private async Task<string?> ProbeAsync(HttpClient client, IpAddress address, CancellationToken cancellationToken)
    {
        var endpoint = new IPEndPoint(address.ToIPAddress(), options.ApiPort);
        try
        {
            using var response = await client.GetAsync(
                new Uri($"https://{endpoint}/version"), HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            return null;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            var cause = exception is HttpRequestException ? exception.GetBaseException().Message : "timeout";
            return $"Requests from this node to {endpoint} fail ({cause.TrimEnd('.')}). Check the firewalls, the API "
                + "server's --bind-address, and that no Service has the address in spec.externalIPs.";
        }
    }
}
