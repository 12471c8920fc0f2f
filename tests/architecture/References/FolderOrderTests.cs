using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Clarion.Tests.Architecture.References;

/// <summary>
/// Checks that the folders of the proxy's and the CLI's projects form no cycle. docs/architecture.md describes them.
/// </summary>
public sealed class FolderOrderTests
{
    /// <summary>The name that stands for the files directly in a project's folder.</summary>
    private const string Root = "";

    /// <summary>
    /// The folders of each project. A folder can use only the folders that follow it. A subfolder that is not listed
    /// counts as part of its parent.
    /// </summary>
    private static readonly Dictionary<string, string[]> Orders = new()
    {
        ["src/proxy/Clarion.Proxy"] =
        [
            Root, "Listeners", "Streams", "Requests", "Filters", "Matching", "Forwarding", "Exchanges", "HealthChecks",
            "Configuration", "Backends", "Capacity", "Tls", "Telemetry", "Protocols", "Transport",
        ],
        ["src/proxy/Clarion.Routing"] =
            [Root, "Distribution", "Matching", "Snapshots", "Patterns", "Paths", "Addresses", "Collections"],
        ["src/proxy/Clarion.Translation"] =
        [
            Root, "Steps", "Limits", "Views", "Results", "Ingresses",
            "Ingresses/Building", "Ingresses/Linking", "Ingresses/Ordering",
            "Ingresses/Admission", "Ingresses/Classes", "Ingresses/Parsing", "Ingresses/Nginx", "Routes", "Gateways",
            "Policies", "Backends", "Exposure", "Validation", "Inputs", "Reasons", "Caching",
        ],
        ["src/cli/Clarion"] =
        [
            Root, "Commands/Components", "Commands/Help", "Commands/Vips", "Commands/Diag", "Commands/Dashboard",
            "Commands/Migrate/Verify", "Commands/Migrate", "Commands/Drain", "Commands/Validate", "Commands/Planning",
            "Commands/Check", "Commands/Explain", "Commands/Gateways", "Commands/Bgp", "Commands/Layer2",
            "Commands/Decisions", "Commands/Summaries", "Commands/Logs", "Commands", "Inspection/Logs",
            "Inspection/Sites", "Inspection/Findings", "Inspection", "Sessions",
        ],
        ["src/cli/Clarion.Cli.Shared"] = ["Components", "CommandLine", "Output"],
    };

    public static TheoryData<string> Projects => [.. Orders.Keys];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Folders_use_only_the_folders_that_follow_them(string project)
    {
        var sources = Repository.FindFiles(project, "*.cs").ToDictionary(
            path => Path.GetRelativePath(project, path), path => File.ReadAllText(Repository.GetPath(path)));
        var name = Path.GetFileName(project);
        var settings = XDocument.Load(Repository.GetPath($"{project}/{name}.csproj"));
        var rootNamespace = settings.Descendants("RootNamespace").SingleOrDefault()?.Value ?? name;
        string[] globalUsings = [.. settings.Descendants("Using").Attributes("Include").Select(item => item.Value)];
        Rule.AssertNoViolations(FindViolations(rootNamespace, globalUsings, Orders[project], sources));
    }

    [Theory]
    [InlineData("using Example.Upper; class Helper;", "Lower/Helper.cs uses Upper")]
    [InlineData("using Example.Upper.Nested; class Helper;", "Lower/Helper.cs uses Upper")]
    [InlineData("class Helper { Upper.Stage stage; }", "Lower/Helper.cs uses Upper")]
    [InlineData("class Helper { int limit = Upper.Stage.Limit; }", "Lower/Helper.cs uses Upper")]
    [InlineData("class Helper { Server server; }", "Lower/Helper.cs uses Server")]
    [InlineData("class Helper { Table table; }", "Lower/Helper.cs uses Table")]
    [InlineData("using Example.Lower.Listed; class Helper;", "Lower/Helper.cs uses Lower/Listed")]
    [InlineData("class Helper { Listed.Step step; }", "Lower/Helper.cs uses Lower/Listed")]
    public void Use_of_an_earlier_folder_is_reported(string source, string violation)
    {
        var sources = new Dictionary<string, string>
        {
            ["Server.cs"] = "using Example.Upper; class Server;",
            ["Upper/Stage.cs"] = "using Example.Lower; class Stage;",
            ["Global/Table.cs"] = "class Table;",
            ["Lower/Listed/Step.cs"] = "class Step { Helper helper; }",
            ["Lower/Helper.cs"] = source,
        };
        string[] order = [Root, "Upper", "Global", "Lower/Listed", "Lower"];
        var reported = Assert.Single(FindViolations("Example", ["Example.Global"], order, sources));
        Assert.StartsWith(violation, reported, StringComparison.Ordinal);
    }

    /// <param name="sources">The text of each file, by its path within the project.</param>
    private static IEnumerable<string> FindViolations(
        string rootNamespace, string[] globalUsings, string[] order, Dictionary<string, string> sources)
    {
        var files = sources.Select(source => (
            Path: source.Key,
            Folder: Path.GetDirectoryName(source.Key)!,
            Syntax: CSharpSyntaxTree.ParseText(source.Value).GetCompilationUnitRoot())).ToList();
        var foldersByType = files
            .SelectMany(file => GetTopLevelTypes(file.Syntax).Select(type => (file.Folder, Type: type)))
            .ToLookup(entry => entry.Type, entry => entry.Folder);
        var globalFolders = globalUsings.Select(name => ToFolder(rootNamespace, name)).OfType<string>().ToList();
        foreach (var (path, ownFolder, syntax) in files)
        {
            var folder = GetListedFolder(ownFolder);
            if (!order.Contains(folder))
            {
                yield return $"{path} is in a new folder. Add {folder} to the order in {nameof(FolderOrderTests)}.";
                continue;
            }

            var earlierFolders = order.TakeWhile(other => other != folder).ToList();
            HashSet<string> visibleFolders = [Root, .. GetFolderAndParents(ownFolder), .. globalFolders];
            foreach (var (usedFolder, name) in GetUses(rootNamespace, syntax, foldersByType, visibleFolders).Distinct())
            {
                if (earlierFolders.Contains(GetListedFolder(usedFolder)))
                    yield return $"{path} uses {name}, which comes before {folder}. Move the code that both need.";
            }
        }

        string GetListedFolder(string folder) => GetFolderAndParents(folder).FirstOrDefault(order.Contains, folder);
    }

    private static IEnumerable<string> GetFolderAndParents(string folder)
    {
        for (var current = folder; current != Root; current = Path.GetDirectoryName(current)!)
            yield return current;
    }

    /// <summary>Converts a qualified name to a path, or returns null if it is outside the root namespace.</summary>
    private static string? ToFolder(string rootNamespace, string name) =>
        name.StartsWith($"{rootNamespace}.", StringComparison.Ordinal)
            ? name[(rootNamespace.Length + 1)..].Replace('.', '/')
            : null;

    private static IEnumerable<string> GetTopLevelTypes(CompilationUnitSyntax file) => file
        .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax)
        .OfType<BaseTypeDeclarationSyntax>()
        .Select(type => type.Identifier.Text);

    /// <summary>
    /// Finds the three ways to reach another folder: a using directive, a qualified name, and the name of a type that
    /// is visible through an enclosing namespace or a global using.
    /// </summary>
    private static IEnumerable<(string Folder, string Name)> GetUses(
        string rootNamespace, CompilationUnitSyntax file, ILookup<string, string> foldersByType,
        HashSet<string> visibleFolders)
    {
        foreach (var directive in file.DescendantNodes().OfType<UsingDirectiveSyntax>())
        {
            if (ToFolder(rootNamespace, $"{directive.Name}") is { } folder)
                yield return (folder, folder);
        }

        foreach (var name in file.DescendantNodes().OfType<SimpleNameSyntax>())
        {
            var dot = name.Identifier.GetPreviousToken();
            var qualifier = dot.IsKind(SyntaxKind.DotToken) ? dot.GetPreviousToken().Text : null;
            foreach (var folder in foldersByType[name.Identifier.Text])
            {
                if (qualifier is null && visibleFolders.Contains(folder))
                    yield return (folder, name.Identifier.Text);
                else if (qualifier == Path.GetFileName(folder))
                    yield return (folder, folder);
            }
        }
    }
}
