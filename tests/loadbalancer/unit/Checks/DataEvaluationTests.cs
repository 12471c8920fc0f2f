using System.Text;
using Clarion.Api.Core;
using Clarion.Checks.Evaluation;
using Clarion.Checks.Probes;
using Clarion.Health;
using Clarion.Model.Services;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Checks;

/// <summary>Tests the search for MTU black holes and for applications that hang.</summary>
public sealed class DataEvaluationTests
{
    [Theory]
    [InlineData("192.0.2.100", 1360, 1400)]
    [InlineData("192.0.2.100", 8960, 1500)]
    [InlineData("192.0.2.100", null, null)]
    [InlineData("2001:db8::100", 1390, 1450)]
    public void Padded_SYNs_are_no_larger_than_the_MSS_allows(string address, int? mss, int? expected)
    {
        var ip = IpAddress.ParseOrThrow(address);
        var ordinary = new TcpProbeRequest(
            ip, "eth0", ip, new NextHop.AnnouncingNode(new MacAddress(1)), [80], SynsPerPort: 8);
        var response = new ProbeResponse { Ports = [new PortResult(80, 8, 8, 0) { Mss = mss }] };

        Assert.Equal(expected, CreateMtuEvaluator(ip).CreateRequest(ordinary, response)?.PacketBytes);
    }

    [Theory]
    [InlineData(8, null, null, "Passed, 0 gaps")]
    [InlineData(0, null, 8, "Inconclusive, 0 gaps")]
    [InlineData(5, null, 8, "Inconclusive, 0 gaps")]
    [InlineData(0, null, 0, "Passed, 1 gaps")]
    [InlineData(0, IcmpErrorKind.PacketTooBig, null, "Passed, 0 gaps")]
    [InlineData(0, IcmpErrorKind.Prohibited, null, "Passed, 1 gaps")]
    public void Lost_padded_SYNs_count_only_if_smaller_ones_pass_and_no_ICMP_error_arrives(
        int accepted, IcmpErrorKind? icmp, int? controlAccepted, string expected)
    {
        var fullSize = new ProbeResponse { Ports = [new PortResult(80, 8, accepted, 0) { IcmpError = icmp }] };
        var control = controlAccepted is { } count
            ? new ProbeResponse { Ports = [new PortResult(80, 8, count, 0)] }
            : null;

        var step = CreateMtuEvaluator().Evaluate(fullSize, control);

        Assert.Equal(expected, $"{step.Status}, {step.Gaps.Count} gaps");
    }

    [Theory]
    [InlineData(0, true, "Passed, 0 gaps")]
    [InlineData(3, false, "Inconclusive, 0 gaps")]
    [InlineData(1, false, "Passed, 1 gaps")]
    [InlineData(0, false, "Passed, 1 gaps")]
    public void Lost_full_size_pings_count_only_if_small_pings_pass(int smallReplies, bool hasReply, string expected)
    {
        var response = new ProbeResponse
        {
            Ports = [new PortResult(80, 8, 8, 0)],
            Echoes = [new EchoResult("192.0.2.11", 1500, smallReplies, hasReply)],
        };
        var target = CheckScenario.Read(CheckScenario.CreateLayer2("192.0.2.100", "n1")).Target;
        var connected = new StepResult(CheckStep.Client, StepStatus.Passed, "");

        var fromNode = CreateMtuEvaluator().Evaluate(response, control: null);
        var fromClient = ClientEvaluator.EvaluateEcho(target, connected, response.Echoes[0]);

        Assert.Equal(expected, $"{fromNode.Status}, {fromNode.Gaps.Count} gaps");
        Assert.Equal(expected, $"{fromClient.Status}, {fromClient.Gaps.Count} gaps");
    }

    [Theory]
    [InlineData(0, true, RequestOutcome.ShortResponse, CheckOutcome.Passed)]
    [InlineData(5, true, RequestOutcome.ShortResponse, CheckOutcome.Passed)]
    [InlineData(0, true, null, CheckOutcome.Inconclusive)]
    [InlineData(0, true, RequestOutcome.Unacknowledged, CheckOutcome.Failed)]
    [InlineData(8, false, RequestOutcome.FullSizeResponse, CheckOutcome.Passed)]
    [InlineData(8, false, RequestOutcome.ShortResponse, CheckOutcome.Inconclusive)]
    [InlineData(0, false, RequestOutcome.ShortResponse, CheckOutcome.Inconclusive)]
    public void Real_traffic_in_the_same_direction_decides_whether_lost_padded_probes_matter(
        int acceptedSyns, bool hasEchoReply, RequestOutcome? outcome, CheckOutcome expected)
    {
        var target = CheckScenario.Read(CheckScenario.CreateLayer2("192.0.2.100", "n1")).Target with
        {
            Ports = [new PortKey(TransportProtocol.Tcp, 80)],
        };
        var fullSize = new ProbeResponse
        {
            Ports = [new PortResult(80, 8, acceptedSyns, 0)],
            Echoes = [new EchoResult("192.0.2.11", 1500, 3, hasEchoReply)],
        };
        var control = new ProbeResponse { Ports = [new PortResult(80, 8, 8, 0)] };
        RequestResult[] requests = outcome is { } value ? [new RequestResult(80, value, 1448)] : [];

        var probe = CreateMtuEvaluator().Evaluate(fullSize, control);
        var client = ClientEvaluator.Evaluate(target, target.Address, null, [], requests);

        Assert.Equal(expected, CheckResult.Conclude([probe, client], HealthState.Announced).Outcome);
    }

    [Theory]
    [InlineData(RequestOutcome.FullSizeResponse, null, "Passed , 0 gaps")]
    [InlineData(RequestOutcome.ShortResponse, null, "Passed , 0 gaps")]
    [InlineData(RequestOutcome.Closed, null, "Passed , 1 gaps")]
    [InlineData(RequestOutcome.Reset, null, "Passed , 1 gaps")]
    [InlineData(null, null, "Passed , 1 gaps")]
    [InlineData(RequestOutcome.BodyMissing, null, "Failed ApplicationNoResponse, 0 gaps")]
    [InlineData(RequestOutcome.NoResponse, null, "Failed ApplicationNoResponse, 0 gaps")]
    [InlineData(RequestOutcome.NoResponse, "on node n1", "Failed ApplicationNoResponse, 0 gaps")]
    [InlineData(RequestOutcome.Unacknowledged, null, "Failed MtuBlackHole, 0 gaps")]
    public void Client_step_fails_for_a_request_without_a_response_and_lists_what_it_could_not_test(
        RequestOutcome? outcome, string? clusterLocation, string expected)
    {
        var target = CheckScenario.Read(CheckScenario.CreateLayer2("192.0.2.100", "n1")).Target with
        {
            Ports = [new PortKey(TransportProtocol.Tcp, 80)],
        };
        RequestResult[] requests = outcome is { } value ? [new RequestResult(80, value, 1448)] : [];

        var step = ClientEvaluator.Evaluate(target, target.Address, clusterLocation, [], requests);

        Assert.Equal(expected, $"{step.Status} {step.Reason}, {step.Gaps.Count} gaps");
    }

    [Theory]
    [InlineData(80, null, null, ApplicationProtocol.Http)]
    [InlineData(443, "p443", null, ApplicationProtocol.Tls)]
    [InlineData(3000, "http-web", null, ApplicationProtocol.Http)]
    [InlineData(80, "http", "https", ApplicationProtocol.Tls)]
    [InlineData(80, "http", "kubernetes.io/h2c", ApplicationProtocol.Unknown)]
    [InlineData(8080, "tcp-sink", null, ApplicationProtocol.Unknown)]
    [InlineData(5432, "postgres", null, ApplicationProtocol.Unknown)]
    public void Protocol_follows_from_appProtocol_then_the_name_then_the_number(
        int port, string? name, string? appProtocol, ApplicationProtocol expected) =>
        Assert.Equal(expected, ApplicationRequest.IdentifyProtocol(new ServicePort(name, "TCP", port, appProtocol)));

    [Theory]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n", true)]
    [InlineData("HTTP/1.0 200 OK\r\ncontent-length:5\r\nServer: x\r\n\r\nabcd", true)]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nabcde", false)]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n", false)]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length:\r\n\r\n", false)]
    [InlineData("SSH-2.0-OpenSSH\r\n", false)]
    public void Body_is_missing_only_if_the_headers_announce_more_bytes(string response, bool expected) =>
        Assert.Equal(expected, ApplicationRequest.IsBodyMissing(Encoding.ASCII.GetBytes(response)));

    [Fact]
    public void Gaps_with_the_same_cause_share_one_sentence()
    {
        var gaps = Enumerable.Range(1, 7).Select(number => new CoverageGap("The MTU", $"n{number}", "ICMP is blocked"));

        Assert.Equal(
            ["The MTU was not tested for n1, n2, n3, n4, n5 and 2 more, because ICMP is blocked."],
            CoverageGap.Summarize(gaps));
    }

    private static MtuEvaluator CreateMtuEvaluator(IpAddress? address = null)
    {
        var (target, planner) = CheckScenario.Read(CheckScenario.CreateLayer2("192.0.2.100", "n1"));
        var path = planner.GetOwnerPaths(planner.GetNeighborOrigins()[0], "n1", new MacAddress(1))[0];
        return new MtuEvaluator(
            new StepResult(CheckStep.Layer2Tcp, StepStatus.Passed, ""),
            target with { Address = address ?? target.Address }, path, planner.GetEchoTargets(path));
    }
}
