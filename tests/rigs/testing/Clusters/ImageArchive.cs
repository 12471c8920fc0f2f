using System.Text.Json.Nodes;
using Clarion.Testing.Processes;

namespace Clarion.Testing.Clusters;

/// <summary>
/// The OCI archive that deploy/image/build writes, extracted to a temporary directory that is deleted on disposal.
/// </summary>
public sealed class ImageArchive : IDisposable
{
    private static readonly TimeSpan UnpackTimeout = TimeSpan.FromMinutes(1);

    private readonly string folder = Directory.CreateTempSubdirectory("clarion-image-").FullName;

    private ImageArchive()
    {
    }

    /// <summary>The image name stored in the archive.</summary>
    public string Name => (string)IndexEntry["annotations"]!["org.opencontainers.image.ref.name"]!;

    /// <summary>The image manifest of each platform, such as <c>linux/amd64</c>.</summary>
    public IReadOnlyDictionary<string, JsonNode> Platforms => Read(IndexEntry)["manifests"]!.AsArray()
        .ToDictionary(manifest => $"{manifest!["platform"]!["os"]}/{manifest["platform"]!["architecture"]}",
            manifest => Read(manifest!));

    private JsonNode IndexEntry => Parse("index.json")["manifests"]!.AsArray().Single()!;

    /// <summary>Extracts the archive that <c>./test</c> built.</summary>
    public static Task<ImageArchive> OpenAsync(CancellationToken cancellation) =>
        OpenAsync(Installation.ImageArchive, cancellation);

    /// <summary>Extracts the archive at an absolute path.</summary>
    public static async Task<ImageArchive> OpenAsync(string path, CancellationToken cancellation)
    {
        var archive = new ImageArchive();
        await archive.RunAsync($"tar -xf {path}", cancellation);
        return archive;
    }

    /// <summary>Reads the JSON blob that an OCI descriptor refers to.</summary>
    public JsonNode Read(JsonNode descriptor) => Parse(GetBlobPath(descriptor));

    /// <summary>Extracts the layers of an image and returns the path of the resulting root file system.</summary>
    /// <param name="platform">A key of <see cref="Platforms"/>.</param>
    /// <param name="cancellation">Cancels the extraction.</param>
    public async Task<string> UnpackAsync(string platform, CancellationToken cancellation)
    {
        var root = Directory.CreateDirectory(Path.Combine(folder, "files", platform)).FullName;
        foreach (var layer in Platforms[platform]["layers"]!.AsArray())
            await RunAsync($"tar -C {root} -xf {GetBlobPath(layer!)}", cancellation);
        return root;
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    private static string GetBlobPath(JsonNode descriptor) =>
        $"blobs/{((string)descriptor["digest"]!).Replace(':', '/')}";

    private JsonNode Parse(string name) => JsonNode.Parse(File.ReadAllText(Path.Combine(folder, name)))!;

    private Task<string> RunAsync(string line, CancellationToken cancellation) =>
        (Command.Bash(line) with { WorkingDirectory = folder, TimeLimit = UnpackTimeout }).RunOrThrowAsync(
            cancellation);
}
