using System.Diagnostics;
using System.Threading.Channels;
using Clarion.Linux.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Network.Topology;

/// <summary>
/// A process in a network namespace. Tests control the process through standard input and output. It is usually the
/// test host (tests/system/network/host), which exits when its input closes and therefore cannot outlive a crashed
/// test.
/// </summary>
internal sealed class NamespacedProcess : IAsyncDisposable
{
    private readonly Process process;
    private readonly Channel<string> lines = Channel.CreateUnbounded<string>();
    private readonly List<string> consumedLines = [];

    public NamespacedProcess(Process process)
    {
        this.process = process;
        process.OutputDataReceived += (_, line) => OnOutputLine(line.Data);
        process.ErrorDataReceived += (_, line) => lines.Writer.TryWrite($"error {line.Data}");
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    public static string HostExecutable =>
        SourceTree.GetBuiltExecutable("tests/system/network/host", "Clarion.LabHost");

    public Task WriteLineAsync(string line) => process.StandardInput.WriteLineAsync(line);

    /// <summary>Waits for an output line with the given prefix and skips earlier lines.</summary>
    public Task<string> WaitForLineAsync(string prefix) =>
        WaitForLineAsync(line => line.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>
    /// Waits for an output line that matches the predicate and skips earlier lines. Fails the test on timeout or if the
    /// output ends.
    /// </summary>
    public async Task<string> WaitForLineAsync(Func<string, bool> predicate)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        timeout.CancelAfter(Wait.DefaultTimeout);
        try
        {
            while (true)
            {
                var line = await lines.Reader.ReadAsync(timeout.Token);
                consumedLines.Add(line);
                if (predicate(line))
                    return line;
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or ChannelClosedException)
        {
            Assert.Fail(
                $"The expected line did not appear. Recent output:\n{string.Join('\n', consumedLines.TakeLast(40))}");
            throw;
        }
    }

    /// <summary>Consumes and returns all output lines that have not been read yet.</summary>
    public List<string> DrainLines()
    {
        var unread = new List<string>();
        while (lines.Reader.TryRead(out var line))
            unread.Add(line);
        consumedLines.AddRange(unread);
        return unread;
    }

    /// <summary>
    /// Counts the output lines that contain the given text, including lines that earlier waits skipped.
    /// </summary>
    public int CountLines(string text)
    {
        DrainLines();
        return consumedLines.Count(line => line.Contains(text, StringComparison.Ordinal));
    }

    /// <summary>Returns all output lines so far.</summary>
    public List<string> GetLines()
    {
        DrainLines();
        return [.. consumedLines];
    }

    /// <summary>Returns the total CPU time that the process has used.</summary>
    public TimeSpan GetCpuTime()
    {
        process.Refresh();
        return process.TotalProcessorTime;
    }

    /// <summary>Suspends the process with SIGSTOP.</summary>
    public void Pause() => ProcessSignal.Pause(process.Id);

    /// <summary>Resumes the process with SIGCONT.</summary>
    public void Resume() => ProcessSignal.Resume(process.Id);

    /// <summary>Sends SIGTERM and waits for the process to exit.</summary>
    public async Task TerminateAsync()
    {
        ProcessSignal.Terminate(process.Id);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken).WaitAsync(Wait.DefaultTimeout);
    }

    /// <summary>Closes standard input and waits for the process to exit.</summary>
    public async Task StopAsync()
    {
        process.StandardInput.Close();
        await process.WaitForExitAsync(TestContext.Current.CancellationToken).WaitAsync(Wait.DefaultTimeout);
    }

    public async ValueTask DisposeAsync()
    {
        if (!process.HasExited)
            process.Kill();
        await process.WaitForExitAsync();
        process.Dispose();
    }

    private void OnOutputLine(string? line)
    {
        if (line is null)
            lines.Writer.TryComplete();
        else
            lines.Writer.TryWrite(line);
    }
}
