using System.Runtime.InteropServices;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>
/// Runs deploy/image/build on a system executable, so that tests of the scripts need no Native AOT build.
/// </summary>
internal static class SampleImage
{
    /// <summary>The architecture of this machine, as OCI and Kubernetes name it.</summary>
    public static string Architecture { get; } =
        RuntimeInformation.OSArchitecture == System.Runtime.InteropServices.Architecture.Arm64 ? "arm64" : "amd64";

    /// <summary>Builds an image for this machine. Skips the test on distributions without dpkg.</summary>
    /// <param name="executable">The file that the image contains as /usr/bin/clarion.</param>
    /// <param name="archive">The path of the OCI archive to write.</param>
    /// <param name="cancellation">Cancels the build.</param>
    public static Task BuildAsync(string executable, string archive, CancellationToken cancellation)
    {
        TestTools.RequirePrograms("dpkg-query", "readelf");
        var build = new Command(
            Path.Combine(SourceTree.Root, "deploy/image/build"),
            "--platform", $"linux/{Architecture}",
            "--executable", executable,
            "--deps-json", Path.ChangeExtension(typeof(SampleImage).Assembly.Location, "deps.json"),
            "--output", archive);
        return build.RunOrThrowAsync(cancellation);
    }
}
