namespace Clarion.Tests.Tooling.Scripts;

/// <summary>Checks which packages <c>tests/rigs/runner/packages</c> reports as missing.</summary>
public sealed class PackageCheckTests
{
    private const string ListWithFakeProgram = """
        folder=$(mktemp -d) && trap 'rm -r "$folder"' EXIT
        printf '#!/bin/sh\necho "%s"\n' "$2" >"$folder/$1"
        chmod +x "$folder/$1"
        PATH=$folder:$PATH "$0" --list-missing network
        """;

    [Theory]
    [InlineData("iputils-arping", "arping", "arping from iputils 20221126", false)]
    [InlineData("iputils-arping", "arping", "ARPing 2.23, by Thomas Habets", true)]
    [InlineData("bird2", "bird", "BIRD version 2.0.12", false)]
    [InlineData("bird2", "bird", "BIRD version 1.6.8", true)]
    [InlineData("iproute2", "ip", "ip utility, iproute2-6.1.0", false)]
    [InlineData("iproute2", "ip", "BusyBox v1.35.0 multi-call binary.", true)]
    [InlineData("procps", "pgrep", "pgrep from procps-ng 4.0.2", false)]
    [InlineData("procps", "pgrep", "BusyBox v1.35.0 multi-call binary.", true)]
    public async Task Package_is_missing_if_another_program_has_the_name_of_its_command(
        string package, string command, string version, bool isMissing)
    {
        var missing = await Script.RunAsync(
            "/bin/sh", "-c", ListWithFakeProgram, Repository.GetPath("tests/rigs/runner/packages"), command, version);

        Assert.Equal(isMissing, missing.Contains(package));
    }
}
