namespace Clarion.Testing.Sources;

/// <summary>Locates files in the repository checkout that this executable was built from.</summary>
public static class SourceTree
{
    /// <summary>The prefix that replaces the repository's root in source paths in a CI build.</summary>
    private const string MappedRoot = "/_/";

    /// <summary>The root of the checkout.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>
    /// The path of the <c>clarion</c> executable under test. The default is the JIT build. Set the environment variable
    /// <c>CLARION_EXECUTABLE</c> to test another executable, such as the Native AOT build.
    /// </summary>
    public static string Program =>
        Environment.GetEnvironmentVariable("CLARION_EXECUTABLE") ?? GetBuiltExecutable("src/cli/Clarion", "clarion");

    /// <summary>
    /// The path of the <c>clarion-lab</c> executable, which has the commands <c>lab</c> and <c>api-server</c>. A lab
    /// also reads <c>CLARION_EXECUTABLE</c> to select the executable for the components.
    /// </summary>
    public static string LabProgram => GetBuiltExecutable("tools/Clarion.LabCli", "clarion-lab");

    /// <summary>
    /// Returns the path of an executable that was built in the same configuration as the calling process.
    /// </summary>
    /// <param name="project">The project directory, relative to the root.</param>
    /// <param name="name">The file name of the executable.</param>
    public static string GetBuiltExecutable(string project, string name)
    {
        var framework = new DirectoryInfo(AppContext.BaseDirectory.TrimEnd('/'));
        return Path.Combine(Root, project, "bin", framework.Parent!.Name, framework.Name, name);
    }

    /// <summary>Returns the directory of a source file.</summary>
    /// <param name="source">The path that the compiler supplies through <c>[CallerFilePath]</c>.</param>
    public static string GetSourceFolder(string source) => Path.GetDirectoryName(
        source.StartsWith(MappedRoot, StringComparison.Ordinal)
            ? Path.Combine(Root, source[MappedRoot.Length..]) : source)!;

    private static string FindRoot()
    {
        for (var folder = AppContext.BaseDirectory; folder is not null; folder = Path.GetDirectoryName(folder))
        {
            if (File.Exists(Path.Combine(folder, "Clarion.slnx")))
                return folder;
        }

        throw new InvalidOperationException($"{AppContext.BaseDirectory} is not inside a checkout of the repository.");
    }
}
