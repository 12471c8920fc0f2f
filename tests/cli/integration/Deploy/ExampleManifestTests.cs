using System.Text.RegularExpressions;
using Clarion.CommandLine;
using Clarion.Output;
using Clarion.Testing.Sources;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>
/// Checks the manifests in examples/ and in the tutorials with <c>clarion validate</c> and a real API server.
/// </summary>
[NeedsApiServer]
public sealed partial class ExampleManifestTests(DeployServer server) : IClassFixture<DeployServer>
{
    private static readonly string ExamplesFolder = Path.Combine(SourceTree.Root, "examples");

    public static TheoryData<string> Examples => [.. GetExampleFiles().Select(file => Path.GetFileName(file))];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Examples))]
    public async Task Example_is_valid_and_the_API_server_accepts_it(string name)
    {
        var path = Path.Combine(ExamplesFolder, name);

        await AssertValidAsync(path);
        await ApplyAsync(path);
    }

    [Fact]
    public Task Examples_do_not_conflict_with_each_other() => AssertValidAsync(GetExampleFiles());

    [Theory]
    [InlineData("docs/getting-started/first-service.md")]
    [InlineData("docs/getting-started/first-bgp-peer.md")]
    [InlineData("docs/getting-started/first-ingress.md")]
    [InlineData("docs/getting-started/first-gateway.md")]
    public async Task Tutorial_manifests_are_valid_and_the_API_server_accepts_them(string page)
    {
        var text = await File.ReadAllTextAsync(Path.Combine(SourceTree.Root, page), Cancellation);
        var manifests = HereDocumentRegex().Matches(text).Select(match => match.Groups["body"].Value).ToList();
        Assert.NotEmpty(manifests);

        var path = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(path, string.Join("---\n", manifests), Cancellation);
            await AssertValidAsync(path);
            await ApplyAsync(path);
        }
        finally
        {
            File.Delete(path);
        }
    }

    private static string[] GetExampleFiles() => Directory.GetFiles(ExamplesFolder, "*.yaml");

    /// <summary>Asserts that <c>clarion validate</c> reports neither errors nor warnings for the files.</summary>
    private static async Task AssertValidAsync(params string[] paths)
    {
        var run = await CliRun.RunAsync(["validate", .. paths]);

        Assert.True(run.ExitCode == ExitCode.Success, run.ToString());
        Assert.DoesNotContain("warning:", run.Output, StringComparison.Ordinal);
    }

    /// <summary>Installs the CRDs that a manifest needs and applies it. Unknown fields are errors.</summary>
    private async Task ApplyAsync(string path)
    {
        var manifest = await File.ReadAllTextAsync(path, Cancellation);
        if (manifest.Contains("gateway.networking.k8s.io", StringComparison.Ordinal))
            await server.RunKubectlAsync("apply", "--server-side", "-f", GatewayCrds.GetPath("standard"));

        await server.InstallCrdsAsync();
        await server.RunKubectlAsync("apply", "--validate=strict", "-f", path);
    }

    [GeneratedRegex(@"<<'(?<end>\w+)'\n(?<body>.+?)^\k<end>$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex HereDocumentRegex();
}
