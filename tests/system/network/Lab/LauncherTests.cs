using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Network.Lab;

/// <summary>Tests a copy of the <c>./clarion</c> script with a fake .NET SDK and a fake curl.</summary>
public sealed class LauncherTests : IAsyncLifetime
{
    /// <summary>
    /// A fake SDK that logs the user ID of every build. The executable that it builds prints its user ID,
    /// <c>DOTNET_ROOT</c> and arguments.
    /// </summary>
    private const string FakeSdk = """
        #!/bin/sh
        case $1 in
        --list-runtimes) echo "Microsoft.AspNetCore.App VERSION []" ;;
        --list-sdks) echo "VERSION [$(dirname "$0")/sdk]" ;;
        build)
            id -u >>builds
            mkdir -p artifacts/local/publish/Clarion.LabCli/debug && cd artifacts/local/publish/Clarion.LabCli/debug
            echo '#!/bin/sh' >clarion-lab && echo 'echo "$(id -u) $DOTNET_ROOT $*"' >>clarion-lab
            chmod +x clarion-lab ;;
        esac
        """;

    private const string Tools = "bash cat chmod cut dirname env find flock getent grep id ln mkdir mktemp readlink "
        + "rm sed setpriv sort tail touch tr cp sha512sum tar gzip";

    private readonly string home = Directory.CreateTempSubdirectory("clarion-launcher-").FullName;

    private string RunAsUserPrefix =>
        $"setpriv --reuid {UnprivilegedUser.Id} --regid {UnprivilegedUser.Id} --clear-groups "
        + $"env -i HOME={home}";

    private string SudoPrefix =>
        $"env -i HOME=/nonexistent PATH={home}/bin SUDO_UID={UnprivilegedUser.Id} SUDO_GID={UnprivilegedUser.Id}";

    public async ValueTask InitializeAsync()
    {
        if (!Environment.IsPrivilegedProcess)
            Assert.Skip("Requires root to switch to another user.");
        await RunAsync($$"""
            mkdir -p bin sdk old clone/{src,tools,deploy/chart}
            for tool in {{Tools}}; do ln -s "$(PATH=/usr/bin:/bin command -v $tool)" bin/; done
            cp -r '{{SourceTree.Root}}'/{clarion,build,global.json,Directory.Build.props} clone
            touch clone/deploy/chart/clarion-crds.yaml clone/src/Program.cs
            cat >template <<'END'
            {{FakeSdk}}
            END
            sed s/VERSION/11.0.100/ template >sdk/dotnet
            sed s/VERSION/10.0.100/ template >old/dotnet
            chmod +x sdk/dotnet old/dotnet
            chown -hR {{UnprivilegedUser.Id}} .
            """);
    }

    public ValueTask DisposeAsync()
    {
        Directory.Delete(home, recursive: true);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Sudo_reuses_the_build_and_the_SDK_of_the_user_and_rebuilds_as_the_user()
    {
        await RunAsync($"{RunAsUserPrefix} PATH={home}/sdk:{home}/bin clone/clarion lab");

        Assert.Equal($"0 {home}/sdk lab --once", await RunAsync($"{SudoPrefix} clone/clarion lab --once"));
        Assert.Equal(UnprivilegedUser.Id, await RunAsync("cat clone/builds"));

        await RunAsync($"echo changed >clone/src/Program.cs; {SudoPrefix} clone/clarion lab");
        Assert.Equal($"{UnprivilegedUser.Id}\n{UnprivilegedUser.Id}", await RunAsync("cat clone/builds"));
        Assert.Equal("", await RunAsync("find clone -user 0"));
    }

    [Fact]
    public async Task An_SDK_of_another_major_version_counts_as_missing_and_is_installed_once()
    {
        await RunAsync($$"""
            tar -czf sdk.tar.gz -C sdk dotnet
            printf '#!/bin/sh\nwhile [ "$1" != --output ]; do shift; done\ncp {{home}}/sdk.tar.gz "$2"' >old/curl
            chmod +x old/curl
            """);
        var launch = $"{RunAsUserPrefix} PATH={home}/old:{home}/bin clone/clarion lab 2>&1";

        var rejection = await RunAsync($"! {launch}");
        await RunAsync("""
            sed -i -E "s/(_checksum)=[0-9a-f]+$/\1=$(sha512sum sdk.tar.gz | cut -c-128)/; /_checksum\+=/d" \
                clone/build/sdk.sh
            """);
        var firstOutput = await RunAsync(launch);
        var secondOutput = await RunAsync($"rm -r clone/artifacts; {launch}");

        Assert.Contains("does not have the checksum", rejection, StringComparison.Ordinal);
        Assert.Matches(@"Installing version 11\.0\.\d+ from Microsoft into .*/clone/\.dotnet\n", firstOutput);
        Assert.DoesNotContain("Installing", secondOutput, StringComparison.Ordinal);
        Assert.All([firstOutput, secondOutput], output =>
            Assert.EndsWith($"{home}/clone/.dotnet lab", output, StringComparison.Ordinal));
    }

    private Task<string> RunAsync(string script) => (Command.Bash($"set -e\n{script}") with { WorkingDirectory = home })
        .RunOrThrowAsync(TestContext.Current.CancellationToken);
}
