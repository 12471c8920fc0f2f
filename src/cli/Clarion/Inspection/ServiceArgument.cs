using Clarion.Schemas;

namespace Clarion.Inspection;

/// <summary>A Service named on the command line, as <c>NAME</c>, <c>NAMESPACE/NAME</c> or <c>svc/NAME</c>.</summary>
/// <param name="Namespace">The namespace, or null to match any namespace.</param>
internal sealed record ServiceArgument(string? Namespace, string Name)
{
    private static readonly string[] KindNames = ["svc", "service", "services"];

    /// <summary>Parses an argument.</summary>
    /// <param name="defaultNamespace">The namespace to use if the text contains none.</param>
    /// <returns>The reference, or null if the text is not a valid Service name.</returns>
    public static ServiceArgument? Parse(string text, string? defaultNamespace = null)
    {
        var parts = text.Split('/');
        if (parts.Length > 2 || parts.Any(part => StringFormats.Validate("dns1123Label", part).Any()))
            return null;

        var hasNamespace = parts.Length == 2 && !KindNames.Contains(parts[0]);
        return new ServiceArgument(hasNamespace ? parts[0] : defaultNamespace, parts[^1]);
    }

    /// <summary>Returns whether a Service has this name and, if one was specified, this namespace.</summary>
    public bool Matches(string? ns, string name) => name == Name && (Namespace is null || ns == Namespace);

    public override string ToString() => Namespace is null ? Name : $"{Namespace}/{Name}";
}
