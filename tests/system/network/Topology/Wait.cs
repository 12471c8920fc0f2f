using Clarion.Primitives;

namespace Clarion.Tests.Network.Topology;

/// <summary>Polls for a condition that cannot be awaited directly, such as kernel state.</summary>
internal static class Wait
{
    /// <summary>The timeout for every condition. It allows for a busy machine.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    public static async Task UntilAsync(Func<Task<bool>> condition, Func<Task<string>> getFailureMessage)
    {
        var deadline = Instant.Now(TimeProvider.System) + DefaultTimeout;
        while (!await condition())
        {
            if (Instant.Now(TimeProvider.System) > deadline)
                Assert.Fail(await getFailureMessage());
            await Task.Delay(PollInterval, TimeProvider.System, TestContext.Current.CancellationToken);
        }
    }
}
