using System.Globalization;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Processes;

/// <summary>
/// A <c>clarion gateway-proxy</c> process that runs as if its container had a memory limit. The runtime limits the heap
/// to 75% of a cgroup's limit, and this class sets the same heap limit, which needs no privileges. The soft limit
/// on open files is 1,024, as with containerd 2 and CRI-O.
/// </summary>
internal sealed class ProxyProcess : IAsyncDisposable
{
    public const long MemoryLimitBytes = 256 << 20;

    private readonly HttpClient client = new();
    private readonly int healthPort = FreePorts.Take(1)[0];
    private readonly RunningCommand process;
    private long idleBytes;

    /// <param name="credentials">The directory with the proxy's certificate.</param>
    /// <param name="processorCount">The number of cores that the runtime assumes, or null for all.</param>
    public ProxyProcess(int controllerPort, string credentials, int? processorCount = null)
    {
        var command = new Command(
            "prlimit", "--nofile=1024:",
            SourceTree.Program, "gateway-proxy", $"--controller=127.0.0.1:{controllerPort}",
            $"--credentials={credentials}", $"--health-probe-port={healthPort}")
        {
            Environment = new Dictionary<string, string>
            {
                ["DOTNET_GCHeapHardLimit"] = $"{MemoryLimitBytes * 3 / 4:x}",
                ["DOTNET_PROCESSOR_COUNT"] = $"{processorCount ?? Environment.ProcessorCount}",
            },
        };
        process = command.Start();
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>
    /// Records the memory in use before an attack. It is not counted, because most of it belongs to the JIT compiler,
    /// which the released executable does not have.
    /// </summary>
    public void RecordIdleMemory() => idleBytes = ReadStatusBytes("VmRSS");

    /// <summary>Asserts that the process is running, and has never used more memory than its limit.</summary>
    public void AssertWithinMemoryLimit()
    {
        Assert.False(process.HasExited, process.Output + process.Error);
        var peakBytes = ReadStatusBytes("VmHWM") - idleBytes;
        TestContext.Current.TestOutputHelper?.WriteLine($"The memory grew by {peakBytes >> 20} MiB at its peak.");
        Assert.InRange(peakBytes, 0, MemoryLimitBytes);
    }

    /// <summary>Waits until the metrics show that the proxy has shed load for a reason.</summary>
    public Task WaitForSheddingAsync(string reason) => Eventually.WaitUntilAsync(
        $"the proxy sheds load with the reason {reason}", TimeSpan.FromMinutes(1),
        token => client.GetStringAsync($"http://127.0.0.1:{healthPort}/metrics", token),
        metrics => metrics.Contains($"load_shed_total{{reason=\"{reason}\"}}", StringComparison.Ordinal),
        Cancellation);

    public ValueTask DisposeAsync()
    {
        client.Dispose();
        return process.DisposeAsync();
    }

    private long ReadStatusBytes(string name)
    {
        var line = File.ReadLines($"/proc/{process.Id}/status")
            .First(line => line.StartsWith($"{name}:", StringComparison.Ordinal));
        return 1024 * long.Parse(line[(name.Length + 1)..^"kB".Length], CultureInfo.InvariantCulture);
    }
}
