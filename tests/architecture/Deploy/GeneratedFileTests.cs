using System.Xml.Linq;
using Clarion.Manifests.Output;

namespace Clarion.Tests.Architecture.Deploy;

/// <summary>Checks that the committed files match the output of deploy/generator.</summary>
public sealed class GeneratedFileTests
{
    [Fact]
    public void Committed_CRDs_match_the_API_types() => AssertFilesAreCurrent(GeneratedFiles.GenerateCrds());

    [Fact]
    public void Chart_manifests_and_documentation_use_the_current_version()
    {
        AssertFilesAreCurrent(GeneratedFiles.UpdateVersions(Repository.Root));
        var version = XDocument.Load(Repository.GetPath("Directory.Build.props")).Descendants("Version").Single().Value;
        var images = Repository.FindFiles("deploy/manifests", "*.yaml")
            .SelectMany(path => File.ReadLines(Repository.GetPath(path)))
            .Where(line => line.Contains("image:", StringComparison.Ordinal))
            .Select(line => line.Trim());
        Assert.Equal([$"image: ghcr.io/clarion-lb/clarion:{version}"], images.Distinct());
    }

    [Theory]
    [InlineData("clarion.yaml", "cpu: 100m")]
    [InlineData("clarion-ingress.yaml", "cpu: 100m")]
    public void Only_speakers_and_proxies_request_CPU_time(string manifest, params string[] expected) => Assert.Equal(
        expected,
        File.ReadLines(Repository.GetPath($"deploy/manifests/{manifest}")).Select(line => line.Trim())
            .Where(line => line.StartsWith("cpu:", StringComparison.Ordinal)));

    private static void AssertFilesAreCurrent(IReadOnlyDictionary<string, string> files) =>
        Rule.AssertNoViolations(files
            .Where(file => File.ReadAllText(Repository.GetPath(file.Key)) != file.Value)
            .Select(file => $"{file.Key} is stale. Run: dotnet run --project deploy/generator"));
}
