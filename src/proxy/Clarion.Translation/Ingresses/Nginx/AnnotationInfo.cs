namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>How Clarion treats an annotation of ingress-nginx.</summary>
public enum AnnotationSupport
{
    Supported,

    /// <summary>The annotation tunes a part of nginx that Clarion does not have. It causes no Event.</summary>
    NotNeeded,

    Unsupported,
}

/// <summary>An entry of <see cref="NginxAnnotationCatalog"/>.</summary>
/// <param name="Name">The name without the prefix.</param>
/// <param name="Description">
/// The effect of a supported annotation, or the reason why an annotation is not needed or unsupported.
/// </param>
public sealed record AnnotationInfo(string Name, AnnotationSupport Support, string Description)
{
    /// <summary>The replacement for an unsupported annotation, as a sentence. Otherwise null.</summary>
    public string? Alternative { get; init; }

    /// <summary>Whether ignoring the annotation could give more clients access.</summary>
    public bool CouldRestrictAccess { get; init; }

    /// <summary>The setting without which a supported annotation has no effect, or null if there is none.</summary>
    public string? Requires { get; init; }

    /// <summary>The value that matches Clarion's behavior without the annotation, or null if there is none.</summary>
    public string? HarmlessValue { get; init; }
}
