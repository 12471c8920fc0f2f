namespace Clarion.Api.Schema;

/// <summary>
/// Marks a record as one version of a custom resource. The CRD generator derives the schema from the record. The other
/// attributes in this namespace add the constraints that C# types cannot express, and the XML summaries become the
/// descriptions.
/// </summary>
/// <param name="version">The API version, for example <c>v1beta1</c>.</param>
/// <param name="plural">The resource name in API paths, for example <c>ipaddresspools</c>.</param>
[AttributeUsage(AttributeTargets.Class)]
public sealed class CustomResourceAttribute(string version, string kind, string plural) : Attribute
{
    /// <summary>The API group.</summary>
    public string Group { get; init; } = "metallb.io";

    /// <summary>Whether the resource is namespaced rather than cluster-scoped.</summary>
    public bool IsNamespaced { get; init; } = true;

    public string Version { get; } = version;

    public string Kind { get; } = kind;

    public string Plural { get; } = plural;

    /// <summary>
    /// The deprecation warning that the API server returns for this version, or null for the storage version. A
    /// deprecated version is served but not stored.
    /// </summary>
    public string? DeprecationWarning { get; init; }
}

/// <summary>Adds a column to the output of <c>kubectl get</c>. Columns are sorted by <see cref="Order"/>.</summary>
/// <param name="order">
/// The position from the left, starting at 1. It is explicit because reflection returns attributes in no defined order.
/// </param>
/// <param name="type">The column type: boolean, integer, string or date.</param>
/// <param name="jsonPath">The JSONPath of the value, for example <c>.spec.autoAssign</c>.</param>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true)]
public sealed class PrinterColumnAttribute(int order, string name, string type, string jsonPath) : Attribute
{
    public int Order { get; } = order;

    public string Name { get; } = name;

    public string Type { get; } = type;

    public string JsonPath { get; } = jsonPath;

    /// <summary>The column priority. A column with a priority above 0 appears only with <c>-o wide</c>.</summary>
    public int Priority { get; init; }
}
