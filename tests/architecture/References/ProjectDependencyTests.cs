using System.Xml.Linq;

namespace Clarion.Tests.Architecture.References;

/// <summary>
/// Checks transitive dependencies. These tests read the project files, because assembly metadata omits project
/// references that the code does not use.
/// </summary>
public sealed class ProjectDependencyTests
{
    [Fact]
    public void Gateway_does_not_depend_on_allocation_placement_flows_or_Linux() =>
        Assert.Equal(
            [
                "Clarion.Api", "Clarion.Hosting", "Clarion.Kubernetes", "Clarion.Model", "Clarion.Primitives",
                "Clarion.Routing", "Clarion.Translation",
            ],
            GetDependencies("src/components/Clarion.Gateway/Clarion.Gateway.csproj"));

    [Fact]
    public void Linux_does_not_depend_on_any_feature() =>
        Assert.Equal(["Clarion.Primitives"], GetDependencies("src/platform/Clarion.Linux/Clarion.Linux.csproj"));

    [Fact]
    public void Transitive_dependencies_are_found() =>
        Assert.Contains("Clarion.Ipam", GetDependencies("src/components/Clarion.Speaker/Clarion.Speaker.csproj"));

    /// <summary>Returns the sorted names of all projects that a project references directly or transitively.</summary>
    private static SortedSet<string> GetDependencies(string project)
    {
        var names = new SortedSet<string>(StringComparer.Ordinal);
        AddDependencies(Repository.GetPath(project), names);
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
