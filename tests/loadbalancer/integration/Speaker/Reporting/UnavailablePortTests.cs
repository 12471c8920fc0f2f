using System.Net;
using System.Net.Sockets;
using Clarion.Linux.Interop;
using Clarion.Linux.Streams;
using Clarion.Primitives;
using Clarion.Speaker.Bgp;
using Clarion.Speaker.Reporting;
using Clarion.Testing.Clocks;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Speaker.Reporting;

/// <summary>Tests how a speaker observes the ports that another program holds.</summary>
public sealed class UnavailablePortTests
{
    [Fact]
    public void Gossip_port_has_an_error_until_the_other_program_releases_it()
    {
        using var speakers = new LoopbackSpeakers(1);
        using (new UdpClient(new IPEndPoint(IPAddress.Any, speakers.Port)))
            speakers.Run(seconds: 1);
        Assert.Equal(Errno.EADDRINUSE, speakers.Statistics[0].BindError);

        speakers.Run(seconds: 1);
        Assert.Equal(Errno.None, speakers.Statistics[0].BindError);
    }

    [Fact]
    public async Task BGP_port_has_an_error_only_if_it_is_taken_in_the_family_of_a_peer()
    {
        using var log = new CapturingLogger();
        using var other = new TcpListener(IPAddress.Any, 0);
        other.Start();
        await using var listener = new PeerListener(
            ((IPEndPoint)other.LocalEndpoint).Port, null, TimeProvider.System, log);
        Assert.Null(listener.Error);

        listener.Register(new TcpTarget(IpAddress.ParseOrThrow("192.0.2.1"), 179), socket => socket.Dispose());
        Assert.Contains("in use", listener.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Port_is_reported_only_while_its_failure_outlasts_the_grace_period()
    {
        var time = new ManualTime();
        var monitor = new PortMonitor(time);
        monitor.SetGossipError(7946, "in use");
        time.Advance(TimeSpan.FromSeconds(9));
        monitor.SetGossipError(7946, "in use");
        monitor.SetMetricsError(9120, "in use");
        Assert.Empty(monitor.GetUnavailablePorts());

        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(7946, Assert.Single(monitor.GetUnavailablePorts()).Port);

        monitor.SetGossipError(7946, null);
        Assert.Empty(monitor.GetUnavailablePorts());
    }
}
