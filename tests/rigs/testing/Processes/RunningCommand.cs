using System.Diagnostics;
using System.Text;
using Clarion.Testing.Sources;

namespace Clarion.Testing.Processes;

/// <summary>
/// A child process whose output is captured while it runs. Disposing this object kills the process and its children.
/// </summary>
public sealed class RunningCommand : IAsyncDisposable
{
    private readonly Command command;
    private readonly Process process = new();
    private readonly StringBuilder output = new();
    private readonly StringBuilder error = new();
    private readonly Task ioTask;

    internal RunningCommand(Command command)
    {
        this.command = command;
        var program = command.Program.Contains('/', StringComparison.Ordinal)
            ? command.Program
            : TestTools.GetProgram(command.Program);
        var startInfo = process.StartInfo = new ProcessStartInfo(program, command.Arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = command.WorkingDirectory ?? "",
        };
        foreach (var (name, value) in command.Environment)
            startInfo.Environment[name] = value;
        process.Start();
        ioTask = Task.WhenAll(
            ReadAsync(process.StandardOutput, output), ReadAsync(process.StandardError, error), WriteAsync());
    }

    /// <summary>The process ID.</summary>
    public int Id => process.Id;

    public bool HasExited => process.HasExited;

    /// <summary>The standard output so far.</summary>
    public string Output => GetSnapshot(output);

    /// <summary>The standard error output so far.</summary>
    public string Error => GetSnapshot(error);

    /// <summary>The number of characters written to standard output so far.</summary>
    public int OutputLength
    {
        get
        {
            lock (output)
                return output.Length;
        }
    }

    /// <summary>Removes the complete lines from <see cref="Output"/> and returns those that are not empty.</summary>
    public string[] TakeOutputLines()
    {
        lock (output)
        {
            var text = output.ToString();
            var length = text.LastIndexOf('\n') + 1;
            output.Remove(0, length);
            return text[..length].Split('\n', StringSplitOptions.RemoveEmptyEntries);
        }
    }

    /// <summary>Waits until the process has exited and all its output has been read.</summary>
    /// <exception cref="CommandFailedException">
    /// The process exceeded the command's time limit and was killed.
    /// </exception>
    public async Task<CommandResult> WaitAsync(CancellationToken cancellation)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(command.TimeLimit);
        try
        {
            await process.WaitForExitAsync(timeout.Token);
            await ioTask.WaitAsync(timeout.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            Kill();
            throw new CommandFailedException(
                $"{command}\ndid not exit within {command.TimeLimit.TotalSeconds} s\n{Output}{Error}");
        }

        return new CommandResult(command, process.ExitCode, Output, Error);
    }

    /// <summary>Kills the process and its children with SIGKILL.</summary>
    public void Kill()
    {
        if (!process.HasExited)
            process.Kill(entireProcessTree: true);
    }

    public async ValueTask DisposeAsync()
    {
        Kill();
        await process.WaitForExitAsync(CancellationToken.None);
        process.Dispose();
    }

    private static async Task ReadAsync(StreamReader reader, StringBuilder destination)
    {
        var buffer = new char[4096];
        try
        {
            for (int count; (count = await reader.ReadAsync(buffer)) > 0;)
            {
                lock (destination)
                    destination.Append(buffer, 0, count);
            }
        }
        catch (Exception exception) when (exception is ObjectDisposedException or IOException)
        {
            // The process was disposed while a grandchild still held the pipe open.
        }
    }

    private static string GetSnapshot(StringBuilder text)
    {
        lock (text)
            return text.ToString();
    }

    private async Task WriteAsync()
    {
        try
        {
            await process.StandardInput.WriteAsync(command.Input);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The process exited without reading its input.
        }
    }
}
