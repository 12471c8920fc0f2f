using System.Xml.Linq;
using Clarion.Output;

namespace Clarion.Tests.Architecture.References;

/// <summary>
/// Checks transitive dependencies. These tests read the project files, because assembly metadata omits project
/// references that the code does not use.
/// </summary>
public sealed class ProjectDependencyTests
{
    /// <summary>The only projects that the load balancer and the proxy have in common.</summary>
    private static readonly string[] Foundation =
        ["Clarion.Api", "Clarion.Hosting", "Clarion.Kubernetes", "Clarion.Primitives"];

    [Fact]
    public void Proxy_depends_on_neither_the_Kubernetes_client_nor_the_translation() =>
        Assert.Equal(
            ["Clarion.Api", "Clarion.Distribution", "Clarion.Hosting", "Clarion.Primitives", "Clarion.Routing"],
            GetComponentDependencies("Clarion.Proxy"));

    [Fact]
    public void Gateway_controller_does_not_depend_on_the_load_balancer() =>
        Assert.Equal(
            ["Clarion.Distribution", "Clarion.Routing", "Clarion.Translation"],
            GetComponentDependencies("Clarion.GatewayController").Except(Foundation));

    [Theory]
    [InlineData("Clarion.Controller")]
    [InlineData("Clarion.Speaker")]
    public void Load_balancer_shares_only_the_foundation_with_the_proxy(string component)
    {
        string[] proxyProjects =
            ["Clarion.Proxy", "Clarion.GatewayController", .. GetComponentDependencies("Clarion.GatewayController")];
        Assert.Empty(GetComponentDependencies(component).Intersect(proxyProjects).Except(Foundation));
    }

    [Fact]
    public void Vip_agent_does_not_depend_on_the_Kubernetes_client() =>
        Assert.DoesNotContain("Clarion.Kubernetes", GetComponentDependencies("Clarion.Vip"));

    [Fact]
    public void Linux_does_not_depend_on_any_feature() =>
        Assert.Equal(["Clarion.Primitives"], GetDependencies("src/platform/Clarion.Linux/Clarion.Linux.csproj"));

    [Fact]
    public void Transitive_dependencies_are_found() =>
        Assert.Contains("Clarion.Ipam", GetComponentDependencies("Clarion.Speaker"));

    private static SortedSet<string> GetComponentDependencies(string component) =>
        GetDependencies($"src/components/{component}/{component}.csproj");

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
