using System.Globalization;
using Clarion.Lab.Networks;

namespace Clarion.Tests.Network.Topology;

/// <summary>
/// Creates network namespaces named <c>clarion-PID-N-MACHINE</c>. The process ID lets a later test run find namespaces
/// that a crashed run left behind.
/// </summary>
internal static class LabNamespaces
{
    private const string Prefix = "clarion-";

    private static readonly Lazy<Task> StaleNamespaceCleanup = new(RemoveStaleNamespacesAsync);
    private static int lastId;

    /// <summary>
    /// Returns a unique prefix for the namespaces of one test network. The caller appends the machine name.
    /// </summary>
    public static string CreatePrefix() => string.Create(
        CultureInfo.InvariantCulture, $"{Prefix}{Environment.ProcessId}-{Interlocked.Increment(ref lastId)}-");

    /// <summary>Creates a namespace. The first call removes namespaces left behind by crashed test runs.</summary>
    public static async Task AddAsync(string name)
    {
        await StaleNamespaceCleanup.Value;
        await Namespaces.AddAsync(name);
    }

    private static async Task RemoveStaleNamespacesAsync()
    {
        foreach (var name in Namespaces.Find(Prefix))
        {
            if (GetOwnerProcessId(name) is { } owner && !IsAlive(owner))
                await Namespaces.DeleteAsync(name);
        }
    }

    private static int? GetOwnerProcessId(string name) =>
        int.TryParse(name.Split('-')[1], NumberStyles.None, CultureInfo.InvariantCulture, out var owner)
            ? owner
            : null;

    private static bool IsAlive(int processId) => Directory.Exists($"/proc/{processId}");
}
