using Clarion.Linux.Processes;
using Microsoft.Extensions.Logging;

namespace Clarion.Components;

/// <summary>Performs the startup steps that all components share.</summary>
internal static class ComponentProcess
{
    public static void Initialize(string component, ILogger logger)
    {
        Log.Starting(logger, component, Logging.Version);
        // containerd 2, CRI-O and systemd set a soft limit of 1,024. Unlike the JIT runtime, Native AOT keeps it.
        if (CurrentProcess.RaiseOpenFileLimit() is { } error)
            Log.OpenFileLimitNotRaised(logger, error);
    }
}
