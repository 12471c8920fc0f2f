using System.Collections.Immutable;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Checks.Evaluation;
using Clarion.Checks.Planning;
using Clarion.Checks.Probes;
using Clarion.Commands.Check;
using Clarion.Output;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Commands.Check;

/// <summary>Sends the requests of <c>clarion check</c> to servers that must not be reported as hanging.</summary>
public sealed class ApplicationClientTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls13)]
    public async Task TLS_server_accepts_the_ClientHello_and_waits_for_the_rest_of_the_handshake(SslProtocols version)
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest("CN=web", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        using var certificate =
            request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(99));
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificate = certificate,
            EnabledSslProtocols = version,
        };

        var result = await RequestAsync(ApplicationProtocol.Tls, async stream =>
        {
            await using var tls = new SslStream(stream);
            // A rejected ClientHello would cause an AuthenticationException instead.
            await Assert.ThrowsAsync<IOException>(() => tls.AuthenticateAsServerAsync(options, Cancellation));
        });

        Assert.Equal(RequestOutcome.ShortResponse, result.Outcome);
    }

    [Theory]
    [InlineData(ApplicationProtocol.Http)]
    [InlineData(ApplicationProtocol.Tls)]
    public async Task Echo_server_counts_as_alive(ApplicationProtocol protocol)
    {
        var result = await RequestAsync(protocol, async stream =>
        {
            var request = new byte[ApplicationRequest.MaxLength];
            await stream.ReadExactlyAsync(request, Cancellation);
            await stream.WriteAsync(request, Cancellation);
        });

        Assert.Equal(RequestOutcome.ShortResponse, result.Outcome);
    }

    [Fact]
    public async Task Server_that_reads_the_request_and_closes_the_connection_has_not_responded()
    {
        var result = await RequestAsync(
            ApplicationProtocol.Http,
            async stream => await stream.ReadExactlyAsync(new byte[ApplicationRequest.MaxLength], Cancellation));

        Assert.Equal(RequestOutcome.Closed, result.Outcome);
    }

    [Fact]
    public async Task Server_that_closes_the_connection_without_reading_is_not_a_failure()
    {
        var result = await RequestAsync(ApplicationProtocol.Http, _ => Task.CompletedTask);

        Assert.False(result.HasFailed, result.ToString());
    }

    private static async Task<RequestResult> RequestAsync(ApplicationProtocol protocol, Func<Stream, Task> serve)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var target = new CheckTarget(default, IpAddress.From(IPAddress.Loopback))
        {
            EndpointNodes = ["n1"],
            Protocols = ImmutableDictionary<int, ApplicationProtocol>.Empty.Add(port, protocol),
        };

        var request = new ApplicationClient(TimeProvider.System).RequestRepeatedlyAsync(target, port, Cancellation);
        using (var connection = await listener.AcceptTcpClientAsync(Cancellation))
            await serve(connection.GetStream());
        return await request;
    }
}
