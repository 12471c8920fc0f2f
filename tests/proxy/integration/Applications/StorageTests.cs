using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Proxy.Applications;

/// <summary>Runs rclone as the client and the server for S3 and WebDAV.</summary>
[NeedsTools]
public sealed class StorageTests : ApplicationTest
{
    private static readonly string[] UnusualNames =
        ["a b+c=d&e", "köln", "50%", "a;b~c", "@a:b", "a?b#c", @".\rel\f.txt", "folder/..a/b."];

    private readonly int serverPort = FreePorts.Take(1)[0];

    [Fact]
    public async Task S3_client_uploads_and_downloads_objects_with_unusual_keys()
    {
        await using var server = StartServer("s3", "--auth-key=ann,secret");
        await RouteToAsync(server, serverPort);
        await CreateSourceFilesAsync();
        var remote = $":s3,provider=Rclone,endpoint='{ProxyUrl}',access_key_id=ann,secret_access_key=secret:bucket";

        await RunClientAsync("copy", "source", remote);
        await RunClientAsync("copy", remote, "copy");

        await AssertCopyEqualsSourceAsync();
    }

    /// <summary>This test signs with curl, because the rclone client removes dot segments from keys.</summary>
    [Fact]
    public async Task S3_signature_stays_valid_for_keys_with_dot_segments()
    {
        await using var server = StartServer("s3", "--auth-key=ann,secret");
        await RouteToAsync(server, serverPort);

        Assert.Equal("403", await PutSignedAsync("a/b", "wrong"));
        Assert.Equal("200", await PutSignedAsync("a/./b", "secret"));
        Assert.Equal("200", await PutSignedAsync("a/../c", "secret"));
        Assert.Equal("200", await PutSignedAsync("a//d", "secret"));
    }

    [Fact]
    public async Task WebDAV_client_creates_moves_lists_and_deletes_files()
    {
        await using var server = StartServer("webdav");
        await RouteToAsync(server, serverPort);
        await CreateSourceFilesAsync();
        var remote = $":webdav,url='{ProxyUrl}':bucket";

        await RunClientAsync("copy", "source", $"{remote}/old");
        // The server accepts a MOVE request only if its Destination header matches its Host header.
        await RunClientAsync("move", $"{remote}/old", $"{remote}/new");
        await RunClientAsync("copy", $"{remote}/new", "copy");
        await RunClientAsync("purge", $"{remote}/new");

        await AssertCopyEqualsSourceAsync();
        Assert.Empty(Directory.GetFileSystemEntries($"{Folder}/server/bucket"));
    }

    private Command CreateRclone(params string[] arguments) =>
        new(TestTools.GetPath("rclone"), ["--config=", .. arguments])
        {
            WorkingDirectory = Folder,
            // The S3 client of rclone fails to start if this variable names a file.
            Environment = new Dictionary<string, string> { ["AWS_CA_BUNDLE"] = "" },
        };

    private RunningCommand StartServer(params string[] arguments)
    {
        Directory.CreateDirectory($"{Folder}/server/bucket");
        return CreateRclone(["serve", .. arguments, $"--addr=127.0.0.1:{serverPort}", "server"]).Start();
    }

    /// <summary>Runs the client without retries, so that a single failed request fails the test.</summary>
    private Task<string> RunClientAsync(params string[] arguments) =>
        CreateRclone([.. arguments, "--retries=1", "--low-level-retries=1", "--transfers=1"])
            .RunOrThrowAsync(Cancellation);

    /// <summary>Uploads an object with AWS Signature Version 4, and returns the status code.</summary>
    private Task<string> PutSignedAsync(string key, string secret) => new Command(
        "curl", "--silent", "--noproxy", "*", "--output", "/dev/null", "--write-out", "%{http_code}", "--path-as-is",
        "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", $"ann:{secret}", "--request", "PUT", "--data", "content",
        "--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD", $"{ProxyUrl}/bucket/{key}").RunOrThrowAsync(Cancellation);

    private async Task CreateSourceFilesAsync()
    {
        foreach (var (index, name) in UnusualNames.Index())
        {
            var path = $"{Folder}/source/{name}";
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await File.WriteAllBytesAsync(path, CreateData(index * 50_000), Cancellation);
        }
    }

    private async Task AssertCopyEqualsSourceAsync()
    {
        foreach (var name in UnusualNames)
        {
            Assert.Equal(
                await File.ReadAllBytesAsync($"{Folder}/source/{name}", Cancellation),
                await File.ReadAllBytesAsync($"{Folder}/copy/{name}", Cancellation));
        }
    }
}
