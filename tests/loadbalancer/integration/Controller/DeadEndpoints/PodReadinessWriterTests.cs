using Clarion.Controller.DeadEndpoints;
using Clarion.Placement.DeadEndpoints;
using Clarion.Primitives;
using Clarion.Testing.Clocks;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.DeadEndpoints;

public sealed class PodReadinessWriterTests
{
    private const string ReadyPod = """
        {"metadata":{"namespace":"t","name":"web","uid":"1","resourceVersion":"1"},"spec":{"nodeName":"dead"},
         "status":{"conditions":[{"type":"Ready","status":"True"}]}}
        """;

    [Fact]
    public async Task Pod_is_marked_although_an_admission_webhook_on_the_dead_node_delays_the_write()
    {
        var time = new ManualTime();
        using var server = new ScriptedServer();
        await using var client = server.Then(200, ReadyPod).ThenAfter(time, TimeSpan.FromSeconds(3.5), 200, ReadyPod)
            .CreateClient(time);
        var removal = new PodRemoval(new PodIdentity("t", "web", "1"), new NodeName("dead"), []);

        var result = await new PodReadinessWriter(client, time).MarkNotReadyAsync(
            removal, "The node is dead.", TestContext.Current.CancellationToken);

        Assert.IsType<RemovalResult.Marked>(result);
    }
}
