using System.Text.Json.Nodes;

namespace Clarion.Tests.Integration.Conformance.Wire;

/// <summary>An event from a watch stream.</summary>
internal sealed record WatchedEvent(string Type, JsonNode Object)
{
    public string? Name => GetText("metadata", "name");

    public long ResourceVersion => long.Parse(GetText("metadata", "resourceVersion")!, null);

    public string? GetText(params ReadOnlySpan<string> path) => Object.GetText(path);

    /// <summary>Returns the event type and the object name, which is what most tests compare.</summary>
    public override string ToString() => $"{Type} {Name}";
}
