using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Clarion.Tests.Tooling.Scripts;

/// <summary>The proxy calls private members of .NET, so every image must come from the SDK that CI tests.</summary>
public sealed class SdkVersionTests
{
    private static readonly string PinnedVersion = FindVersions("build/sdk.sh", "dotnet_sdk_version=").Single();

    [Theory]
    [InlineData("deploy/image/Containerfile", "dotnet/sdk:")]
    [InlineData(".github/workflows/ci.yml", "dotnet-version: ")]
    [InlineData(".github/workflows/platforms.yml", "dotnet-version: ")]
    public void File_names_the_pinned_SDK(string path, string prefix) =>
        Assert.Equal([PinnedVersion], FindVersions(path, prefix).Distinct());

    [Fact]
    public void Global_json_admits_the_pinned_SDK()
    {
        var sdk = JsonNode.Parse(File.ReadAllText(Repository.GetPath("global.json")))!["sdk"]!;
        var oldest = Version.Parse($"{sdk["version"]}");

        Assert.Equal("latestFeature", $"{sdk["rollForward"]}");
        Assert.InRange(Version.Parse(PinnedVersion), oldest, new Version(oldest.Major, oldest.Minor, int.MaxValue));
    }

    private static IEnumerable<string> FindVersions(string path, string prefix) =>
        Regex.Matches(File.ReadAllText(Repository.GetPath(path)), $@"{Regex.Escape(prefix)}(\S+)")
            .Select(match => match.Groups[1].Value);
}
