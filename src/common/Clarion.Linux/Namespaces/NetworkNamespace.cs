using Clarion.Linux.Interop;

namespace Clarion.Linux.Namespaces;

/// <summary>Enters network namespaces (network_namespaces(7)). Requires CAP_SYS_ADMIN.</summary>
public static class NetworkNamespace
{
    /// <summary>The directory in which <c>ip netns</c> stores named namespaces.</summary>
    public const string Folder = "/run/netns";

    /// <summary>
    /// Moves the calling thread into a namespace. Sockets that the thread creates afterward stay in that namespace,
    /// even when other threads use them. Call this method only on a dedicated thread, never on a thread pool thread.
    /// </summary>
    public static bool TryEnter(string name, out LinuxFailure failure)
    {
        using var file = File.OpenHandle(Path.Combine(Folder, name));
        var hasEntered = LibC.SetNs(file, LibC.CLONE_NEWNET) == 0;
        failure = hasEntered ? default : new LinuxFailure(LinuxOperation.EnterNamespace, LibC.LastErrno);
        return hasEntered;
    }
}
