using System.Text.Json.Nodes;
using Clarion.Model.Validation;

namespace Clarion.Model.Legacy.Migration;

/// <summary>Converts an entry of <c>bfd-profiles</c> to a BFDProfile.</summary>
internal sealed class BfdProfileMigration(MigratedObjectBuilder writer, ObjectNames names, DiagnosticCollector errors)
{
    private const int MinIntervalMilliseconds = 10;
    private const int MaxIntervalMilliseconds = 60_000;

    private static readonly (string OldKey, string NewKey, long Min, long Max)[] NumberFields =
    [
        ("receive-interval", "receiveInterval", MinIntervalMilliseconds, MaxIntervalMilliseconds),
        ("transmit-interval", "transmitInterval", MinIntervalMilliseconds, MaxIntervalMilliseconds),
        ("detect-multiplier", "detectMultiplier", 2, 255),
        ("echo-interval", "echoInterval", MinIntervalMilliseconds, MaxIntervalMilliseconds),
        ("minimum-ttl", "minimumTtl", 1, 254),
    ];

    private static readonly (string OldKey, string NewKey)[] BooleanFields =
        [("echo-mode", "echoMode"), ("passive-mode", "passiveMode")];

    /// <summary>Returns the BFDProfile, or null if the entry is invalid.</summary>
    public MigratedObject? Convert(JsonObject entry, string field)
    {
        var errorCountBefore = errors.Count;
        var reader = new LegacyReader(entry, field, errors);
        reader.RejectUnknownKeys(
            ["name", .. NumberFields.Select(number => number.OldKey), .. BooleanFields.Select(flag => flag.OldKey)]);
        var name = reader.ReadRequiredString("name");
        var spec = new JsonObject();
        foreach (var (oldKey, newKey, min, max) in NumberFields)
        {
            if (reader.ReadNumber(oldKey, min, max) is { } value)
                spec[newKey] = value;
        }

        foreach (var (oldKey, newKey) in BooleanFields)
        {
            if (reader.ReadBoolean(oldKey, false))
                spec[newKey] = true;
        }

        if (errors.Count > errorCountBefore)
            return null;
        var objectName = names.GetOrCreate(name);
        string[] comments = objectName == name ? [] : [$"Renamed from \"{name}\"."];
        return writer.Write(MigratedObjectBuilder.V1Beta1, "BFDProfile", objectName, spec, comments);
    }
}
