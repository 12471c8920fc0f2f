using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Migration.Verification;

namespace Clarion.Commands.Migrate.Verify;

/// <summary>
/// Sends requests to one proxy, regardless of what their hostnames resolve to. Each request has a new connection.
/// The client sends no credentials or cookies, follows no redirects, and reads no body.
/// </summary>
internal sealed class ProxyClient(ProxyAddress address, TimeProvider time)
{
    /// <summary>The timeout for a connection, and then for the TLS handshake and the response headers.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private static readonly UriCreationOptions VerbatimPath = new()
    {
        DangerousDisablePathAndQueryCanonicalization = true,
    };

    /// <summary>The ports that were closed at the start. Each further attempt could take the full timeout.</summary>
    private readonly Dictionary<int, SampleResponse> closedPorts = [];

    public ProxyAddress Address => address;

    /// <summary>The endpoints that <see cref="CheckPortsAsync"/> has reached.</summary>
    public HashSet<EndPoint> Endpoints { get; } = [];

    /// <summary>The most recent failure to connect to a port that was open at the start, or null.</summary>
    public string? ConnectionError { get; private set; }

    /// <summary>Connects to both ports without sending a request.</summary>
    /// <returns>The error if neither port is open, or null.</returns>
    public async Task<string?> CheckPortsAsync(CancellationToken cancellationToken)
    {
        foreach (var port in new[] { address.HttpPort, address.HttpsPort })
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            if (await ConnectAsync(socket, port, cancellationToken) is { } failure)
                closedPorts[port] = failure;
            else
                Endpoints.Add(socket.RemoteEndPoint!);
        }

        return Endpoints.Count == 0 ? closedPorts[address.HttpsPort].Error : null;
    }

    public async Task<SampleResponse> SendAsync(SampleRequest request, CancellationToken cancellationToken)
    {
        var port = address.GetPort(request.UsesTls);
        if (closedPorts.TryGetValue(port, out var closed))
            return closed;
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        if (await ConnectAsync(socket, port, cancellationToken) is { } failure)
        {
            ConnectionError = failure.Error;
            return failure;
        }

        return await ExchangeAsync(socket, request, cancellationToken);
    }

    private static ServerCertificate DescribeCertificate(
        X509Certificate certificate, X509Chain chain, SslPolicyErrors errors)
    {
        List<string> problems = [];
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
            problems.Add(ServerCertificate.WrongHostname);
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors))
            problems.Add("untrusted");
        if (chain.ChainStatus.Any(entry => entry.Status.HasFlag(X509ChainStatusFlags.NotTimeValid)))
            problems.Add("expired or not yet valid");
        return new ServerCertificate(
            certificate.Subject, certificate.GetCertHashString(HashAlgorithmName.SHA256), problems);
    }

    private static SampleResponse Fail(SampleFailure failure, string error) =>
        new(0) { Failure = failure, Error = error.TrimEnd('.') };

    private async Task<SampleResponse?> ConnectAsync(Socket socket, int port, CancellationToken cancellationToken)
    {
        using var timeout = new TimeoutSource(Timeout, time, cancellationToken);
        try
        {
            await socket.ConnectAsync(address.Host, port, timeout.Token);
            return null;
        }
        catch (Exception exception) when (exception is SocketException or NotSupportedException)
        {
            return Fail(SampleFailure.Unreachable, exception.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Fail(SampleFailure.Unreachable, "Connection timed out");
        }
    }

    private async Task<SampleResponse> ExchangeAsync(
        Socket socket, SampleRequest request, CancellationToken cancellationToken)
    {
        var isUsed = false;
        ServerCertificate? presented = null;
        var probe = new HttpProbe(Timeout, time)
        {
            Connect = _ =>
            {
                // A retry after the connection has closed early would bypass the rate limit.
                if (isUsed)
                    throw new IOException("The proxy closed the connection");
                isUsed = true;
                return ValueTask.FromResult(socket);
            },
            OnCertificate = (certificate, chain, errors) => presented = DescribeCertificate(certificate, chain, errors),
        };
        using var message = new HttpRequestMessage(
            request.IsHead ? HttpMethod.Head : HttpMethod.Get, new Uri(request.Url, in VerbatimPath));
        message.Headers.UserAgent.ParseAdd("clarion-verify");
        message.Headers.Accept.ParseAdd("*/*");
        var response = await probe.SendAsync(message, cancellationToken) switch
        {
            { IsTimeout: true } => Fail(SampleFailure.Timeout, $"Timed out after {Timeout.TotalSeconds:0} s"),
            { Error: { } error } => Fail(SampleFailure.Rejected, error),
            var result => new SampleResponse(result.Status) { Headers = result.Headers },
        };
        return response with { Certificate = presented };
    }
}
