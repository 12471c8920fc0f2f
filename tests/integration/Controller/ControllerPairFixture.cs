using Clarion.Testing.Controllers;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Controller;

/// <summary>Two controllers for the tests of one class, and a pool that was applied before they ran.</summary>
public sealed class ControllerPairFixture : IAsyncLifetime
{
    public ControllerPair Pair { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        if (!TestTools.TryFindKubernetes(out var programs))
            Assert.Skip(TestTools.KubernetesSkipReason);
        Pair = await ControllerPair.InstallAsync(programs, CancellationToken.None);
        await Pair.Typed(ServiceLoad.CreatePool).RunOrThrowAsync(CancellationToken.None);
        await Pair.StartAsync(CancellationToken.None);
    }

    public ValueTask DisposeAsync() => Pair?.DisposeAsync() ?? ValueTask.CompletedTask;
}
