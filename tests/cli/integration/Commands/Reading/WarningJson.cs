using System.Text.Json.Nodes;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Commands.Reading;

/// <summary>Reads the entries of the <c>warnings</c> list in JSON output.</summary>
internal static class WarningJson
{
    /// <summary>Returns the code and the object, such as <c>SessionDown BGPPeer/tor</c>.</summary>
    public static string Summarize(JsonNode? warning)
    {
        var item = warning!["object"]!;
        var subject = new ObjectId((string)item["kind"]!, (string)item["namespace"]!, (string)item["name"]!);
        return $"{warning["finding"]!["code"]} {subject}";
    }
}
