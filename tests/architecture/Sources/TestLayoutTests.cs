using System.Text.RegularExpressions;

namespace Clarion.Tests.Architecture.Sources;

/// <summary>Checks the unit and integration suites of the folders in <c>src</c>.</summary>
public sealed partial class TestLayoutTests
{
    private static readonly string[] Areas = ["cli", "common", "loadbalancer", "proxy"];

    /// <summary>The folders whose tests cover a whole product instead of one of its source folders.</summary>
    private static readonly string[] WholeProductFolders =
        ["Applications", "Comparison", "Deploy", "Fuzzing", "Processes"];

    /// <summary>
    /// For <c>tests/proxy/integration/Translation/Policies</c>, the source folder is
    /// <c>src/proxy/Clarion.Translation/Policies</c>. The project that is named after its area needs no folder in the
    /// tests, so <c>tests/proxy/integration/Capacity</c> mirrors <c>src/proxy/Clarion.Proxy/Capacity</c>.
    /// </summary>
    [Fact]
    public void Test_folders_mirror_the_source_folders() => Rule.AssertNoViolations(
        from suite in GetSuites()
        from file in Repository.FindFiles(suite.Folder, "*Tests.cs")
        let folder = Path.GetDirectoryName(Path.GetRelativePath(suite.Folder, file))!
        where !WholeProductFolders.Contains(folder.Split('/')[0]) && !HasSourceFolder(suite.Area, folder)
        select $"{file} is in a folder that mirrors no folder in src/{suite.Area}. Move it to one that does.");

    /// <summary>The guard of the basic level notices only the programs that <c>TestTools</c> locates.</summary>
    [Fact]
    public void Tests_start_programs_only_through_the_test_tools() => Rule.AssertNoViolations(
        from suite in GetSuites()
        from file in Repository.FindFiles(suite.Folder, "*.cs")
        where ProgramStartedByName().IsMatch(File.ReadAllText(Repository.GetPath(file)))
        select $"{file} starts a program directly. Use Command, or locate the program with TestTools.GetProgram.");

    private static IEnumerable<(string Area, string Folder)> GetSuites() =>
        from area in Areas
        from kind in new[] { "unit", "integration" }
        select (area, $"tests/{area}/{kind}");

    private static bool HasSourceFolder(string area, string folder)
    {
        string[] candidates = area switch
        {
            "cli" => [$"Clarion.{folder}", $"Clarion.Cli.{folder}", $"Clarion/{folder}"],
            "proxy" => [$"Clarion.{folder}", $"Clarion.Proxy/{folder}"],
            _ => [$"Clarion.{folder}"],
        };
        return folder.Length > 0
            && candidates.Any(candidate => Directory.Exists(Repository.GetPath($"src/{area}/{candidate}")));
    }

    [GeneratedRegex("""(ProcessStartInfo|Process\.Start)\(\s*"|new Command\(\s*"/""")]
    private static partial Regex ProgramStartedByName();
}
