using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Patching;
using Clarion.EmbeddedApiServer.Writes;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Writes;

public sealed class DepthTests
{
    private static readonly WriteTarget Pod = new(
        CoreKinds.Pod, "t", "p", new WriteOptions(false, FieldValidation.Strict));

    private readonly WritePathFixture server = new();

    [Fact]
    public void Object_at_the_maximum_depth_can_be_read_patched_and_deleted()
    {
        // The object and its spec account for two levels.
        server.Create(CoreKinds.Pod, "p",
            body => body["spec"] = CreateSpec(CreateNestedObject(ApiServerLimits.MaxJsonDepth - 2)));
        var labels = new JsonObject { ["metadata"] = new JsonObject { ["labels"] = new JsonObject { ["a"] = "b" } } };
        Assert.True(server.Writer.Patch(Pod, current => MergePatch.Apply(current, labels)).TryGetValue(out _, out _));
        Assert.Equal("b", server.Find(CoreKinds.Pod, "p")!.Metadata.GetLabel("a"));
        Assert.True(server.Delete(CoreKinds.Pod, "p").IsRemoved);
    }

    [Fact]
    public void Patch_that_exceeds_the_maximum_depth_is_rejected()
    {
        server.Create(CoreKinds.Pod, "p",
            body => body["spec"] = CreateSpec(CreateNestedObject(ApiServerLimits.MaxJsonDepth - 2)));
        var version = server.Store.Version;
        var move = new JsonArray(
            JsonNode.Parse("""{"op":"add","path":"/spec/overhead","value":{}}"""),
            JsonNode.Parse("""{"op":"move","from":"/spec/affinity","path":"/spec/overhead/x"}"""),
            JsonNode.Parse("""{"op":"move","from":"/spec/overhead","path":"/spec/affinity"}"""));
        Assert.False(
            server.Writer.Patch(Pod, current => JsonPatch.Apply(current, move)).TryGetValue(out _, out var failure));
        Assert.Equal(422, failure.Code);
        Assert.Equal(version, server.Store.Version);
    }

    [Fact]
    public void Patch_that_nests_thousands_of_levels_is_rejected()
    {
        server.Create(CoreKinds.Pod, "p", body => body["spec"] = CreateSpec([]));
        string[] nestingSteps =
        [
            """{"op":"add","path":"/b","value":{}}""",
            """{"op":"move","from":"/spec/affinity","path":"/b/x"}""",
            """{"op":"move","from":"/b","path":"/spec/affinity"}""",
        ];
        var patch = JsonNode.Parse(
            $"[{string.Join(',', Enumerable.Repeat(nestingSteps, 3000).SelectMany(steps => steps))}]");
        Assert.False(
            server.Writer.Patch(Pod, current => JsonPatch.Apply(current, patch)).TryGetValue(out _, out var failure));
        Assert.Equal(422, failure.Code);
    }

    private static JsonObject CreateSpec(JsonObject affinity) => new()
    {
        ["affinity"] = affinity,
        ["containers"] = new JsonArray(new JsonObject { ["name"] = "c", ["image"] = "i" }),
    };

    private static JsonObject CreateNestedObject(int levels)
    {
        var value = new JsonObject();
        for (var i = 1; i < levels; i++)
            value = new JsonObject() { ["x"] = value };
        return value;
    }
}
