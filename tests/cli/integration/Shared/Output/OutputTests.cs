using Clarion.Output;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Tests.Integration.Kubernetes;
using Clarion.Tests.Integration.Speaker.Support;

namespace Clarion.Tests.Integration.Shared.Output;

/// <summary>Verifies how the clarion binary handles closed pipes, full disks and shared output files.</summary>
[NeedsTools]
public sealed class OutputTests(EmbeddedApiServerFixture api) : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("clarion-output-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Watch_exits_successfully_when_its_output_pipe_is_closed()
    {
        // The command writes to standard output only if Clarion is installed, so the cluster needs a speaker pod.
        var server = await api.GetServerAsync();
        await using var cluster = await Cluster.StartAsync(server, Cancellation, "a");
        using var kubeconfig = TemporaryKubeconfig.Create(server);
        // Create a pipe and close its only reader.
        var result = await Command.Bash($"""
            mkfifo {folder}/pipe && exec 5<>{folder}/pipe 4>{folder}/pipe 5<&-
            '{SourceTree.Program}' pools -w --kubeconfig {kubeconfig.Path} >&4
            """).RunAsync(Cancellation);
        Assert.Equal((0, ""), (result.ExitCode, result.Error));
    }

    [Fact]
    public async Task Command_fails_with_a_message_when_the_disk_is_full()
    {
        var result = await Command.Bash($"'{SourceTree.Program}' completion bash >/dev/full").RunAsync(Cancellation);
        Assert.Equal(1, result.ExitCode);
        Assert.Equal("clarion: Cannot write the output: No space left on device\n", result.Error);
    }

    [Fact]
    public async Task Output_advances_the_file_offset_for_later_writers()
    {
        await Command.Bash($"('{SourceTree.Program}' --version; echo end) >{folder}/file").RunOrThrowAsync(
            Cancellation);
        Assert.EndsWith(
            "\nend\n", await File.ReadAllTextAsync($"{folder}/file", Cancellation), StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);
}
