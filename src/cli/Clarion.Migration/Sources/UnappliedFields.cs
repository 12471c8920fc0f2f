using System.Text.Json.Nodes;

namespace Clarion.Migration.Sources;

/// <summary>Reports the fields of another proxy's object, none of which the migration converts.</summary>
/// <param name="product">The name of the proxy.</param>
/// <param name="guide">The URL of its migration guide.</param>
internal sealed class UnappliedFields(string product, string guide)
{
    /// <param name="isAccessControl">
    /// Returns whether a path within the spec, such as <c>tls.minVersion</c>, can restrict access. If it returns null
    /// for a mapping, the fields of the mapping are looked up instead.
    /// </param>
    /// <param name="ignored">The top-level fields that are not settings, such as the targets of a policy.</param>
    public ObjectReport Report(
        InputObject item, Func<string, bool?> isAccessControl, params IReadOnlyList<string> ignored)
    {
        var report = new ObjectReport(item);
        var reason = $"Clarion does not apply {product}'s {item.Kind}.";
        foreach (var (name, value) in item.Spec.Where(entry => !ignored.Contains(entry.Key)))
            Visit(name, value);
        if (report.Lost.Count == 0)
            report.Lose("", reason, "The object has no settings, so you can delete it after the migration.");
        return report;

        void Visit(string path, JsonNode? value)
        {
            if (isAccessControl(path) is null && value is JsonObject children)
            {
                foreach (var (name, child) in children)
                    Visit($"{path}.{name}", child);
            }
            else if (value is not null && isAccessControl(path) == false)
            {
                report.Lose($"spec.{path}", reason, $"Check whether you need the setting. See {guide}.");
            }
            else if (value is not null)
            {
                report.Lose(
                    $"spec.{path}", reason,
                    $"Recreate the protection as {guide} describes, because a literal copy can admit more clients.",
                    LossImpact.AccessControl);
            }
        }
    }
}
