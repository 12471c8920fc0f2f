using System.Diagnostics;
using System.Globalization;
using System.Text;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Applications;

/// <summary>Runs git against <c>git http-backend</c>, with git's smart HTTP protocol.</summary>
[NeedsTools]
public sealed class GitTests : ApplicationTest
{
    private readonly string git = TestTools.GetProgram("git");

    private long? pushLength;

    [Fact]
    public async Task Chunked_push_and_clone_transfer_a_commit()
    {
        await using var server = await TestBackend.StartAsync(RunHttpBackendAsync);
        await RouteToAsync(server.Endpoint);
        await RunGitAsync("init", "--bare", "--initial-branch=main", "server.git");
        await RunGitAsync("init", "--initial-branch=main", "source");
        // git uses chunked encoding for a pack that exceeds its buffer of 1 MiB.
        var data = CreateData(1_500_000);
        await File.WriteAllBytesAsync($"{Folder}/source/data", data, Cancellation);
        await RunGitAsync("-C", "source", "add", "data");
        await RunGitAsync("-C", "source", "-c", "user.name=Ann", "-c", "user.email=ann@a.example", "commit", "-mData");

        await RunGitAsync("-C", "source", "push", $"{ProxyUrl}/server.git", "main");
        await RunGitAsync("clone", $"{ProxyUrl}/server.git", "clone");

        Assert.True(pushLength > data.Length);
        Assert.Equal(data, await File.ReadAllBytesAsync($"{Folder}/clone/data", Cancellation));
    }

    private Task<string> RunGitAsync(params string[] arguments) => new Command("git", arguments)
    {
        WorkingDirectory = Folder,
        Environment = new Dictionary<string, string>
        {
            ["GIT_CONFIG_GLOBAL"] = "/dev/null",
            ["GIT_CONFIG_NOSYSTEM"] = "1",
            ["no_proxy"] = "*",
        },
    }.RunOrThrowAsync(Cancellation);

    /// <summary>Runs <c>git http-backend</c> as a CGI program (RFC 3875).</summary>
    private async Task RunHttpBackendAsync(HttpContext context)
    {
        var request = context.Request;
        if (request.Path == "/server.git/git-receive-pack")
            pushLength = request.ContentLength;
        using var process = Process.Start(new ProcessStartInfo(git, "http-backend")
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment =
            {
                ["GIT_PROJECT_ROOT"] = Folder,
                ["GIT_HTTP_EXPORT_ALL"] = "1",
                ["GIT_PROTOCOL"] = request.Headers["Git-Protocol"].ToString(),
                ["REMOTE_USER"] = "ann",
                ["REQUEST_METHOD"] = request.Method,
                ["PATH_INFO"] = request.Path,
                ["QUERY_STRING"] = request.QueryString.Value?.TrimStart('?'),
                ["CONTENT_TYPE"] = request.ContentType,
                ["HTTP_CONTENT_ENCODING"] = request.Headers.ContentEncoding.ToString(),
            },
        })!;
        // Latin-1 maps each byte to one character, so the reader preserves binary data.
        using var output = new StreamReader(process.StandardOutput.BaseStream, Encoding.Latin1);
        var reading = output.ReadToEndAsync(context.RequestAborted);
        await request.Body.CopyToAsync(process.StandardInput.BaseStream, context.RequestAborted);
        process.StandardInput.Close();
        var parts = (await reading).Split("\r\n\r\n", 2);
        foreach (var header in parts[0].Split("\r\n").Select(line => line.Split(": ", 2)))
        {
            if (header[0] == "Status")
                context.Response.StatusCode = int.Parse(header[1].Split(' ')[0], CultureInfo.InvariantCulture);
            else
                context.Response.Headers[header[0]] = header[1];
        }

        await context.Response.WriteAsync(parts[1], Encoding.Latin1, context.RequestAborted);
    }
}
