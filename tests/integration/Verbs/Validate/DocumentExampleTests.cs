using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Clarion.Api;
using Clarion.CommandLine;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Verbs.Validate;

/// <summary>Objects that the documents show.</summary>
public sealed partial class DocumentExampleTests
{
    public static TheoryData<string> Documents =>
        [.. Directory.GetFiles(Path.Combine(SourceTree.Root, "docs"), "*.md").Select(file => Path.GetFileName(file))];

    [Theory]
    [MemberData(nameof(Documents))]
    public async Task What_a_document_shows_is_valid(string name)
    {
        foreach (var example in ExamplesIn(name))
        {
            var run = await ProgramRun.OfAsync(["validate", "-"], example);
            Assert.True(run.ExitCode == ExitCode.Fine, $"{run}\n{example}");
        }
    }

    [Fact]
    public void Every_field_of_BGP_has_an_example()
    {
        JsonTypeInfo[] specs =
        [
            ApiJson.Default.BgpPeerSpec, ApiJson.Default.BgpAdvertisementSpec, ApiJson.Default.BfdProfileSpec,
            ApiJson.Default.CommunitySpec,
        ];
        var examples = string.Join('\n', ExamplesIn("bgp.md"));
        // It has had no effect for years.
        Assert.All(
            specs.SelectMany(spec => spec.Properties).Select(field => field.Name).Where(field => field != "disableMP"),
            field => Assert.Matches($@"\b{field}: ", examples));
    }

    private static IEnumerable<string> ExamplesIn(string document) =>
        Block().Matches(File.ReadAllText(Path.Combine(SourceTree.Root, "docs", document)))
            .Select(match => match.Groups[1].Value);

    [GeneratedRegex("^```yaml\n(.+?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();
}
