using System.Net;
using System.Threading.Channels;
using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Exchanges;

/// <summary>Tests that a connection that carries an NTLM or Negotiate login serves only one client.</summary>
public sealed class ConnectionLoginTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(UpstreamProtocol.Http1, "NTLM TlRMTVNTUAAB")]
    [InlineData(UpstreamProtocol.Http1, "Basic YTpi, ntlm TlRMTVNTUAAB")]
    [InlineData(UpstreamProtocol.Http1OverTls, "Negotiate YIIG")]
    [InlineData(UpstreamProtocol.H2c, "negotiate YIIG")]
    [InlineData(UpstreamProtocol.Http2OverTls, "NTLM TlRMTVNTUAAB")]
    public async Task Connection_with_a_login_serves_only_its_client(UpstreamProtocol protocol, string credentials)
    {
        await using var rig = new UpstreamRig(protocol);
        await rig.ServeAsync(connection => connection.RespondAsync(connection.Id));
        var loginConnection = await GetAsync(rig.Client, credentials);
        await rig.WaitForLogAsync(" 200 in ");
        Assert.NotEqual(loginConnection, await GetAsync(rig.CreateClient()));
        Assert.NotEqual(loginConnection, await GetAsync(rig.CreateClient(), credentials));
        Assert.Equal(loginConnection, await GetAsync(rig.Client));
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Login_stays_on_one_connection_despite_load_balancing(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        var addresses = Enumerable.Range(0, 4)
            .Select(_ => rig.CreateEndpoint(connection => connection.RespondAsync(connection.Id)).Address).ToArray();
        rig.OtherBackends["canary"] = addresses[2..];
        rig.Rule = rig.Rule with { Backends = [rig.Rule.Backends[0], rig.Rule.Backends[0] with { Name = "canary" }] };
        await rig.SetEndpointsAsync(addresses[..2]);
        var loginConnection = await GetAsync(rig.Client, "NTLM first");
        for (var i = 0; i < 20; i++)
            Assert.Equal(loginConnection, await GetAsync(rig.Client, i == 0 ? "NTLM second" : null));
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Connection_with_a_login_closes_with_the_client_connection(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        var isClosed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await rig.ServeAsync(async connection =>
        {
            await connection.RespondAsync("welcome");
            await connection.DiscardAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            isClosed.SetResult();
        });
        await GetAsync(rig.Client, "NTLM first");
        await rig.WaitForLogAsync(" 200 in ");
        rig.Client.Dispose();
        // The idle timeout would close the connection only after a minute.
        await isClosed.Task.WaitAsync(UpstreamRig.WaitTimeout / 2, Cancellation);
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Login_at_the_authorization_server_does_not_admit_another_client(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        string? loginConnection = null;
        var authServer = rig.CreateEndpoint(async connection =>
        {
            await connection.ReadBodyAsync();
            loginConnection ??= connection.Id;
            await connection.SendHeadersAsync(connection.Id == loginConnection ? 200 : 401);
        });
        rig.OtherBackends["auth"] = [authServer.Address];
        var server = new AuthServer("auth", new HttpExternalAuth("HTTP", new BackendReference("")), rig.IsHttp2);
        rig.Rule = rig.Rule with { AuthServers = [server] };
        await rig.ServeAsync(connection => connection.RespondAsync("secret"));
        Assert.Equal("secret", await GetAsync(rig.Client, "Negotiate YIIG"));
        var error = await Assert.ThrowsAsync<HttpRequestException>(() => GetAsync(rig.CreateClient()));
        Assert.Equal(HttpStatusCode.Unauthorized, error.StatusCode);
    }

    [Theory]
    [MemberData(nameof(UpstreamRig.Protocols), MemberType = typeof(UpstreamRig))]
    public async Task Connection_to_a_mirror_with_a_login_serves_only_its_client(UpstreamProtocol protocol)
    {
        await using var rig = new UpstreamRig(protocol);
        var connections = Channel.CreateUnbounded<string>();
        var mirror = rig.CreateEndpoint(async connection =>
        {
            await connection.SendHeadersAsync(200);
            connections.Writer.TryWrite(connection.Id);
        });
        rig.OtherBackends["mirror"] = [mirror.Address];
        rig.Rule = rig.Rule with { Mirrors = [new Mirror("mirror", 1, 1) { UsesHttp2 = rig.IsHttp2 }] };
        await rig.ServeAsync(connection => connection.RespondAsync("welcome"));
        await GetAsync(rig.Client, "Negotiate YIIG");
        var loginConnection = await connections.Reader.ReadAsync(Cancellation);
        // Several requests give the login's connection time to become idle.
        for (var i = 0; i < 5; i++)
        {
            await GetAsync(rig.CreateClient());
            Assert.NotEqual(loginConnection, await connections.Reader.ReadAsync(Cancellation));
        }
    }

    [Fact]
    public async Task Login_keeps_only_one_idle_connection()
    {
        const int RequestCount = 4;
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        var allArrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var surplusClosed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var arrivedCount = 0;
        var closedCount = 0;
        await rig.ServeAsync(async connection =>
        {
            if (Interlocked.Increment(ref arrivedCount) == RequestCount)
                allArrived.SetResult();
            await allArrived.Task;
            await connection.RespondAsync("welcome");
            await connection.DiscardAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (Interlocked.Increment(ref closedCount) == RequestCount - 1)
                surplusClosed.SetResult();
        });
        rig.Client.DefaultRequestVersion = HttpVersion.Version20;
        rig.Client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        rig.Client.DefaultRequestHeaders.Add("Authorization", "NTLM first");
        await Task.WhenAll(Enumerable.Range(0, RequestCount).Select(_ => rig.GetStringAsync()));
        // The idle timeout would close the connections only after a minute.
        await surplusClosed.Task.WaitAsync(UpstreamRig.WaitTimeout / 2, Cancellation);
    }

    private static async Task<string> GetAsync(HttpClient client, string? credentials = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/");
        if (credentials is not null)
            request.Headers.TryAddWithoutValidation("Authorization", credentials);
        using var response = await client.SendAsync(request, Cancellation);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Cancellation);
    }
}
