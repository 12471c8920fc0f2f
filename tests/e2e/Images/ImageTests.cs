using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Clarion.Testing.Clusters;
using Clarion.Testing.Processes;

namespace Clarion.Tests.E2E.Images;

/// <summary>The image that deploy/image/build makes for the machine's own platform.</summary>
public sealed class ImageTests : IAsyncLifetime
{
    private ImageArchive archive = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => archive = await ImageArchive.OpenAsync(Cancel);

    [Fact]
    public void It_has_the_name_of_the_manifests_and_runs_the_program_without_rights()
    {
        Assert.Equal(Installation.Image, archive.Name);
        var settings = archive.Read(Assert.Single(archive.Platforms).Value["config"]!)["config"]!;
        Assert.Equal("65534:65534", (string?)settings["User"]);
        Assert.Equal("/usr/bin/clarion", (string?)Assert.Single(settings["Entrypoint"]!.AsArray()));
    }

    [Fact]
    public async Task Its_bill_of_materials_names_the_program_the_runtime_and_the_installed_debian_packages()
    {
        var bill = JsonNode.Parse(await RunAsync($"cat {await RootAsync()}/usr/share/sbom/clarion.cdx.json"))!;
        Assert.Equal(Installation.Version, (string?)bill["metadata"]!["component"]!["version"]);
        var listed = bill["components"]!.AsArray()
            .ToDictionary(part => (string)part!["name"]!, part => part!["version"]!);
        Assert.Contains($"Microsoft.NETCore.App.Runtime.NativeAOT.{RuntimeInformation.RuntimeIdentifier}", listed.Keys);
        Assert.Contains("System.CommandLine", listed.Keys);
        foreach (var package in new[] { "libc6", "libssl3", "ca-certificates" })
            Assert.Equal(await RunAsync($"dpkg-query -W -f '${{Version}}' {package}"), (string?)listed[package]);
    }

    [Fact]
    public async Task It_trusts_the_authorities_of_debian_and_no_others()
    {
        var debian = await RunAsync("cat /usr/share/ca-certificates/mozilla/*.crt | grep -c BEGIN");
        Assert.Equal(debian, await RunAsync($"grep -c BEGIN {await RootAsync()}/etc/ssl/certs/ca-certificates.crt"));
    }

    public ValueTask DisposeAsync()
    {
        archive.Dispose();
        return ValueTask.CompletedTask;
    }

    private static Task<string> RunAsync(string lines) =>
        Command.Bash($"set -e\n{lines}").RunOrThrowAsync(Cancel);

    private Task<string> RootAsync() => archive.UnpackAsync(archive.Platforms.Keys.Single(), Cancel);
}
