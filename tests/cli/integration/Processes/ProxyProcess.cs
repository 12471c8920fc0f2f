using System.Globalization;
using System.Text.RegularExpressions;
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
    /// <param name="openFileLimit">The hard limit on open files, or null to inherit it.</param>
    /// <param name="environment">Additional environment variables.</param>
    public ProxyProcess(
        int controllerPort, string credentials, int? processorCount = null, int? openFileLimit = null,
        Dictionary<string, string>? environment = null)
    {
        var command = new Command(
            "prlimit", $"--nofile=1024:{openFileLimit}",
            SourceTree.Program, "gateway-proxy", $"--controller=127.0.0.1:{controllerPort}",
            $"--credentials={credentials}", $"--health-probe-port={healthPort}")
        {
            Environment = new Dictionary<string, string>(environment ?? [])
            {
                ["DOTNET_GCHeapHardLimit"] = $"{MemoryLimitBytes * 3 / 4:x}",
                ["DOTNET_PROCESSOR_COUNT"] = $"{processorCount ?? Environment.ProcessorCount}",
            },
        };
        process = command.Start();
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>
    /// Records the memory that a JIT build uses before an attack. It is not counted, because most of it belongs to the
    /// compiler. For a native executable, only its mapped files are not counted, which the kernel can reclaim.
    /// </summary>
    public void RecordIdleMemory() =>
        idleBytes = ReadStatusBytes(File.Exists($"{SourceTree.Program}.dll") ? "VmRSS" : "RssFile");

    /// <summary>Asserts that the process is running, and has never used more memory than its limit.</summary>
    public void AssertWithinMemoryLimit()
    {
        Assert.False(process.HasExited, process.Output + process.Error);
        var peakBytes = ReadStatusBytes("VmHWM") - idleBytes;
        TestContext.Current.TestOutputHelper?.WriteLine($"The proxy used {peakBytes >> 20} MiB at its peak.");
        Assert.InRange(peakBytes, 0, MemoryLimitBytes);
        // At its heap limit, the process can survive with failed allocations.
        Assert.DoesNotContain(nameof(OutOfMemoryException), process.Output + process.Error, StringComparison.Ordinal);
    }

    /// <summary>Returns the labels and the count for each reason for which the proxy has shed load.</summary>
    public async Task<string[]> GetSheddingAsync()
    {
        var metrics = await client.GetStringAsync($"http://127.0.0.1:{healthPort}/metrics", Cancellation);
        return [.. Regex.Matches(metrics, "(?<=load_shed_total){.*} [1-9].*").Select(match => match.Value)];
    }

    /// <summary>Waits until the metrics show that the proxy has shed load for a reason.</summary>
    public Task WaitForSheddingAsync(string reason) => Eventually.WaitUntilAsync(
        $"the proxy sheds load with the reason {reason}", TimeSpan.FromMinutes(1),
        _ => GetSheddingAsync(),
        counts => counts.Any(count => count.Contains($"\"{reason}\"", StringComparison.Ordinal)),
        Cancellation);

    public ValueTask DisposeAsync()
    {
        if (process.HasExited)
            TestContext.Current.TestOutputHelper?.WriteLine($"The proxy has exited:\n{process.Output}{process.Error}");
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
