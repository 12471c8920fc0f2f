using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.Model.Peers;
using Clarion.Model.Validation;

namespace Clarion.Model.Legacy.Migration;

/// <summary>Converts an entry of <c>peers</c> to a BGPPeer and, if it has a password, a Secret.</summary>
internal sealed class PeerMigration(MigratedObjectBuilder writer, ObjectNames profileNames, DiagnosticCollector errors)
{
    private const string DefaultHoldTime = "90s";

    /// <summary>Legacy peers have no names, so they are named <c>peer1</c>, <c>peer2</c> and so on.</summary>
    private const string NamePrefix = "peer";

    private static readonly string[] KnownKeys =
    [
        "my-asn", "peer-asn", "peer-address", "source-address", "peer-port", "hold-time", "keepalive-time",
        "router-id", "node-selectors", "password", "bfd-profile", "ebgp-multihop",
    ];

    /// <summary>Returns the zero-based index of the legacy peer that a BGPPeer was generated from.</summary>
    public static int GetIndex(string name) =>
        int.Parse(name.AsSpan(NamePrefix.Length), NumberStyles.None, CultureInfo.InvariantCulture) - 1;

    /// <summary>Returns the generated objects, or an empty list if the entry is invalid.</summary>
    /// <param name="number">The one-based position of the entry in <c>peers</c>.</param>
    public List<MigratedObject> Convert(JsonObject entry, string field, int number)
    {
        var errorCountBefore = errors.Count;
        var reader = new LegacyReader(entry, field, errors);
        reader.RejectUnknownKeys(KnownKeys);
        var comments = new List<string>();
        var spec = new JsonObject
        {
            ["myASN"] = ReadRequiredAsn(reader, entry, "my-asn"),
            ["peerASN"] = ReadRequiredAsn(reader, entry, "peer-asn"),
            ["peerAddress"] = reader.ReadRequiredString("peer-address"),
        };
        SetIfNotEmpty(spec, "sourceAddress", reader.ReadOptionalString("source-address"));
        if (reader.ReadNumber("peer-port", 1, PeerParser.MaxPort) is { } port and not PeerDefinition.DefaultPort)
            spec["peerPort"] = port;
        spec["holdTime"] = ReadDuration(reader, "hold-time", comments) ?? DefaultHoldTime;
        SetIfNotEmpty(spec, "keepaliveTime", ReadDuration(reader, "keepalive-time", comments));
        SetIfNotEmpty(spec, "routerID", reader.ReadOptionalString("router-id"));
        if (ConvertNodeSelectors(reader) is { Count: > 0 } selectors)
            spec["nodeSelectors"] = selectors;
        if (reader.ReadOptionalString("bfd-profile") is { Length: > 0 } profile)
            spec["bfdProfile"] = profileNames.GetOrCreate(profile);
        if (reader.ReadBoolean("ebgp-multihop", false))
            spec["ebgpMultiHop"] = true;

        var name = string.Create(CultureInfo.InvariantCulture, $"{NamePrefix}{number}");
        var secret = ConvertPassword(reader, spec, name, comments);
        if (errors.Count > errorCountBefore)
            return [];
        var peer = writer.Write(MigratedObjectBuilder.V1Beta2, "BGPPeer", name, spec, comments);
        return secret is null ? [peer] : [secret, peer];
    }

    private MigratedObject? ConvertPassword(LegacyReader reader, JsonObject spec, string name, List<string> comments)
    {
        if (reader.ReadOptionalString("password") is not { Length: > 0 } password)
            return null;
        var secretName = $"bgp-password-{name}";
        spec["passwordSecret"] = new JsonObject { ["name"] = secretName };
        comments.Add($"The password is now in Secret \"{secretName}\", where access to it can be restricted.");
        return writer.WritePasswordSecret(secretName, password);
    }

    private long? ReadRequiredAsn(LegacyReader reader, JsonObject entry, string key)
    {
        if (entry[key] is null)
            errors.Add(reader.GetFieldPath(key), ValidationReason.Required,
                $"\"{key}\" is missing",
                "Add the AS number.");
        return reader.ReadNumber(key, 1, uint.MaxValue);
    }

    /// <summary>Reads a duration and rounds it to whole seconds, as MetalLB did.</summary>
    private string? ReadDuration(LegacyReader reader, string key, List<string> comments)
    {
        if (reader.ReadOptionalString(key) is not { Length: > 0 } text)
            return null;
        if (!GoDuration.TryParse(text, out var parsed) || parsed.Nanoseconds < 0)
        {
            errors.Add(
                reader.GetFieldPath(key), ValidationReason.Malformed,
                $"\"{text}\" is not a duration", "Use for example 90s.");
            return null;
        }

        var duration = parsed.ToTimeSpan();
        var seconds = Math.Round(duration.TotalSeconds);
        if (TimeSpan.FromSeconds(seconds) == duration)
            return text;
        comments.Add($"{key} was {text} and has been rounded to whole seconds.");
        return string.Create(CultureInfo.InvariantCulture, $"{seconds}s");
    }

    private JsonArray ConvertNodeSelectors(LegacyReader reader)
    {
        var selectors = new JsonArray();
        foreach (var (mapping, field) in reader.ReadMappings("node-selectors"))
        {
            var selector = new JsonObject();
            var selectorReader = new LegacyReader(mapping, field, errors);
            selectorReader.RejectUnknownKeys("match-labels", "match-expressions");
            if (selectorReader.ReadStringMap("match-labels") is { Count: > 0 } labels)
                selector["matchLabels"] = new JsonObject(labels);
            var expressions = new JsonArray();
            foreach (var (expression, expressionField) in selectorReader.ReadMappings("match-expressions"))
            {
                expressions.Add((JsonNode)ConvertExpression(new LegacyReader(expression, expressionField, errors)));
            }

            if (expressions.Count > 0)
                selector["matchExpressions"] = expressions;
            selectors.Add((JsonNode)selector);
        }

        return selectors;
    }

    private static JsonObject ConvertExpression(LegacyReader reader)
    {
        reader.RejectUnknownKeys("key", "operator", "values");
        var expression = new JsonObject
        {
            ["key"] = reader.ReadRequiredString("key"), ["operator"] = reader.ReadRequiredString("operator"),
        };
        if (reader.ReadStrings("values") is { Count: > 0 } values)
            expression["values"] = new JsonArray([.. values.Select(value => (JsonNode?)value)]);
        return expression;
    }

    private static void SetIfNotEmpty(JsonObject spec, string field, string? text)
    {
        if (!string.IsNullOrEmpty(text))
            spec[field] = text;
    }
}
