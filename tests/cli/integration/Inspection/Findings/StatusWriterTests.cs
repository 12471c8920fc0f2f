using System.Text.Json.Nodes;
using Clarion.Api.Vocabulary;
using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Inspection.Findings;

/// <summary>Tests the CLI while another load balancer has replaced the IPs in a Service's status.</summary>
public sealed class StatusWriterTests
{
    [Theory]
    [InlineData("warnings")]
    [InlineData("explain web")]
    public async Task Command_names_the_controller_that_overwrote_the_status(string command)
    {
        await using var api = await RecordedApiServer.StartAsync("healthy");
        api.Modify("Service", "web", service =>
        {
            service["metadata"]!["annotations"]![Annotations.AddressRecord] = "service=shop/web ips=192.0.2.1";
            service["metadata"]!["managedFields"] = JsonNode.Parse(
                """[{"manager": "other-lb", "fieldsV1": {"f:status": {"f:loadBalancer": {"f:ingress": {}}}}}]""");
            service["status"]!["loadBalancer"]!["ingress"] =
                JsonNode.Parse("""[{"ip": "198.51.100.11"}, {"ip": "198.51.100.12"}]""");
        });

        var run = await RecordedCli.RunAsync(api, command);

        Assert.Contains("other-lb", run.Output, StringComparison.Ordinal);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }
}
