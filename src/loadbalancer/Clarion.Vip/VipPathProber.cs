using System.Net;
using System.Net.Sockets;
using Clarion.Hosting.Http;
using Clarion.Membership.ControlPlane;

namespace Clarion.Vip;

/// <summary>The results of one round of requests. See <see cref="VipNodeFacts"/>.</summary>
internal sealed record VipPaths(
    ValueArray<IpAddress> ReachablePeers, ValueArray<IpAddress> UnreachablePeers, List<Diagnostic> Problems);

/// <summary>
/// Checks that new HTTPS connections to the VIP and to the other nodes get a response, which a firewall or a Service
/// can prevent. The cause may be on this node, so only the results of all agents together move the VIP.
/// </summary>
internal sealed class VipPathProber(
    VipOptions options, VipNodeReader nodeReader, Func<VipReport> getReport, TimeProvider time)
{
    /// <summary>The number of consecutive failures that a move of the VIP does not explain.</summary>
    private const int FailureThreshold = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private volatile VipPaths current = new([], [], []);
    private Dictionary<IpAddress, int> failures = [];
    private string? lastOwner;

    /// <summary>The latest results. Any thread may read them.</summary>
    public VipPaths Current => current;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ConnectTimeout = Interval,
            PooledConnectionLifetime = TimeSpan.Zero,

            // The request has no credentials, and the agent has no CA.
            SslOptions =
            {
                RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
                CertificateChainPolicy = OfflineChainPolicy.Create(),
            },
        };
        using var client = new HttpClient(handler) { Timeout = Interval };
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
            current = await ProbeAllAsync(client, getReport(), cancellationToken);
    }

    private async Task<VipPaths> ProbeAllAsync(HttpClient client, VipReport report, CancellationToken cancellationToken)
    {
        // Without a Ready owner or the second address's subnet, the report already explains why the VIP does not work.
        // A new owner starts without the failures of the previous one.
        var usable = nodeReader.Current.IsSecondAddressUsable ? options.Addresses : [options.Addresses[0]];
        var isServed = report.Members.Any(member => member is { IsOwner: true, Level: ApiServerLevel.Ready });
        var vips = isServed && report.Owner == lastOwner ? usable : [];
        lastOwner = report.Owner;
        var peers = report.Members.Where(member => member.Agent == VipAgentState.Running && member.Node != report.Node)
            .Take(VipNodeFacts.MaxProbedPeers).Select(member => IpAddress.ParseOrThrow(member.Node)).ToList();

        var targets = peers.Union(vips).ToList();
        var results = await Task.WhenAll(targets.Select(target => ProbeAsync(client, target, cancellationToken)));
        var errors = targets.Zip(results).Where(result => result.Second is not null).ToDictionary();
        failures = errors.Keys.ToDictionary(target => target, target => failures.GetValueOrDefault(target) + 1);

        bool HasFailed(IpAddress target) => failures.GetValueOrDefault(target) >= FailureThreshold;
        var unreachable = peers.FindAll(
            peer => HasFailed(peer) || (peer.ToString() == report.Owner && HasFailed(options.Addresses[0])));
        return new VipPaths(
            [.. peers.Except(errors.Keys).Except(unreachable)], [.. unreachable],
            [.. vips.Where(HasFailed).Select(vip => VipReason.VipTrafficBlocked.Describe(errors[vip]))]);
    }

    /// <returns>The error, or null if there was a response with any status.</returns>
    private async Task<string?> ProbeAsync(HttpClient client, IpAddress address, CancellationToken cancellationToken)
    {
        var endpoint = new IPEndPoint(address.ToIPAddress(), options.ApiPort);
        try
        {
            using var response = await client.GetAsync(
                new Uri($"https://{endpoint}/version"), HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            return null;
        }
        catch (Exception exception) when (exception
            is HttpRequestException or SocketException or OperationCanceledException)
        {
            var cause = exception is OperationCanceledException ? "timeout" : exception.GetBaseException().Message;
            return $"Requests from this node to {endpoint} fail ({cause.TrimEnd('.')})";
        }
    }
}
