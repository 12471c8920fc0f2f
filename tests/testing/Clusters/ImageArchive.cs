using System.Text.Json.Nodes;
using Clarion.Testing.Processes;

namespace Clarion.Testing.Clusters;

/// <summary>The archive that deploy/image/build writes, unpacked to a folder that goes with this.</summary>
public sealed class ImageArchive : IDisposable
{
    private static readonly TimeSpan UnpackLimit = TimeSpan.FromMinutes(1);

    private readonly string folder = Directory.CreateTempSubdirectory("clarion-image-").FullName;

    private ImageArchive()
    {
    }

    /// <summary>The name that the archive gives to what it holds.</summary>
    public string Name => (string)Entry["annotations"]!["org.opencontainers.image.ref.name"]!;

    /// <summary>For each platform, such as <c>linux/amd64</c>, its image's manifest.</summary>
    public IReadOnlyDictionary<string, JsonNode> Platforms => Read(Entry)["manifests"]!.AsArray()
        .ToDictionary(each => $"{each!["platform"]!["os"]}/{each["platform"]!["architecture"]}", each => Read(each!));

    private JsonNode Entry => Parse("index.json")["manifests"]!.AsArray().Single()!;

    /// <summary>Unpacks what ./test has built.</summary>
    public static Task<ImageArchive> OpenAsync(CancellationToken cancellation) =>
        OpenAsync(Installation.ImageArchive, cancellation);

    /// <summary>Unpacks the archive at an absolute path.</summary>
    public static async Task<ImageArchive> OpenAsync(string path, CancellationToken cancellation)
    {
        var archive = new ImageArchive();
        await archive.RunAsync($"tar -xf {path}", cancellation);
        return archive;
    }

    /// <summary>Reads what a descriptor points to.</summary>
    public JsonNode Read(JsonNode descriptor) => Parse(PathOf(descriptor));

    /// <summary>Lays out the files of an image, as a container sees them; gives their root.</summary>
    /// <param name="platform">One of <see cref="Platforms"/>.</param>
    /// <param name="cancellation">Ends it.</param>
    public async Task<string> UnpackAsync(string platform, CancellationToken cancellation)
    {
        var root = Directory.CreateDirectory(Path.Combine(folder, "files", platform)).FullName;
        foreach (var layer in Platforms[platform]["layers"]!.AsArray())
            await RunAsync($"tar -C {root} -xf {PathOf(layer!)}", cancellation);
        return root;
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    private static string PathOf(JsonNode descriptor) => $"blobs/{((string)descriptor["digest"]!).Replace(':', '/')}";

    private JsonNode Parse(string name) => JsonNode.Parse(File.ReadAllText(Path.Combine(folder, name)))!;

    private Task<string> RunAsync(string line, CancellationToken cancellation) =>
        (Command.Bash(line) with { WorkingDirectory = folder, TimeLimit = UnpackLimit }).RunOrThrowAsync(cancellation);
}
