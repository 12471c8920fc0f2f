using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Clarion.Hosting.Http;
using Clarion.Linux.Interop;
using Clarion.Linux.Streams;
using Clarion.Membership.ControlPlane;
using Microsoft.Extensions.Logging;

namespace Clarion.Vip;

/// <summary>The health of the local API server after a check.</summary>
/// <param name="Failure">Why the API server is not Ready, or null if it is.</param>
/// <param name="Problems">The problems that the health does not show.</param>
/// <param name="DnsNames">The DNS names of the certificate, by their hashes.</param>
internal sealed record ReadyzState(
    ApiServerHealth Health, ApiServerCertificate? Certificate, Diagnostic? Failure, List<Diagnostic> Problems,
    IReadOnlyDictionary<uint, string> DnsNames);

/// <summary>Checks <c>/readyz</c> of the local API server, and the required ports.</summary>
/// <remarks>
/// The request goes to the loopback address, because a server that listens only on the node IP cannot serve the VIP.
/// </remarks>
internal sealed class ReadyzMonitor(VipOptions options, NodeName self, TimeProvider time, ILogger logger)
{
    /// <summary>The number of intervals after which a pending check is <see cref="ReadyzResult.Slow"/>.</summary>
    private const int SlowIntervals = 4;

    /// <summary>
    /// The number of intervals after which a check fails. An owner therefore hands over only to an API server that is
    /// at least three times as fast.
    /// </summary>
    private const int TimeoutIntervals = 12;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>The age at which a connection is replaced, so that a renewed certificate takes effect.</summary>
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromSeconds(10);

    private readonly Uri url = new($"https://127.0.0.1:{options.ApiPort}/readyz");
    private readonly ApiServerHealthTracker tracker = new();
    private volatile ReadyzState? state;
    private volatile Diagnostic? tokenProblem;
    private volatile ApiServerCertificate? servingCertificate;
    private volatile Diagnostic? servingCertificateProblem;
    private volatile Dictionary<uint, string> dnsNames = [];
    private HttpStatusCode? lastStatus;

    /// <summary>The latest state, or null before the first check has ended. Any thread may read it.</summary>
    public ReadyzState? State => state;

    private string? TokenFix => options.TokenFile is { } path
        ? $"Check that {path} has a current token, and that its service account exists."
        : null;

    /// <summary>
    /// Whether the API server has rejected an anonymous request before checking its readiness. A rejected token is a
    /// failure instead, because an API server that cannot verify tokens cannot serve pods. So is 403, which a starting
    /// server returns until it has loaded RBAC.
    /// </summary>
    private bool IsInconclusive => lastStatus == HttpStatusCode.Unauthorized && options.TokenFile is null;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var handler = CreateHandler();
        using var client = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        using var timer = new PeriodicTimer(Interval, time);
        do
        {
            var (result, detail) = await CheckWithTimeoutAsync(client, cancellationToken);
            var health = tracker.Record(result, Instant.Now(time));
            if (health.Level != state?.Health.Level)
                Log.LevelChanged(logger, health.Level, url, detail);
            var failure = health.Level == ApiServerLevel.Ready ? null : DescribeFailure(health.Level, detail);
            state = new ReadyzState(
                health, servingCertificate, failure, [.. DescribeProblems().OfType<Diagnostic>()], dnsNames);
        }
        while (await timer.WaitForNextTickAsync(cancellationToken));
    }

    /// <summary>
    /// Counts this loop's own wake-ups instead of reading the clock. If the agent itself is stalled or starved, that
    /// time is therefore not attributed to the API server.
    /// </summary>
    private async Task<(ReadyzResult Result, string Detail)> CheckWithTimeoutAsync(
        HttpClient client, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var check = CheckAsync(client, timeout.Token);
        for (var interval = 1; interval <= TimeoutIntervals && !check.IsCompleted; interval++)
        {
            await ((Task)check).WaitAsync(Interval, time, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (interval == SlowIntervals && !check.IsCompleted && state is not null)
                state = state with { Health = tracker.Record(ReadyzResult.Slow, Instant.Now(time)) };
        }

        await timeout.CancelAsync();
        var result = await check;
        cancellationToken.ThrowIfCancellationRequested();
        return result;
    }

    private SocketsHttpHandler CreateHandler() => new()
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        ConnectTimeout = TimeSpan.FromSeconds(5),
        PooledConnectionLifetime = ConnectionLifetime,
        SslOptions =
        {
            // The request stays on this node and its token needs no permissions, so the agent needs no CA.
            RemoteCertificateValidationCallback = (_, certificate, _, _) => TryRecord(certificate),
            CertificateChainPolicy = OfflineChainPolicy.Create(),
            AllowTlsResume = false,
        },
    };

    private bool TryRecord(X509Certificate? presented)
    {
        if (presented is not X509Certificate2 certificate)
            return false;
        servingCertificate =
            ServingCertificateInspector.Inspect(certificate, options.Addresses, time.GetUtcNow(), out var problem);
        servingCertificateProblem = problem;
        dnsNames = ServingCertificateInspector.GetDnsNames(certificate);
        return true;
    }

    /// <summary>Reads the token for each request, because the kubelet rotates it.</summary>
    /// <returns>Null if there is no token. An anonymous request still shows whether the API server is Down.</returns>
    private AuthenticationHeaderValue? ReadToken()
    {
        tokenProblem = null;
        if (options.TokenFile is not { } path)
            return null;
        try
        {
            return new AuthenticationHeaderValue("Bearer", File.ReadAllText(path).Trim());
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or FormatException)
        {
            tokenProblem = VipReason.VipCheckDenied.Describe(
                $"Cannot read a token from {path}: {exception.Message}", TokenFix);
            return null;
        }
    }

    private Diagnostic DescribeFailure(ApiServerLevel level, string detail)
    {
        var message = $"The API server on node {self} is {level} ({detail})";
        if (level == ApiServerLevel.Down)
        {
            return VipReason.VipApiServerNotReady.Describe(
                message, "Check that it runs, and that its --bind-address is 0.0.0.0 or \"::\".");
        }

        return lastStatus is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden
            ? VipReason.VipCheckDenied.Describe($"{message}, which is normal only while it starts", TokenFix)
            : VipReason.VipApiServerNotReady.Describe(message);
    }

    private IEnumerable<Diagnostic?> DescribeProblems()
    {
        yield return servingCertificateProblem;
        yield return tokenProblem;
        if (tracker.IsFlapping)
            yield return VipReason.VipApiServerNotReady.Describe($"{url} fails or is slow every few seconds");
        if (IsInconclusive)
        {
            yield return VipReason.VipCheckDenied.Describe(
                $"{url} returns 401, so readiness is not checked, and the API server counts as Ready whenever it "
                + "responds");
        }
    }

    private async Task<(ReadyzResult Result, string Detail)> CheckAsync(
        HttpClient client, CancellationToken cancellationToken)
    {
        var readyz = await RequestReadyzAsync(client, cancellationToken);

        // A closed port must not make the node Down. The VIP would have no owner if the port closed on all nodes.
        if (readyz.Result != ReadyzResult.ConnectionRefused && CheckRequiredPorts() is { } portError)
            return (ReadyzResult.Failed, portError);
        return readyz;
    }

    private async Task<(ReadyzResult Result, string Detail)> RequestReadyzAsync(
        HttpClient client, CancellationToken cancellationToken)
    {
        lastStatus = null;
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, url);
            request.Headers.Authorization = ReadToken();
            using var response = await client.SendAsync(request, cancellationToken);
            lastStatus = response.StatusCode;
            var hasPassed = response.StatusCode == HttpStatusCode.OK || IsInconclusive;
            return (hasPassed ? ReadyzResult.Passed : ReadyzResult.Failed, $"status {(int)response.StatusCode}");
        }
        catch (Exception exception) when (exception is HttpRequestException or SocketException)
        {
            var cause = exception.GetBaseException();
            return cause is SocketException { SocketErrorCode: SocketError.ConnectionRefused }
                ? (ReadyzResult.ConnectionRefused, $"nothing listens on {url.Authority}")
                : (ReadyzResult.Failed, cause.Message);
        }
        catch (OperationCanceledException)
        {
            return (ReadyzResult.Failed, "timeout");
        }
    }

    /// <summary>Queries the kernel, because a TLS server logs an error for each connection that just closes.</summary>
    /// <returns>The error, or null if all ports are open.</returns>
    private string? CheckRequiredPorts()
    {
        if (options.RequiredPorts.IsEmpty)
            return null;
        var errno = TcpSocketTable.ReadListeningPorts(options.Addresses, out var ports);
        if (errno != Errno.None)
            return $"cannot list the listening ports: {errno}";
        return options.RequiredPorts.Except(ports)
            .Select(port => $"required port {port} is not open on all addresses or on the VIP").FirstOrDefault();
    }
}
