using System.Collections.Concurrent;
using System.Net.Sockets;
using Clarion.Linux.Namespaces;

namespace Clarion.Lab.Networks;

/// <summary>
/// A machine in a lab, implemented as a network namespace. This process creates the machine's sockets on a dedicated
/// thread that runs inside the namespace. The thread starts on first use.
/// </summary>
public sealed class Machine(string namespaceName) : IDisposable
{
    private readonly BlockingCollection<Task> workItems = [];
    private string? enterError;
    private int isStarted;

    public string NamespaceName => namespaceName;

    public Task<string> RunIpAsync(string arguments) => Tool.RunAsync($"ip -n {namespaceName} {arguments}");

    /// <summary>Runs several <c>ip</c> commands in the namespace as one batch.</summary>
    public Task RunIpBatchAsync(IEnumerable<string> commands) =>
        Tool.RunAsync(["ip", "-n", namespaceName, "-batch", "-"], string.Join('\n', commands) + "\n");

    /// <summary>Returns a command line that runs the given command in the namespace.</summary>
    public IReadOnlyList<string> WrapCommand(params IEnumerable<string> command) =>
        ["ip", "netns", "exec", namespaceName, .. command];

    /// <summary>Writes sysctl values under <c>/proc/sys/net</c>.</summary>
    /// <param name="values">The relative path and the value of each setting.</param>
    /// <exception cref="LabException">A setting does not exist or cannot be written.</exception>
    public Task SetSysctlsAsync(params (string Path, string Value)[] values) => RunAsync(() =>
    {
        foreach (var (path, value) in values)
            WriteSysctl(Path.Combine("/proc/sys/net", path), value);
        return true;
    });

    public Task<Socket> CreateSocketAsync(AddressFamily family, SocketType type, ProtocolType protocol) =>
        RunAsync(() => new Socket(family, type, protocol));

    /// <summary>Runs a short function on the thread inside the namespace.</summary>
    /// <exception cref="ObjectDisposedException">The machine has been disposed.</exception>
    public Task<T> RunAsync<T>(Func<T> function)
    {
        if (Interlocked.Exchange(ref isStarted, 1) == 0)
            new Thread(ProcessWorkItems) { IsBackground = true, Name = namespaceName }.Start();
        // If the thread failed to enter the namespace, it must not run the function in the host's network.
        var task = new Task<T>(
            () => enterError is null ? function() : throw new LabException(enterError),
            TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            workItems.Add(task);
            return task;
        }
        catch (InvalidOperationException)
        {
            return Task.FromException<T>(new ObjectDisposedException(namespaceName));
        }
    }

    /// <summary>Stops the thread. The namespace is not removed.</summary>
    public void Dispose() => workItems.CompleteAdding();

    private static void WriteSysctl(string path, string value)
    {
        try
        {
            File.WriteAllText(path, value);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new LabException($"cannot write {path}: {exception.Message} The lab requires IPv6 and, in a "
                + "container, privileged mode");
        }
    }

    private void ProcessWorkItems()
    {
        enterError = EnterNamespace();
        foreach (var item in workItems.GetConsumingEnumerable())
            item.RunSynchronously();
    }

    private string? EnterNamespace()
    {
        try
        {
            return NetworkNamespace.TryEnter(namespaceName, out var failure) ? null : $"{namespaceName}: {failure}";
        }
        catch (IOException exception)
        {
            return $"{namespaceName}: {exception.Message}";
        }
    }
}
