namespace Clarion.Tests.Architecture.References;

/// <summary>Checks the references of the compiled assemblies, and that the checks detect violations.</summary>
public sealed class ReferenceTests
{
    [Fact]
    public void Core_uses_only_allowed_APIs() =>
        Rule.AssertNoViolations(
            ReferenceRules.Core.Keys.SelectMany(name => CoreAllowList.FindViolations(ReadAssembly(name))));

    [Fact]
    public void Assembly_references_follow_the_layering() =>
        Rule.AssertNoViolations(
            ReferenceRules.All.SelectMany(name => ReferenceRules.FindViolations(ReadAssembly(name))));

    [Fact]
    public void Every_source_project_has_a_reference_rule() =>
        Assert.Equal(
            ReferenceRules.All.Order(StringComparer.OrdinalIgnoreCase),
            Repository.FindSources("*.csproj").Select(Path.GetFileNameWithoutExtension)
                .Select(name => name switch
                {
                    "Clarion" => ReferenceRules.Executable,
                    "Clarion.LabCli" => ReferenceRules.LabExecutable,
                    _ => ReferenceRules.ComponentExecutables.GetValueOrDefault(name!, name!),
                })
                .Order(StringComparer.OrdinalIgnoreCase));

    [Theory]
    [InlineData("Clarion.Violations uses System.Threading.Tasks.Task")]
    [InlineData("Clarion.Violations uses System.IO.File")]
    [InlineData("Clarion.Violations uses System.Net.Sockets.Socket")]
    [InlineData("Clarion.Violations uses System.Threading.Thread")]
    [InlineData("Clarion.Violations uses System.Diagnostics.Stopwatch")]
    [InlineData("Clarion.Violations uses System.TimeProvider")]
    [InlineData("Clarion.Violations uses System.Random")]
    [InlineData("Clarion.Violations uses System.Environment")]
    [InlineData("Clarion.Violations uses System.Console")]
    [InlineData("Clarion.Violations calls System.DateTimeOffset.get_UtcNow")]
    [InlineData("Clarion.Violations calls System.Guid.NewGuid")]
    [InlineData("Clarion.Violations calls System.HashCode.Combine")]
    [InlineData("Clarion.Violations has a mutable static field: AllViolations.counter")]
    [InlineData("Clarion.Violations calls native code: getpid")]
    public void Use_of_a_banned_API_in_the_core_is_reported(string violation) =>
        Assert.Contains(violation, CoreAllowList.FindViolations(ReadViolatingAssembly()));

    [Fact]
    public void Reference_that_violates_the_layering_is_reported() =>
        Assert.Contains(
            "Clarion.Ipam refers to Clarion.Api",
            ReferenceRules.FindViolations(ReadViolatingAssembly() with { Name = "Clarion.Ipam" }));

    [Theory]
    [InlineData("Clarion.EmbeddedApiServer")]
    [InlineData("Clarion.Lab")]
    public void Reference_from_the_product_to_the_lab_is_reported(string assembly) =>
        Assert.Contains(
            $"clarion refers to {assembly}",
            ReferenceRules.FindViolations(
                ReadAssembly(ReferenceRules.LabExecutable) with { Name = ReferenceRules.Executable }));

    private static AssemblyUsage ReadAssembly(string name) =>
        AssemblyUsage.Read(Path.Combine(AppContext.BaseDirectory, $"{name}.dll"));

    private static AssemblyUsage ReadViolatingAssembly()
    {
        // The output folder, such as bin/Debug/net11.0, depends on the configuration.
        var project = Repository.GetPath("tests/architecture");
        var output = Path.GetRelativePath(project, AppContext.BaseDirectory);
        return AssemblyUsage.Read(Path.Combine(project, "violations", output, "Clarion.Violations.dll"));
    }
}
