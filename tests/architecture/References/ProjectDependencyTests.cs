using System.Xml.Linq;

namespace Clarion.Tests.Architecture.References;

/// <summary>
/// Checks transitive dependencies. These tests read the project files, because assembly metadata omits project
/// references that the code does not use.
/// </summary>
public sealed class ProjectDependencyTests
{
    [Theory]
    [InlineData("src/common", "src/common")]
    [InlineData("src/loadbalancer", "src/common")]
    [InlineData("src/proxy", "src/common")]
    [InlineData("src/cli", "src")]
    public void Projects_depend_only_on_their_folder_and_its_foundation(string folder, string foundation)
    {
        var projects = Repository.FindFiles(folder, "*.csproj").ToList();
        var allowed = projects.Concat(Repository.FindFiles(foundation, "*.csproj"))
            .Select(Path.GetFileNameWithoutExtension).ToList();

        Assert.NotEmpty(projects);
        Rule.AssertNoViolations(
            from project in projects
            from dependency in GetDependencies(Path.GetFileNameWithoutExtension(project)).Except(allowed)
            select $"{project} depends on {dependency}. Move the code that both need to {foundation}.");
    }

    [Fact]
    public void Proxy_depends_on_neither_the_Kubernetes_client_nor_the_translation() =>
        Assert.Equal(
            [
                "Clarion.Api", "Clarion.Distribution", "Clarion.Hosting", "Clarion.Linux", "Clarion.Primitives",
                "Clarion.Routing", "Clarion.Tls",
            ],
            GetDependencies("Clarion.Proxy"));

    [Fact]
    public void Node_executable_does_not_depend_on_the_proxy() => Assert.Empty(
        Repository.FindFiles("src/proxy", "*.csproj").Select(Path.GetFileNameWithoutExtension)
            .Intersect(GetDependencies("Clarion.Node")));

    [Fact]
    public void Vip_agent_does_not_depend_on_the_Kubernetes_client() =>
        Assert.DoesNotContain("Clarion.Kubernetes", GetDependencies("Clarion.Vip"));

    [Fact]
    public void Linux_does_not_depend_on_any_feature() =>
        Assert.Equal(["Clarion.Primitives"], GetDependencies("Clarion.Linux"));

    [Fact]
    public void Transitive_dependencies_are_found() =>
        Assert.Contains("Clarion.Ipam", GetDependencies("Clarion.Speaker"));

    /// <summary>Returns the sorted names of all projects that a project references directly or transitively.</summary>
    private static SortedSet<string> GetDependencies(string project)
    {
        var names = new SortedSet<string>(StringComparer.Ordinal);
        AddDependencies(Repository.GetPath(Repository.FindSources($"{project}.csproj").Single()), names);
        return names;
    }

    private static void AddDependencies(string projectPath, SortedSet<string> names)
    {
        foreach (var reference in XDocument.Load(projectPath).Descendants("ProjectReference"))
        {
            var path = Path.Combine(Path.GetDirectoryName(projectPath)!, reference.Attribute("Include")!.Value);
            if (names.Add(Path.GetFileNameWithoutExtension(path)))
                AddDependencies(path, names);
        }
    }
}
