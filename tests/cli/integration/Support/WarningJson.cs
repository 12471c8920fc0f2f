using System.Text.Json.Nodes;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Support;

/// <summary>Reads the entries of the <c>warnings</c> list in JSON output.</summary>
internal static class WarningJson
{
    /// <summary>Returns the code and the object, such as <c>SessionDown BGPPeer/tor</c>.</summary>
    public static string Summarize(JsonNode? warning) => Summarize(warning, warning!["object"]);

    /// <summary>Returns the code with the object, and with each affected object.</summary>
    public static IEnumerable<string> SummarizeAffected(JsonNode? warning) =>
        warning!["finding"]!["affected"]!.AsArray().Prepend(warning["object"]).Select(item => Summarize(warning, item));

    private static string Summarize(JsonNode? warning, JsonNode? item)
    {
        var subject = new ObjectId((string)item!["kind"]!, (string)item["namespace"]!, (string)item["name"]!);
        return $"{warning!["finding"]!["code"]} {subject}";
    }
}
