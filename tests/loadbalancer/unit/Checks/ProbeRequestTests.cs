using System.Web;
using Clarion.Api.Core;
using Clarion.Checks.Probes;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Checks;

public sealed class ProbeRequestTests
{
    private const string Tcp = "ip=192.0.2.100&interface=eth0&source=192.0.2.12";

    [Theory]
    [InlineData("ip=2001:db8::100&interface=bond0.10")]
    [InlineData($"{Tcp}&mac=02:00:00:00:00:01&ports=80,443&count=128")]
    [InlineData($"{Tcp}&router=192.0.2.1&ports=80&count=1")]
    [InlineData($"{Tcp}&router=192.0.2.1&ports=80&count=1&size=1500&echo=192.0.2.11,2001:db8::13")]
    public void Valid_request_survives_a_round_trip(string query) =>
        Assert.Equal($"/probe?{query}", Parse(query)?.ToPathAndQuery());

    [Theory]
    [InlineData("interface=eth0")]
    [InlineData("ip=192.0.2.100")]
    [InlineData($"{Tcp}&ports=80&count=1")]
    [InlineData($"{Tcp}&mac=ff:ff:ff:ff:ff:ff&ports=80&count=1")]
    [InlineData($"{Tcp}&mac=02:00:00:00:00:0g&ports=80&count=1")]
    [InlineData($"{Tcp}&mac=02:00:00:00:00:01&ports=65536&count=1")]
    [InlineData($"{Tcp}&mac=02:00:00:00:00:01&ports=80&count=0")]
    [InlineData($"{Tcp}&mac=02:00:00:00:00:01&ports=80,443&count=129")]
    [InlineData("ip=192.0.2.100&interface=eth0&source=2001:db8::12&mac=02:00:00:00:00:01&ports=80&count=1")]
    [InlineData($"{Tcp}&mac=02:00:00:00:00:01&ports=80&count=1&size=1501")]
    public void Invalid_request_is_rejected(string query) => Assert.Null(Parse(query));

    [Theory]
    [InlineData($"{Tcp}&router=192.0.2.1&ports=80&count=1", null)]
    [InlineData("ip=192.0.2.7&interface=eth0", "192.0.2.7 is not the IP of a Service that Clarion manages")]
    [InlineData(
        $"{Tcp}&router=192.0.2.1&ports=80,53&count=1", "53 is not a TCP port of a Service with the IP 192.0.2.100")]
    [InlineData(
        $"{Tcp}&router=192.0.2.7&ports=80&count=1",
        "192.0.2.7 is neither a gateway on eth0 nor the address of a BGPPeer")]
    [InlineData($"{Tcp}9&router=192.0.2.1&ports=80&count=1", "192.0.2.129 is not an address of the node")]
    [InlineData($"{Tcp}&router=192.0.2.1&ports=80&count=1&echo=192.0.2.11", null)]
    [InlineData($"{Tcp}&router=192.0.2.1&ports=80&count=1&echo=192.0.2.7", "192.0.2.7 is not the address of a Node")]
    public void Policy_allows_only_Service_ports_own_sources_and_known_routers(string query, string? expected)
    {
        var service = new Service
        {
            Spec = new ServiceSpec { Ports = [new ServicePort(Port: 80), new ServicePort(Protocol: "UDP", Port: 53)] },
            Status = new ServiceStatus { LoadBalancer = new([new LoadBalancerIngress("192.0.2.100")]) },
        };
        var policy = new ProbePolicy(
            [service], [IpAddress.ParseOrThrow("192.0.2.12")], [IpAddress.ParseOrThrow("192.0.2.1")],
            [IpAddress.ParseOrThrow("192.0.2.11")]);

        Assert.Equal(expected, policy.FindViolation(Parse(query)!));
    }

    private static ProbeRequest? Parse(string query) =>
        ProbeRequest.Parse(name => HttpUtility.ParseQueryString(query)[name] ?? "");
}
