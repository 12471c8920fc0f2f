using Clarion.Testing.Controllers;

namespace Clarion.Tests.Integration.Processes;

/// <summary>
/// Provides two controller processes for one test class. A pool is created before the controllers start.
/// </summary>
public sealed class ControllerPairFixture : SkippingFixture
{
    private ControllerPair? pair;

    /// <summary>
    /// The controllers. Accessing the property skips the test if the Kubernetes binaries are missing.
    /// </summary>
    public ControllerPair Pair => GetOrSkip(pair);

    protected override async Task StartAsync()
    {
        pair = await ControllerPair.InstallAsync(CancellationToken.None);
        await pair.CreateShellCommand(ServiceLoad.CreatePoolCommand).RunOrThrowAsync(CancellationToken.None);
        await pair.StartAsync(CancellationToken.None);
    }

    public override ValueTask DisposeAsync() => pair?.DisposeAsync() ?? ValueTask.CompletedTask;
}
