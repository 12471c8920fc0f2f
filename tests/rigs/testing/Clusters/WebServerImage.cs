namespace Clarion.Testing.Clusters;

/// <summary>
/// The image of a small web server that responds with its host name and exits on SIGTERM (whoami.pl).
/// </summary>
public static class WebServerImage
{
    /// <summary>
    /// The image name, which matches the name in a tutorial. On an external cluster, the name gets a <c>:test</c> tag,
    /// because nodes with Internet access would otherwise pull the original image.
    /// </summary>
    public static string Name { get; } = "r.deso.tech/whoami/whoami" + (ExternalCluster.IsUsed ? ":test" : "");

    /// <summary>Builds the image and makes it available to the nodes.</summary>
    public static Task PushAsync(CancellationToken cancellation) =>
        ScriptImage.PushAsync(Name, "Clusters/whoami.pl", cancellation);
}
