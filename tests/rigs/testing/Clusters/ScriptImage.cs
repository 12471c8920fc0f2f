using Clarion.Testing.Processes;

namespace Clarion.Testing.Clusters;

/// <summary>
/// Builds container images from Perl scripts. The scripts use only modules that every Debian installation includes.
/// </summary>
public static class ScriptImage
{
    /// <summary>Builds an image and makes it available to the nodes.</summary>
    /// <param name="name">The image name.</param>
    /// <param name="script">The script's path, relative to the test assembly.</param>
    /// <param name="cancellation">Cancels the build.</param>
    public static async Task PushAsync(string name, string script, CancellationToken cancellation)
    {
        var archive = Path.GetTempFileName();
        try
        {
            await new Command(
                Path.Combine(LabFolder.Repository, "tests/rigs/testing/Clusters/script-image"),
                name, Path.Combine(AppContext.BaseDirectory, script), archive).RunOrThrowAsync(cancellation);
            await LabCluster.PushImageAsync(name, archive, cancellation);
        }
        finally
        {
            File.Delete(archive);
        }
    }
}
