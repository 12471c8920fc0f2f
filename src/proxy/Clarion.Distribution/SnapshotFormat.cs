using System.Text;
using System.Text.Json.Nodes;

namespace Clarion.Distribution;

/// <summary>
/// Keeps sites available on older proxies during a rollout. A proxy denies the traffic of a policy with an unknown
/// field, which could be an access control. A new version can derive a field from an annotation that already exists, so
/// the controller omits the fields that are listed here for the proxies that do not know them.
/// </summary>
/// <remarks>Never list a field that can restrict access on a proxy that does not know it.</remarks>
public static class SnapshotFormat
{
    /// <summary>The format that this version of the proxy reports. The first format is 0.</summary>
    public const int Current = 5;

    /// <summary>
    /// The fields of a port, a policy, its <c>upstream</c> or a host's stream rule, with the first format of each.
    /// </summary>
    private static readonly (string Name, int Format)[] OptionalFields =
    [
        ("failoverAfter", 1), ("failoverAttempts", 1), ("hidesClientIP", 2), ("isUnlogged", 3), ("substitution", 4),
        ("locationRewrite", 4), ("authServices", 5), ("loginGroup", 5),
    ];

    /// <summary>The fields of an HTTP rule, with the first format of each.</summary>
    private static readonly (string Name, int Format)[] OptionalRuleFields = [("declaredServices", 5)];

    /// <summary>Returns an encoded snapshot message as a proxy with the given format can read it.</summary>
    public static byte[] Convert(byte[] message, int format)
    {
        var unknownNames = GetUnknownNames(OptionalFields, format);
        var unknownRuleNames = GetUnknownNames(OptionalRuleFields, format);
        // Few snapshots have such a field, and parsing a large one is expensive.
        if (!unknownNames.Concat(unknownRuleNames)
            .Any(name => message.AsSpan().IndexOf(Encoding.UTF8.GetBytes(name)) >= 0))
            return message;
        var change = JsonNode.Parse(message.AsSpan(SnapshotMessages.HeaderLength))!;
        foreach (var part in change["parts"]!.AsArray())
        {
            JsonNode?[] owners =
            [
                part!["policy"], part["policy"]?["upstream"], .. part["ports"]?.AsArray() ?? [],
                .. part["host"]?["tlsListener"]?["streams"]?.AsArray() ?? [],
            ];
            foreach (var owner in owners.OfType<JsonObject>())
                unknownNames.ForEach(name => owner.Remove(name));
            JsonNode?[] ruleLists = [part["route"], part["host"]?["listener"], part["host"]?["tlsListener"]];
            foreach (var rule in ruleLists.SelectMany(list => list?["rules"]?.AsArray() ?? []).OfType<JsonObject>())
                unknownRuleNames.ForEach(name => rule.Remove(name));
        }

        return SnapshotMessages.AddHeader(Encoding.UTF8.GetBytes(change.ToJsonString()));
    }

    private static List<string> GetUnknownNames((string Name, int Format)[] fields, int format) =>
        [.. fields.Where(field => field.Format > format).Select(field => field.Name)];
}
