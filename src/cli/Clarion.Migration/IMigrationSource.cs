using Clarion.Api.Meta;

namespace Clarion.Migration;

/// <summary>
/// Reports on the objects of one product, and converts them if possible. To add a product, implement this interface
/// and add the class to <see cref="Migrator"/>.
/// </summary>
internal interface IMigrationSource
{
    /// <summary>The resources to read from a cluster. Files can contain any objects.</summary>
    IReadOnlyList<SourceResource> Resources { get; }

    /// <summary>Returns the single objects to read from a cluster because the input references them.</summary>
    IEnumerable<SourceResource> GetReferences(MigrationContext context) => [];

    /// <summary>Returns one report for each input object that belongs to the product.</summary>
    IEnumerable<ObjectReport> Analyze(MigrationContext context);
}

/// <summary>A resource that a migration reads.</summary>
/// <param name="Group">The API group, or an empty string for the core group.</param>
/// <param name="Versions">The API versions to try, in order of preference.</param>
public sealed record SourceResource(string Group, string Kind, string Plural, params IReadOnlyList<string> Versions)
{
    /// <summary>Whether the result is complete even if the user may not list the resource.</summary>
    public bool IsOptional { get; init; }

    /// <summary>Whether to read only from Clarion's namespace instead of all namespaces.</summary>
    public bool IsInClarionNamespace { get; init; }

    /// <summary>The name of the objects to read, or null for all objects.</summary>
    public string? Name { get; init; }

    /// <summary>The label selector of the objects to read, or null for all objects.</summary>
    public string? Labels { get; init; }

    /// <summary>The namespace of the objects to read, or null for all namespaces.</summary>
    public string? Namespace { get; init; }

    /// <summary>Returns the resource that selects a single object.</summary>
    public SourceResource WithKey(ObjectKey key) => this with { Namespace = key.Namespace, Name = key.Name };
}
