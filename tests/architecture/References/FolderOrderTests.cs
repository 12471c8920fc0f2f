using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Clarion.Tests.Architecture.References;

/// <summary>
/// Checks that the top-level folders of the proxy's projects form no cycle. docs/architecture.md describes them.
/// </summary>
public sealed class FolderOrderTests
{
    /// <summary>The name that stands for the files directly in a project's folder.</summary>
    private const string Root = "";

    /// <summary>The folders of each project. A folder can use only the folders that follow it.</summary>
    private static readonly Dictionary<string, string[]> Orders = new()
    {
        ["src/proxy/Clarion.Proxy"] =
        [
            Root, "Listeners", "Streams", "Requests", "Filters", "Matching", "Forwarding", "Exchanges", "HealthChecks",
            "Configuration", "Backends", "Capacity", "Telemetry", "Protocols",
        ],
        ["src/proxy/Clarion.Routing"] =
            [Root, "Distribution", "Matching", "Snapshots", "Patterns", "Paths", "Addresses", "Collections"],
        ["src/proxy/Clarion.Translation"] =
        [
            Root, "Results", "Ingresses", "Routes", "Gateways", "Policies", "Backends", "Exposure", "Budgets",
            "Validation", "Inputs", "Reasons",
        ],
    };

    public static TheoryData<string> Projects => [.. Orders.Keys];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Folders_use_only_the_folders_that_follow_them(string project)
    {
        var sources = Repository.FindFiles(project, "*.cs").ToDictionary(
            path => Path.GetRelativePath(project, path), path => File.ReadAllText(Repository.GetPath(path)));
        Rule.AssertNoViolations(FindViolations(Path.GetFileName(project), Orders[project], sources));
    }

    [Theory]
    [InlineData("using Example.Upper; class Helper;", "Lower/Helper.cs uses Upper")]
    [InlineData("using Example.Upper.Nested; class Helper;", "Lower/Helper.cs uses Upper")]
    [InlineData("class Helper { Upper.Stage stage; }", "Lower/Helper.cs uses Upper")]
    [InlineData("class Helper { int limit = Upper.Stage.Limit; }", "Lower/Helper.cs uses Upper")]
    [InlineData("class Helper { Server server; }", "Lower/Helper.cs uses Server")]
    public void Use_of_an_earlier_folder_is_reported(string source, string violation)
    {
        var sources = new Dictionary<string, string>
        {
            ["Server.cs"] = "using Example.Upper; class Server;",
            ["Upper/Stage.cs"] = "using Example.Lower; class Stage;",
            ["Lower/Helper.cs"] = source,
        };
        var reported = Assert.Single(FindViolations("Example", [Root, "Upper", "Lower"], sources));
        Assert.StartsWith(violation, reported, StringComparison.Ordinal);
    }

    /// <param name="sources">The text of each file, by its path within the project.</param>
    private static IEnumerable<string> FindViolations(
        string rootNamespace, string[] order, Dictionary<string, string> sources)
    {
        var files = sources.Select(source => (
            Path: source.Key,
            Folder: source.Key.Split('/') is [var folder, _, ..] ? folder : Root,
            Syntax: CSharpSyntaxTree.ParseText(source.Value).GetCompilationUnitRoot())).ToList();
        var declaredTypes = files
            .SelectMany(file => GetTopLevelTypes(file.Syntax).Select(type => (file.Folder, Type: type)))
            .ToHashSet();
        foreach (var (path, folder, syntax) in files)
        {
            if (!order.Contains(folder))
            {
                yield return $"{path} is in a new folder. Add {folder} to the order in {nameof(FolderOrderTests)}.";
                continue;
            }

            var earlierFolders = order.TakeWhile(other => other != folder).ToList();
            foreach (var (usedFolder, name) in GetUses(rootNamespace, syntax, declaredTypes).Distinct())
            {
                if (earlierFolders.Contains(usedFolder))
                    yield return $"{path} uses {name}, which comes before {folder}. Move the code that both need.";
            }
        }
    }

    private static IEnumerable<string> GetTopLevelTypes(CompilationUnitSyntax file) => file
        .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax)
        .OfType<BaseTypeDeclarationSyntax>()
        .Select(type => type.Identifier.Text);

    /// <summary>
    /// Finds the three ways to reach another folder: a using directive, a qualified name, and the name of a type in the
    /// root namespace, which is visible everywhere.
    /// </summary>
    private static IEnumerable<(string Folder, string Name)> GetUses(
        string rootNamespace, CompilationUnitSyntax file, HashSet<(string Folder, string Type)> declaredTypes)
    {
        foreach (var name in file.DescendantNodes().OfType<SimpleNameSyntax>())
        {
            var text = name.Identifier.Text;
            var dot = name.Identifier.GetPreviousToken();
            if (!dot.IsKind(SyntaxKind.DotToken))
            {
                if (declaredTypes.Contains((Root, text)))
                    yield return (Root, text);
                continue;
            }

            var qualifier = dot.GetPreviousToken().Text;
            if (name.Parent is QualifiedNameSyntax qualified && $"{qualified.Left}" == rootNamespace)
                yield return (text, text);
            else if (declaredTypes.Contains((qualifier, text)))
                yield return (qualifier, qualifier);
        }
    }
}
