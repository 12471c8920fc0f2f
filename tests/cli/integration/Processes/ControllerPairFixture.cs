using Clarion.Testing.Controllers;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Processes;

/// <summary>
/// Provides two controller processes for one test class. A pool is created before the controllers start.
/// </summary>
public sealed class ControllerPairFixture : IAsyncLifetime
{
    private ControllerPair? pair;

    /// <summary>
    /// The controllers. Accessing the property skips the test if the Kubernetes binaries are missing.
    /// </summary>
    public ControllerPair Pair
    {
        get
        {
            Assert.SkipWhen(pair is null, TestTools.KubernetesSkipReason);
            return pair;
        }
    }

    public async ValueTask InitializeAsync()
    {
        if (!TestTools.TryFindKubernetes(out var binariesFolder))
            return;
        pair = await ControllerPair.InstallAsync(binariesFolder, CancellationToken.None);
        await pair.CreateShellCommand(ServiceLoad.CreatePoolCommand).RunOrThrowAsync(CancellationToken.None);
        await pair.StartAsync(CancellationToken.None);
    }

    public ValueTask DisposeAsync() => pair?.DisposeAsync() ?? ValueTask.CompletedTask;
}
