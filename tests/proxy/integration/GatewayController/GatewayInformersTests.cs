using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.GatewayController;

[NeedsApiServer]
public sealed class GatewayInformersTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task First_snapshot_waits_for_every_forbidden_resource_except_Nodes()
    {
        await using var server = await LocalApiServer.StartAsync();
        await server.RunKubectlAsync("create serviceaccount limited", null, Cancellation);
        var token = (await server.RunKubectlAsync("create token limited", null, Cancellation)).Trim();
        await using var client = KubernetesClient.Connect(
            server.CreateConfiguration(token: token), TimeProvider.System, NullLoggerFactory.Instance);
        var informers = new GatewayInformers(client, "default", TimeProvider.System, NullLogger.Instance);
        Assert.Contains(informers.Nodes, informers.Unsynced);
        await using var tasks = new BackgroundTasks();
        tasks.Start(informers.Nodes.RunAsync);
        tasks.Start(informers.Services.RunAsync);

        await Eventually.WaitUntilAsync(
            "both lists have failed", TimeSpan.FromMinutes(1),
            _ => Task.FromResult(informers.Nodes.Error is not null && informers.Services.Error is not null),
            hasFailed => hasFailed, Cancellation);

        Assert.DoesNotContain(informers.Nodes, informers.Unsynced);
        Assert.Contains(informers.Services, informers.Unsynced);
    }
}
