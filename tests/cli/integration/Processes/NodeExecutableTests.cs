using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Processes;

/// <summary>Verifies which command lines <c>clarion</c> passes on to <c>clarion-node</c>.</summary>
[NeedsTools]
public sealed class NodeExecutableTests : IAsyncLifetime
{
    private readonly string folder = Directory.CreateTempSubdirectory("clarion-executables-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Copies the native or JIT build, and adds a second executable that prints its arguments.</summary>
    public async ValueTask InitializeAsync() => await Command.Bash($"""
        set -e
        shopt -s nullglob
        cd '{Path.GetDirectoryName(SourceTree.Program)}'
        cp clarion clarion.*.json *.dll {folder}
        printf '#!/bin/sh\necho "$@"\n' >{folder}/clarion-node
        chmod +x {folder}/clarion-node
        """).RunOrThrowAsync(Cancellation);

    [Theory]
    [InlineData("speaker --node-name n1")]
    [InlineData("vip --address 192.0.2.5 --key-file status")]
    public async Task Speaker_and_VIP_agent_are_passed_on(string line) =>
        Assert.Equal(line, await new Command($"{folder}/clarion", line.Split(' ')).RunOrThrowAsync(Cancellation));

    [Theory]
    [InlineData("vip --help")]
    [InlineData("--help speaker")]
    [InlineData("vip stauts")]
    [InlineData("vip manifest --address 192.0.2.5")]
    [InlineData("vip --address 192.0.2.5 status")]
    public async Task Help_usage_errors_and_subcommands_are_not_passed_on(string line)
    {
        var result = await new Command($"{folder}/clarion", line.Split(' ')).RunAsync(Cancellation);
        Assert.Equal(await CliRun.RunAsync(line.Split(' ')), new CliRun(result.ExitCode, result.Output, result.Error));
    }

    public ValueTask DisposeAsync()
    {
        Directory.Delete(folder, recursive: true);
        return ValueTask.CompletedTask;
    }
}
