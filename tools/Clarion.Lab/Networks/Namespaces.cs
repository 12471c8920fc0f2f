using System.Globalization;
using Clarion.Linux.Namespaces;

namespace Clarion.Lab.Networks;

/// <summary>Manages named network namespaces with <c>ip netns</c>.</summary>
public static class Namespaces
{
    /// <summary>Creates named network namespaces.</summary>
    /// <remarks>
    /// After creating each namespace, <c>ip</c> switches back to the network namespace that it started in. Inside a
    /// user namespace, <c>ip</c> is not allowed to re-enter the host's network namespace, so it is started in a
    /// temporary one.
    /// </remarks>
    public static Task AddAsync(params IReadOnlyList<string> names) => Tool.RunAsync(
        ["unshare", "--net", "ip", "-batch", "-"], string.Concat(names.Select(name => $"netns add {name}\n")));

    /// <summary>Removes a namespace and its links. A missing namespace is not an error.</summary>
    public static Task DeleteAsync(string name) => Tool.TryRunAsync(["ip", "netns", "delete", name]);

    /// <summary>
    /// Lists the namespaces whose names start with a prefix. The list is empty for an unprivileged process, which
    /// cannot own named namespaces.
    /// </summary>
    public static IReadOnlyList<string> Find(string prefix) =>
        Environment.IsPrivilegedProcess && Directory.Exists(NetworkNamespace.Folder)
            ? [.. Directory.EnumerateFiles(NetworkNamespace.Folder, prefix + "*").Select(Path.GetFileName)!.Order()!]
            : [];

    public static async Task<IReadOnlyList<int>> GetProcessIdsAsync(string name)
    {
        var (exitCode, output) = await Tool.TryRunAsync(["ip", "netns", "pids", name]);
        if (exitCode != 0)
            return [];
        return
        [
            .. output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => int.Parse(line, NumberStyles.None, CultureInfo.InvariantCulture)),
        ];
    }
}
