using System.Globalization;

namespace Clarion.Linux.Interop;

/// <summary>Reads the kernel's counters for this network namespace from files under /proc/net.</summary>
internal static class KernelCounters
{
    /// <summary>
    /// Reads a group of counters from a file in which each group has a line of names and a line of values.
    /// </summary>
    /// <param name="group">The group name including its colon, for example <c>TcpExt:</c>.</param>
    /// <returns>
    /// A function that returns the value of a named counter, or 0 if this kernel does not have the counter.
    /// </returns>
    public static Func<string, long> ReadGroup(string file, string group)
    {
        var lines = File.ReadLines(file).Where(line => line.StartsWith(group + " ", StringComparison.Ordinal))
            .Select(line => line.Split(' ')).ToList();
        if (lines is not [var names, var values])
            return _ => 0;

        return name =>
        {
            var index = Array.IndexOf(names, name);
            return index > 0 ? long.Parse(values[index], CultureInfo.InvariantCulture) : 0;
        };
    }

    /// <summary>
    /// Reads a counter from a file that has one name and value per line. Returns 0 if the file or the counter is
    /// missing.
    /// </summary>
    public static long Read(string file, string name)
    {
        if (!File.Exists(file))
            return 0;
        var line = File.ReadLines(file).FirstOrDefault(line => line.StartsWith(name + " ", StringComparison.Ordinal)
            || line.StartsWith(name + "\t", StringComparison.Ordinal));
        return line is null ? 0 : long.Parse(line.AsSpan(name.Length), NumberStyles.AllowLeadingWhite
            | NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture);
    }
}
