using System.Net;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Processes;

namespace Clarion.Tests.Integration.Proxy.Backends.Connections;

/// <summary>Tests that closed connections to endpoints do not keep their local ports in TIME_WAIT.</summary>
[NeedsTools]
public sealed class PortExhaustionTests
{
    private const string IsolatedVariable = "CLARION_HAS_FEW_PORTS";

    /// <summary>Leaves 100 ports. Linux would reuse those in TIME_WAIT on loopback, but not for real pods.</summary>
    private const string Setup = """
        PATH=$PATH:/usr/sbin:/sbin
        ip link set lo up
        echo 40000 40099 > /proc/sys/net/ipv4/ip_local_port_range
        echo 0 > /proc/sys/net/ipv4/tcp_tw_reuse
        exec "$@"
        """;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Flood_of_requests_that_end_their_connections_does_not_exhaust_the_ports()
    {
        if (Environment.GetEnvironmentVariable(IsolatedVariable) is null)
        {
            var probe = await Isolate("true").RunAsync(Cancellation);
            Assert.SkipUnless(probe.Succeeded, "The system does not allow a network namespace.");
            var result = await Isolate(Environment.ProcessPath!, "-class", GetType().FullName!).RunAsync(Cancellation);
            Assert.True(result.Succeeded, result.ToString());
            return;
        }

        await FloodAsync(UpstreamProtocol.Http1, HttpMethod.Head);
        await FloodAsync(UpstreamProtocol.Http1OverTls, HttpMethod.Head);
        await FloodAsync(UpstreamProtocol.Http1, HttpMethod.Get, upgrade: "websocket");
    }

    private static Command Isolate(params string[] command) =>
        new("unshare", ["--net", "--map-root-user", "sh", "-ec", Setup, "sh", .. command])
        {
            Environment = new Dictionary<string, string> { [IsolatedVariable] = "1" },
            TimeLimit = TimeSpan.FromMinutes(3),
        };

    private static async Task FloodAsync(UpstreamProtocol protocol, HttpMethod method, string? upgrade = null)
    {
        await using var rig = new UpstreamRig(protocol);
        // Mirrors and authorization servers use another HTTP client.
        rig.Rule = rig.Rule with { Mirrors = [new Mirror("pod", 1, 1, false)] };
        await rig.ServeAsync(connection => connection.SendHeadersAsync(200));

        for (var i = 0; i < 150; i++)
        {
            using var request = new HttpRequestMessage(method, "/");
            if (upgrade is not null)
            {
                request.Headers.Add("Connection", "Upgrade");
                request.Headers.Add("Upgrade", upgrade);
            }

            using var response = await rig.Client.SendAsync(request, Cancellation);
            Assert.True(response.StatusCode == HttpStatusCode.OK, $"{method} request {i} over {protocol} failed.");
        }
    }
}
