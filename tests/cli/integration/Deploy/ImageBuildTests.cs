using System.Text.RegularExpressions;
using Clarion.Output;
using Clarion.Testing.Clusters;
using Clarion.Testing.Processes;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>Tests how deploy/image/build selects libraries. Library names and packages vary by distribution.</summary>
[NeedsTools]
public sealed partial class ImageBuildTests : IDisposable
{
    /// <summary>This executable links zlib and other libraries that Clarion does not link.</summary>
    private const string Executable = "/usr/bin/dpkg-deb";

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-image-build-");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Image_contains_only_the_required_libraries_and_their_package_metadata()
    {
        var path = Path.Combine(folder.FullName, "image.tar");
        await SampleImage.BuildAsync(Executable, path, Cancellation);
        using var archive = await ImageArchive.OpenAsync(path, Cancellation);
        var root = await archive.UnpackAsync($"linux/{SampleImage.Architecture}", Cancellation);

        var libraryFolder = Assert.Single(Directory.GetDirectories($"{root}/usr/lib"));
        var dependencies = await new Command("ldd", Executable, $"{libraryFolder}/libssl.so.3")
            .RunOrThrowAsync(Cancellation);
        var expected = ResolvedLibraryRegex().Matches(dependencies).Select(match => match.Groups["name"].Value)
            .Append("libssl.so.3").Distinct().Order();
        Assert.Equal(expected, Directory.GetFiles(libraryFolder).Select(Path.GetFileName).Order());
        Assert.Contains("Source: zlib (", await File.ReadAllTextAsync(
            $"{root}/var/lib/dpkg/status.d/zlib1g", Cancellation), StringComparison.Ordinal);
        Assert.True(File.Exists($"{root}/usr/share/doc/zlib1g/copyright"));
    }

    public void Dispose() => folder.Delete(recursive: true);

    /// <summary>Matches the file name in a line of ldd's output, such as "/lib64/name.so.2 (0x7f00)".</summary>
    [GeneratedRegex(@"/(?<name>[^/\s]+) \(0x")]
    private static partial Regex ResolvedLibraryRegex();
}
