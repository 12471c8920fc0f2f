namespace Clarion.Testing.Clusters;

/// <summary>
/// Lets only one test run at a time use the test cluster, because the cluster's names and addresses are fixed. Each run
/// of <c>tests/rigs/cluster/isolated</c> has a private /run, and therefore a separate lock and a separate cluster.
/// </summary>
internal static class ClusterLock
{
    private const string Path = "/run/clarion-cluster.lock";
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>Waits for the lock. It is released when the result is disposed or the process exits.</summary>
    public static async Task<IDisposable> AcquireAsync(CancellationToken cancellation)
    {
        for (var hasLogged = false; ; hasLogged = true)
        {
            try
            {
                return new FileStream(Path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException) when (!cancellation.IsCancellationRequested)
            {
                if (!hasLogged)
                    await Console.Error.WriteLineAsync(
                        $"cluster: waiting for another test run to release {Path}", cancellation);
                await Task.Delay(RetryInterval, TimeProvider.System, cancellation);
            }
        }
    }
}
