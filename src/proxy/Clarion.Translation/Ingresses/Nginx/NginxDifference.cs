using Clarion.Api.Networking;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>An entry of <see cref="NginxDifferences"/>.</summary>
/// <typeparam name="T">The input that determines whether the difference applies.</typeparam>
/// <param name="Names">
/// The annotations without their prefix, or the ConfigMap keys, separated by spaces. One of them must be set.
/// </param>
/// <param name="Detail">Sentences that state the difference and its condition.</param>
public sealed record NginxDifference<T>(string Names, Func<T, bool> Affects, string Detail, string Fix)
{
    /// <summary>Whether typical clients and backends keep working, so that a note is enough.</summary>
    public bool IsMinor { get; init; }

    /// <summary>Whether Clarion rejects or redirects some requests that ingress-nginx does not.</summary>
    public bool ChangesResponses { get; init; }
}

/// <summary>An annotation of an Ingress.</summary>
/// <param name="Neighbors">The settings of the other Ingresses that share a host and the class with it.</param>
public sealed record AnnotationUse(
    string Value, Ingress Ingress, NginxSettings Settings, IEnumerable<NginxSettings> Neighbors)
{
    /// <summary>The entries of <see cref="Neighbors"/> that are not known to be newer than the Ingress.</summary>
    public IEnumerable<NginxSettings> OlderNeighbors { get; init; } = [];
}
