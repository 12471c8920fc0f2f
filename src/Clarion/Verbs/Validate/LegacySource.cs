using Clarion.Inputs;
using Clarion.Kubernetes.Yaml;
using Clarion.Model.Legacy;
using Clarion.Model.Refusals;
using Clarion.Schemas;

namespace Clarion.Verbs.Validate;

/// <summary>A legacy ConfigMap in a file, its text taken out of it.</summary>
/// <param name="Source">The ConfigMap, or the bare text.</param>
/// <param name="Inner">Where things stand in the ConfigMap's text; null where the text is bare.</param>
internal sealed record LegacySource(SourceObject Source, YamlLines? Inner, LegacyDocument Document)
{
    private const string TextField = $"data.{LegacyDocument.DataKey}";

    /// <summary>The legacy ConfigMap that an object is; null when it is none.</summary>
    public static LegacySource? Of(SourceObject target)
    {
        if (ManifestReader.IsBareLegacy(target.Json))
            return new(target, null, new(LegacyConfigMap.Name, "", target.Json, null));
        if (target is not { Kind: "ConfigMap", ApiVersion: "v1" }
            || target.Json.Object("data")?[LegacyDocument.DataKey].AsText() is not { } text)
            return null;
        var root = YamlText.TryParse(text, out var read, out var error) ? read : null;
        var lines = YamlText.ParseAll(text, out _) is [var first, ..] ? first.Lines : target.Lines;
        return new(target, lines, new(target.Name, "", root, error?.ToString()));
    }

    /// <summary>Whether the ConfigMap has the name under which the roles read it.</summary>
    public bool IsRead => Document.Name == LegacyConfigMap.Name;

    /// <summary>What the roles say about it, with its place in the file.</summary>
    public Finding Place(Refusal refusal, bool isRefused)
    {
        var line = Inner is null
            ? Source.Lines.Of(Source.PathOf(refusal.Field.Replace(TextField, "")))
            : refusal.Field.StartsWith("data.", StringComparison.Ordinal)
                ? Source.Lines.Of(Source.PathOf(refusal.Field))
                : Source.Lines.BeforeText(Source.PathOf(TextField)) + Inner.Of(refusal.Field);
        return new(
            Source.File, line, $"ConfigMap/{Document.Name}", refusal.Field, refusal.Reason, refusal.Detail)
        {
            IsRefused = isRefused,
        };
    }
}
