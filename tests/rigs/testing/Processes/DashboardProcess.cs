using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Testing.Processes;

/// <summary>A running <c>clarion dashboard</c> process and the link that it printed.</summary>
public sealed record DashboardProcess(RunningCommand Process, string Link) : IAsyncDisposable
{
    public static async Task<DashboardProcess> StartAsync(string kubeconfig, CancellationToken cancellation)
    {
        var process = new Command(SourceTree.Program, "dashboard", "--kubeconfig", kubeconfig).Start();
        try
        {
            await Eventually.WaitUntilAsync(
                "clarion dashboard prints its link", TimeSpan.FromMinutes(1), _ => Task.FromResult(process.Error),
                _ => process.Output.EndsWith('\n'), cancellation);
            return new DashboardProcess(process, process.Output.Trim());
        }
        catch
        {
            await process.DisposeAsync();
            throw;
        }
    }

    public ValueTask DisposeAsync() => Process.DisposeAsync();
}
