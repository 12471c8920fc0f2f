using Clarion.Proxy.Capacity;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Backends.Connections;

/// <summary>Tests the limit on the idle HTTP/1.1 connections to all endpoints together.</summary>
public sealed class IdleConnectionLimitTests
{
    private static readonly ProxyLimits Limits =
        new(MaxConnections: 100, MemoryBytes: 64 << 20, RequestBytes: 512 << 10);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(UpstreamProtocol.Http1, 8)]
    [InlineData(UpstreamProtocol.Http1OverTls, 2)]
    public async Task Oldest_idle_connections_are_closed_but_a_login_is_kept(UpstreamProtocol protocol, int limit)
    {
        await using var rig = new UpstreamRig(protocol, Limits);
        var loginEndpoint = await rig.ServeAsync(connection => connection.RespondAsync(connection.Id));
        var loginClient = rig.CreateClient();
        loginClient.DefaultRequestHeaders.Add("Authorization", "NTLM first");
        await loginClient.GetStringAsync(new Uri("/", UriKind.Relative), Cancellation);

        var endpoints = new List<ScriptedEndpoint>();
        for (var i = 0; i < limit + 3; i++)
        {
            endpoints.Add(await rig.ServeAsync(connection => connection.RespondAsync("idle")));
            await rig.GetStringAsync();
        }

        // The idle timeout would close the connections only after a minute.
        await Eventually.WaitUntilAsync(
            "only the newest connections are open", UpstreamRig.WaitTimeout / 2,
            _ => Task.FromResult(string.Concat(endpoints.Select(endpoint => endpoint.ConnectionCount))),
            counts => counts == "000" + new string('1', limit), Cancellation);
        Assert.Equal(1, loginEndpoint.ConnectionCount);
    }
}
