using System.Runtime.CompilerServices;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>
/// A file in <c>Cases</c>. It has a comment that states what the case proves, the input, a line of ten hyphens, and
/// the expected exit code and report. A line <c># Arguments: ...</c> replaces the default arguments, <c>-o json</c>.
/// </summary>
internal sealed record CaseFile(string Name, string Input, string Expected)
{
    private const string Separator = "----------\n";
    private const string ArgumentsPrefix = "# Arguments: ";

    private static readonly string Folder = GetFolder();

    public string[] Arguments => Input.Split('\n')
        .FirstOrDefault(line => line.StartsWith(ArgumentsPrefix, StringComparison.Ordinal))
        ?[ArgumentsPrefix.Length..].Split(' ') ?? ["-o", "json"];

    /// <summary>Returns the names of all files, so that a file that is not a case fails the test.</summary>
    public static IEnumerable<string> FindNames() => Directory.EnumerateFiles(Folder, "*", SearchOption.AllDirectories)
        .Select(path => Path.GetRelativePath(Folder, path)).Order(StringComparer.Ordinal);

    public static CaseFile Read(string name)
    {
        var parts = File.ReadAllText(Path.Combine(Folder, name)).Split(Separator, 2);
        var lines = parts[0].Split('\n');
        Assert.True(lines[0].StartsWith("# ", StringComparison.Ordinal), $"{name} does not state what it proves.");
        Assert.True(Array.Exists(lines, line => line is not ("" or ['#', ..])), $"{name} has no input.");
        return new CaseFile(name, parts[0], parts.ElementAtOrDefault(1) ?? "");
    }

    /// <summary>Compares a report with the expected one. With <c>CLARION_UPDATE=1</c>, rewrites that instead.</summary>
    public void Verify(string report)
    {
        if (report == Expected)
            return;
        if (Golden.IsUpdating)
        {
            File.WriteAllText(Path.Combine(Folder, Name), $"{Input.TrimEnd('\n')}\n{Separator}{report}");
            return;
        }

        Assert.Fail($"The report for {Name} has changed. To accept it, run the test with {Golden.UpdateVariable}=1.\n"
            + LineDiff.Format(Expected, report));
    }

    private static string GetFolder([CallerFilePath] string source = "") =>
        Path.Combine(SourceTree.GetSourceFolder(source), "Cases");
}
