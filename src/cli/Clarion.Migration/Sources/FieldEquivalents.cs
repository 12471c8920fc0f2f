using System.Text.Json.Nodes;

namespace Clarion.Migration.Sources;

/// <summary>The equivalent of another product's setting that the migration reports but does not convert.</summary>
/// <param name="Alternative">A sentence that states what to use instead.</param>
internal sealed record Equivalent(string Alternative, bool IsAccessControl = false)
{
    public static readonly Equivalent None = new("There is no equivalent. Check that you do not need it.");

    /// <summary>The result for an unknown setting, which fails closed.</summary>
    public static readonly Equivalent Unknown =
        new("There is no known equivalent. Check whether the setting restricts access.", IsAccessControl: true);

    public static Equivalent Policy(string field) => new($"Use {field} in a TrafficPolicy.");

    public static Equivalent AccessPolicy(string field) => Policy(field) with { IsAccessControl = true };

    /// <param name="caveat">The steps without which the policy would admit more clients than the old setting.</param>
    public static Equivalent AccessPolicy(string field, string caveat) =>
        new($"{Policy(field).Alternative} {caveat}", IsAccessControl: true);

    public static Equivalent Route(string feature) => new($"Use {feature} in the HTTPRoute.");
}

/// <summary>Reports each field of an object with its equivalent.</summary>
internal static class FieldEquivalents
{
    /// <param name="find">
    /// Returns the equivalent of a path within the spec, such as <c>tls.minVersion</c>. If it returns null for a
    /// mapping, the fields of the mapping are looked up instead.
    /// </param>
    /// <param name="ignored">The top-level fields that are not settings, such as the targets of a policy.</param>
    public static ObjectReport Report(
        InputObject item, string product, Func<string, Equivalent?> find, params IReadOnlyList<string> ignored)
    {
        var report = new ObjectReport(item);
        var reason = $"Clarion does not apply {product}'s {item.Kind}.";
        void Visit(string path, JsonNode? value)
        {
            var equivalent = find(path);
            if (equivalent is null && value is JsonObject children)
            {
                foreach (var (name, child) in children)
                    Visit($"{path}.{name}", child);
            }
            else if (value is not null)
            {
                equivalent ??= Equivalent.Unknown;
                var impact = equivalent.IsAccessControl ? LossImpact.AccessControl : LossImpact.Setting;
                report.Lose($"spec.{path}", reason, equivalent.Alternative, impact);
            }
        }

        foreach (var (name, value) in item.Spec.Where(entry => !ignored.Contains(entry.Key)))
            Visit(name, value);
        if (report.Lost.Count == 0)
            report.Lose("", reason, "The object has no settings, so you can delete it after the migration.");
        return report;
    }
}
