using System.Text.Json.Nodes;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.Allocation;

/// <summary>Tests Services with values that the API server accepts but .NET cannot deserialize.</summary>
public abstract class UnreadableServiceTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : UnreadableServiceTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ControllerApiServerFixture api) : UnreadableServiceTests(api);

    [Fact]
    public async Task Timestamp_in_year_0_in_one_Service_does_not_block_allocation()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/24");
        await harness.CreateServiceAsync("malformed");
        await harness.PatchServiceStatusAsync("malformed",
            """
            {"status": {"loadBalancer": {"ingress": [{"ip": "10.89.0.0"}]}, "conditions": [
              {"type": "example.com/Odd", "status": "True", "reason": "Fine", "message": "m",
               "lastTransitionTime": "0000-01-01T00:00:00Z"}]}}
            """);
        harness.StartController();
        await harness.CreateServiceAsync("web");

        await harness.WaitForIpsAsync("web", "10.89.0.1");
        await harness.WaitForIpsAsync("malformed", "10.89.0.0");
        Assert.Contains("0000-01-01T00:00:00Z", await harness.ReadServiceAsync("malformed"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unreadable_Service_keeps_its_IP_and_other_Services_are_allocated()
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.0/30");
        await using (harness.StartController())
        {
            await harness.CreateServiceAsync("malformed", CreateSpecWithPort(7777));
            await harness.WaitForIpsAsync("malformed", "10.89.0.0");
        }

        harness.StartControllerWithCorruptPorts();
        await harness.CreateServiceAsync("first");
        await harness.WaitForIpsAsync("first", "10.89.0.1");
        await harness.CreateServiceAsync("second");
        await harness.WaitForIpsAsync("second", "10.89.0.2");
        await harness.PatchServiceAsync("second", """{"spec": {"ports": [{"port": 7777}]}}""");
        await harness.CreateServiceAsync("third");
        await harness.WaitForIpsAsync("third", "10.89.0.3");

        await harness.WaitForIpsAsync("malformed", "10.89.0.0");
        await harness.WaitForIpsAsync("second", "10.89.0.2");
        Assert.Equal(
            [
                $"Ignoring part of services {harness.Namespace}/malformed",
                $"Ignoring part of services {harness.Namespace}/second",
            ],
            harness.Logs.Warnings.Select(warning => warning.Split(": ")[0]));
    }

    private static JsonObject CreateSpecWithPort(int port) =>
        new JsonObject() { ["ports"] = new JsonArray(new JsonObject { ["port"] = port }) };
}
