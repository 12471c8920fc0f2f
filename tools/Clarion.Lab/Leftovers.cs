using Clarion.Lab.Networks;

namespace Clarion.Lab;

/// <summary>
/// Finds and removes the namespaces and files of a lab. Removal happens only while the lab's lock is held.
/// </summary>
public static class Leftovers
{
    /// <summary>Lists the namespaces and the folder of a lab, whether or not it is running.</summary>
    public static IReadOnlyList<string> Find(string name)
    {
        var folder = LabFolder.GetPath(name);
        return [.. Namespaces.Find(LabNetwork.GetNamespacePrefix(name)),
            .. Directory.Exists(folder) ? [folder] : (string[])[]];
    }

    /// <summary>Removes the leftovers of a lab that is no longer running.</summary>
    /// <returns>
    /// Whether there were leftovers, or <c>null</c> if another process is running or removing the lab.
    /// </returns>
    /// <exception cref="LabException">A namespace or the folder cannot be removed.</exception>
    /// <exception cref="IOException">A folder cannot be created or removed.</exception>
    /// <exception cref="UnauthorizedAccessException">Access to a folder is denied.</exception>
    public static async Task<bool?> TryRemoveAsync(string name)
    {
        using var labLock = LabLock.TryAcquire(LabFolder.GetLockPath(name));
        if (labLock is null)
            return null;
        var hadLeftovers = Find(name).Count > 0;
        await LabNetwork.RemoveNamespacesAsync(name);
        LabFolder.Remove(name);
        return Find(name) is { Count: > 0 } remaining
            ? throw new LabException($"Cannot remove {string.Join(", ", remaining)}.")
            : hadLeftovers;
    }
}
