namespace Clarion.Tests.Network.ControlPlane.Faults;

/// <summary>Three control-plane nodes that the fault tests share, because API servers start slowly.</summary>
public sealed class SharedControlPlane : IAsyncDisposable
{
    private Task? start;

    internal ControlPlaneLan Lan { get; } = new();

    public ValueTask DisposeAsync() => Lan.DisposeAsync();

    /// <summary>Provides ready API servers on an intact network without agents.</summary>
    internal async Task PrepareAsync()
    {
        start ??= Lan.StartAsync(nodeCount: 3);
        await start;
        await Lan.ResetAsync();
    }
}

/// <summary>The fault tests run alone, because an API server that is starved of CPU time loses the VIP.</summary>
[CollectionDefinition(nameof(VipFaultTestGroup), DisableParallelization = true)]
public sealed class VipFaultTestGroup : ICollectionFixture<SharedControlPlane>;
