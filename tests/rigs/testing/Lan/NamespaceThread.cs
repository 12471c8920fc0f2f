using System.Runtime.InteropServices;
using Clarion.Testing.Clusters;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Testing.Lan;

/// <summary>
/// Runs a function on a dedicated thread in a host's network namespace. Sockets that the function creates stay in that
/// namespace.
/// </summary>
public static partial class NamespaceThread
{
    private const int CLONE_NEWNET = 0x40000000;

    public static Task<T> RunAsync<T>(LabHost host, Func<T> work)
    {
        var completion = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        var thread = new Thread(() =>
        {
            try
            {
                Enter(host);
                completion.SetResult(work());
            }
            catch (Exception exception)
            {
                completion.SetException(exception);
            }
        })
        { IsBackground = true };
        thread.Start();
        return completion.Task;
    }

    private static void Enter(LabHost host)
    {
        using var handle = File.OpenHandle(host.NetworkNamespace);
        if (SetNamespace(handle, CLONE_NEWNET) != 0)
            throw new IOException($"Cannot enter {host.NetworkNamespace}: errno {Marshal.GetLastPInvokeError()}.");
    }

    [LibraryImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static partial int SetNamespace(SafeFileHandle file, int kind);
}
