using System.Text.Json.Nodes;

namespace Clarion.Tests.Integration.EmbeddedApiServer;

/// <summary>Compares JSON while ignoring whitespace, so that expected values can span several lines.</summary>
internal static class JsonAssert
{
    /// <summary>Asserts that two documents have the same values and the same field order.</summary>
    public static void Equal(string expected, JsonNode? actual) =>
        Assert.Equal(JsonNode.Parse(expected)?.ToJsonString(), actual?.ToJsonString());
}
