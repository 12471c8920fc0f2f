namespace Clarion.Testing.Sources;

/// <summary>
/// Locates the external programs and data files of the tests. Every method skips the calling test if an item is
/// missing, by throwing a <see cref="MissingPrerequisiteException"/>.
/// </summary>
public static class TestTools
{
    private static readonly string Folder = Environment.GetEnvironmentVariable("CLARION_TOOLS") is { Length: > 0 } path
        ? Path.GetFullPath(path)
        : Path.Combine(SourceTree.Root, "artifacts", "tools", "default");

    /// <summary>Occurs when a test requests an item, with the item's name. A handler can throw to reject it.</summary>
    public static event Action<string>? Requested;

    private static string? InheritedSearchPath => Environment.GetEnvironmentVariable("PATH");

    /// <summary>Returns the path of an item that <c>tests/rigs/runner/install</c> downloads.</summary>
    /// <param name="name">The name of the item, such as <c>helm</c> or <c>gateway-api/standard.yaml</c>.</param>
    public static string GetPath(string name)
    {
        Requested?.Invoke(name);
        var path = Path.Combine(Folder, name);
        return Path.Exists(path)
            ? path
            : throw new MissingPrerequisiteException(
                $"{name} is missing. Run tests/rigs/runner/install, which installs it or reports why it cannot.");
    }

    /// <summary>Returns the value of PATH for a script that runs the given downloaded tools by name.</summary>
    public static string GetSearchPath(params string[] names)
    {
        foreach (var name in names)
            _ = GetPath(name);
        return $"{Folder}:{InheritedSearchPath}";
    }

    /// <summary>Returns the path of a program that comes from a package of the distribution.</summary>
    public static string GetProgram(string name)
    {
        Requested?.Invoke(name);
        var folders = $"{InheritedSearchPath}:/usr/sbin:/sbin".Split(':');
        return folders.Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists)
            ?? throw new MissingPrerequisiteException(name == "node"
                ? "node is missing. Install Node.js 26, and put it on the PATH."
                : $"{name} is missing. On Debian or Ubuntu, install it with sudo tests/rigs/runner/packages.");
    }

    /// <summary>Declares the programs of the distribution that a script runs by name.</summary>
    public static void RequirePrograms(params string[] names)
    {
        foreach (var name in names)
            _ = GetProgram(name);
    }

    /// <summary>Declares that a test needs root.</summary>
    /// <param name="purpose">What needs root, such as <c>raw sockets</c>.</param>
    public static void RequireRoot(string purpose)
    {
        Requested?.Invoke("root");
        if (!Environment.IsPrivilegedProcess)
            throw new MissingPrerequisiteException($"The test needs root for {purpose}. Run the tests with sudo.");
    }
}
