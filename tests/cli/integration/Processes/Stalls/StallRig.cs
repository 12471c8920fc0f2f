using Clarion.Routing.Distribution;
using Clarion.Tests.Integration.Proxy.Support;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Processes.Stalls;

/// <summary>Runs a proxy process with small limits, a bystander and the bystander's backends.</summary>
internal sealed class StallRig : IAsyncDisposable
{
    public const int OpenFileLimit = 4_096;

    private readonly DistributionRig distribution = new();
    private readonly SemaphoreSlim workers = new(32);
    private ProxyProcess? proxy;

    private StallRig(StallState state)
    {
        Routes = new StallRoutes(state);
        Bystander = new Bystander(Routes);
    }

    public StallRoutes Routes { get; }

    public Bystander Bystander { get; }

    /// <summary>The bystander's application. Each request occupies one of its workers until the body is read.</summary>
    public TestBackend Application { get; private set; } = null!;

    public TestBackend Echo { get; private set; } = null!;

    public static async Task<StallRig> CreateAsync(StallState state)
    {
        var rig = new StallRig(state);
        rig.Application = await TestBackend.StartAsync(rig.RespondAsync);
        rig.Echo = await TestBackend.StartAsync();
        return rig;
    }

    /// <param name="server">The endpoint that the attacked routes use.</param>
    public async Task<ProxyProcess> StartProxyAsync(string server)
    {
        var replica = distribution.StartReplica(isLeader: true);
        var snapshot = Routes.CreateSnapshot(Application.Endpoint, Echo.Endpoint, server);
        replica.Source.Publish(PartitionedSnapshot.Create(snapshot));
        proxy = new ProxyProcess(replica.Port, distribution.Folder, openFileLimit: OpenFileLimit);
        await Bystander.StartAsync();
        proxy.RecordIdleMemory();
        return proxy;
    }

    /// <summary>Asserts that the attack in progress does no harm. It uses none of the proxy's own accounting.</summary>
    public async Task AssertUnharmedAsync()
    {
        for (var i = 0; i < 3; i++)
        {
            await Task.Delay(StalledSockets.TrickleInterval / 2, TimeProvider.System);
            await Bystander.VisitAsync();
        }

        await Bystander.CheckWebSocketsAsync();
        Assert.Multiple(
            () => Assert.False(Bystander.Failures.Any(), string.Join('\n', Bystander.Failures)),
            () => proxy?.AssertWithinMemoryLimit());
    }

    public async ValueTask DisposeAsync()
    {
        Bystander.Dispose();
        if (proxy is not null)
            await proxy.DisposeAsync();
        await Application.DisposeAsync();
        await Echo.DisposeAsync();
        await distribution.DisposeAsync();
        workers.Dispose();
    }

    private async Task RespondAsync(HttpContext context)
    {
        await workers.WaitAsync(context.RequestAborted);
        try
        {
            using var reader = new StreamReader(context.Request.Body);
            var body = await reader.ReadToEndAsync(context.RequestAborted);
            await context.Response.WriteAsync($"received {body}", context.RequestAborted);
        }
        finally
        {
            workers.Release();
        }
    }
}
