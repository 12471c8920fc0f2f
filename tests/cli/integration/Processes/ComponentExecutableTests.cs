using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Processes;

/// <summary>Verifies which command lines <c>clarion</c> passes on to a component's executable.</summary>
[NeedsTools]
public sealed class ComponentExecutableTests : IAsyncLifetime
{
    private readonly string folder = Directory.CreateTempSubdirectory("clarion-executables-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Copies the native or JIT build, and adds executables that print their name and arguments.</summary>
    public async ValueTask InitializeAsync() => await Command.Bash($"""
        set -e
        shopt -s nullglob
        cd '{Path.GetDirectoryName(SourceTree.Program)}'
        cp clarion clarion.*.json *.dll {folder}
        for name in node proxy; do
            printf '#!/bin/sh\necho %s "$@"\n' $name >{folder}/clarion-$name
            chmod +x {folder}/clarion-$name
        done
        """).RunOrThrowAsync(Cancellation);

    [Theory]
    [InlineData("node", "speaker --node-name n1")]
    [InlineData("node", "vip --address 192.0.2.5 --key-file status")]
    [InlineData("proxy", "gateway-proxy --access-log")]
    public async Task Component_is_passed_on_to_its_executable(string executable, string line) => Assert.Equal(
        $"{executable} {line}", await new Command($"{folder}/clarion", line.Split(' ')).RunOrThrowAsync(Cancellation));

    [Theory]
    [InlineData("vip --help")]
    [InlineData("--help speaker")]
    [InlineData("gateway-proxy --trace-percent 101")]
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
