using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Clarion.Testing.Clusters;
using Clarion.Testing.Processes;

namespace Clarion.Tests.E2E.Images;

/// <summary>Checks the image that deploy/image/build creates for the platform of the host.</summary>
/// <remarks>The archive of a release also has an image for another platform.</remarks>
public sealed class ImageTests : IAsyncLifetime
{
    private ImageArchive archive = null!;

    private static string Platform =>
        RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "linux/arm64" : "linux/amd64";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => archive = await ImageArchive.OpenAsync(Cancellation);

    [Fact]
    public void Image_has_the_name_used_in_the_manifests_and_runs_clarion_as_an_unprivileged_user()
    {
        Assert.Equal(Installation.Image, archive.Name);
        var settings = archive.Read(archive.Platforms[Platform]["config"]!)["config"]!;
        Assert.Equal("65534:65534", (string?)settings["User"]);
        Assert.Equal("/usr/bin/clarion", (string?)Assert.Single(settings["Entrypoint"]!.AsArray()));
    }

    [Theory]
    [Trait("level", "full")]
    [InlineData("node", "speaker --node-name=n1")]
    [InlineData("proxy", "gateway-proxy --access-log")]
    public async Task Component_runs_an_executable_with_much_less_type_data(string name, string arguments)
    {
        var clarion = $"{await UnpackRootFileSystemAsync()}/usr/bin/clarion";
        var sizes = await RunAsync($"size -A {clarion} {clarion}-{name} | awk '/^.hydrated/ {{ print $2 }}'");
        var bytes = sizes.Split('\n').Select(double.Parse).ToList();
        Assert.InRange(bytes[1] / bytes[0], 0, 0.55);

        var output = await RunAsync($"ln -sf /bin/echo {clarion}-{name}; {clarion} {arguments}");
        Assert.Equal(arguments, output);
    }

    [Fact]
    public async Task Image_SBOM_lists_Clarion_the_runtime_and_the_installed_Debian_packages()
    {
        var sbom =
            JsonNode.Parse(await RunAsync($"cat {await UnpackRootFileSystemAsync()}/usr/share/sbom/clarion.cdx.json"))!;
        Assert.Equal(Installation.Version, (string?)sbom["metadata"]!["component"]!["version"]);
        var versionsByComponent = sbom["components"]!.AsArray()
            .ToDictionary(component => (string)component!["name"]!, component => component!["version"]!);
        Assert.Contains($"Microsoft.NETCore.App.Runtime.NativeAOT.{RuntimeInformation.RuntimeIdentifier}",
            versionsByComponent.Keys);
        Assert.Contains("System.CommandLine", versionsByComponent.Keys);
        foreach (var package in new[] { "libc6", await GetOpenSslPackageAsync(), "ca-certificates" })
            Assert.Equal(await GetInstalledVersionAsync(package), (string?)versionsByComponent[package]);
    }

    [Fact]
    public async Task Image_identifies_the_distribution_and_the_packages_of_glibc_and_OpenSSL_for_scanners()
    {
        var root = await UnpackRootFileSystemAsync();
        await RunAsync($"cmp /etc/os-release {root}/etc/os-release");
        await RunAsync($"cmp /etc/debian_version {root}/etc/debian_version");
        var sources = new Dictionary<string, string>
        {
            ["libc6"] = "glibc",
            [await GetOpenSslPackageAsync()] = "openssl",
        };
        foreach (var (package, source) in sources)
        {
            var version = await GetInstalledVersionAsync(package);
            var status = await File.ReadAllLinesAsync($"{root}/var/lib/dpkg/status.d/{package}", Cancellation);
            Assert.Contains($"Package: {package}", status);
            Assert.Contains("Status: install ok installed", status);
            Assert.Contains($"Version: {version}", status);
            Assert.Contains(status, line => line.StartsWith($"Source: {source} (", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task Image_trusts_only_the_CA_certificates_of_Debian()
    {
        var debianCertificateCount = await RunAsync("cat /usr/share/ca-certificates/mozilla/*.crt | grep -c BEGIN");
        Assert.Equal(debianCertificateCount,
            await RunAsync($"grep -c BEGIN {await UnpackRootFileSystemAsync()}/etc/ssl/certs/ca-certificates.crt"));
    }

    public ValueTask DisposeAsync()
    {
        archive.Dispose();
        return ValueTask.CompletedTask;
    }

    private static Task<string> RunAsync(string script) =>
        Command.Bash($"set -e\n{script}").RunOrThrowAsync(Cancellation);

    /// <summary>Returns libssl3 on Debian 12, and libssl3t64 on Debian 13 and Ubuntu 24.04.</summary>
    private static Task<string> GetOpenSslPackageAsync() =>
        RunAsync("dpkg-query -S '*/libssl.so.3' | cut -d: -f1 | sort -u");

    private static Task<string> GetInstalledVersionAsync(string package) =>
        RunAsync($"dpkg-query -W -f '${{Version}}\\n' {package} | sort -u");

    private Task<string> UnpackRootFileSystemAsync() => archive.UnpackAsync(Platform, Cancellation);
}
