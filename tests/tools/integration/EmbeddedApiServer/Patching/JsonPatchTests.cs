using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Patching;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Patching;

public sealed class JsonPatchTests
{
    // Most cases are from RFC 6902, appendix A. The last ones cover extensions in the JSON Patch library of
    // kube-apiserver.
    [Theory]
    [InlineData("""{"foo":"bar"}""", """[{"op":"add","path":"/baz","value":"qux"}]""", """{"foo":"bar","baz":"qux"}""")]
    [InlineData("""{"foo":["bar"]}""", """[{"op":"add","path":"/foo/1","value":"q"}]""", """{"foo":["bar","q"]}""")]
    [InlineData("""{"foo":["a","b"]}""", """[{"op":"add","path":"/foo/1","value":"q"}]""", """{"foo":["a","q","b"]}""")]
    [InlineData("""{"foo":["a"]}""", """[{"op":"add","path":"/foo/-","value":["b"]}]""", """{"foo":["a",["b"]]}""")]
    [InlineData("""{"a":1,"b":2}""", """[{"op":"remove","path":"/a"}]""", """{"b":2}""")]
    [InlineData("""{"a":[1,2,3]}""", """[{"op":"remove","path":"/a/1"}]""", """{"a":[1,3]}""")]
    [InlineData("""{"a":1}""", """[{"op":"replace","path":"/a","value":null}]""", """{"a":null}""")]
    [InlineData("""{"a":[1,2]}""", """[{"op":"replace","path":"/a/0","value":9}]""", """{"a":[9,2]}""")]
    [InlineData(
        """{"foo":{"bar":1,"waldo":2},"qux":{}}""", """[{"op":"move","from":"/foo/waldo","path":"/qux/thud"}]""",
        """{"foo":{"bar":1},"qux":{"thud":2}}""")]
    [InlineData("""{"a":[1,2,3]}""", """[{"op":"move","from":"/a/0","path":"/a/2"}]""", """{"a":[2,3,1]}""")]
    [InlineData("""{"a":{"b":1}}""", """[{"op":"copy","from":"/a","path":"/c"}]""", """{"a":{"b":1},"c":{"b":1}}""")]
    [InlineData("""{"a":{"b":[1]}}""", """[{"op":"test","path":"/a","value":{"b":[1]}}]""", """{"a":{"b":[1]}}""")]
    [InlineData("""{"a/b":1,"m~n":2}""", """[{"op":"remove","path":"/a~1b"},{"op":"remove","path":"/m~0n"}]""", "{}")]
    [InlineData("""{"~1":9}""", """[{"op":"test","path":"/~01","value":9}]""", """{"~1":9}""")]
    [InlineData("""{"a":1}""", """[{"op":"replace","path":"/b","value":2}]""", """{"a":1,"b":2}""")]
    [InlineData("""{"a":1}""", """[{"op":"test","path":"/b","value":null}]""", """{"a":1}""")]
    [InlineData("""{"a":[1,2]}""", """[{"op":"remove","path":"/a/-1"}]""", """{"a":[1]}""")]
    [InlineData("""{"a":1}""", """[{"op":"replace","path":"","value":{"b":2}}]""", """{"b":2}""")]
    [InlineData("""{"a":1}""", "[]", """{"a":1}""")]
    public void Operations_are_applied_in_order(string target, string patch, string expected)
    {
        var original = JsonNode.Parse(target)!.AsObject();
        Assert.Equal(expected, JsonPatch.Apply(original, JsonNode.Parse(patch)).Value?.ToJsonString());
        Assert.Equal(target, original.ToJsonString());
    }

    [Theory]
    [InlineData("""[{"op":"test","path":"/a","value":2}]""")]
    [InlineData("""[{"op":"test","path":"/a","value":"1"}]""")]
    [InlineData("""[{"op":"remove","path":"/b"}]""")]
    [InlineData("""[{"op":"remove","path":""}]""")]
    [InlineData("""[{"op":"replace","path":"/b/c","value":1}]""")]
    [InlineData("""[{"op":"add","path":"/l/7","value":1}]""")]
    [InlineData("""[{"op":"add","path":"/l/x","value":1}]""")]
    [InlineData("""[{"op":"add","path":"/x"}]""")]
    [InlineData("""[{"op":"add","path":"x","value":1}]""")]
    [InlineData("""[{"op":"move","from":"/b","path":"/c"}]""")]
    [InlineData("""[{"op":"copy","path":"/c"}]""")]
    [InlineData("""[{"op":"foo","path":"/a","value":1}]""")]
    [InlineData("""[{"path":"/a","value":1}]""")]
    [InlineData("""[{"op":"add","value":1}]""")]
    [InlineData("""[1]""")]
    [InlineData("""[{"op":"replace","path":"","value":1}]""")]
    [InlineData("""[{"op":"add","path":"/x","value":1},{"op":"test","path":"/a","value":2}]""")]
    public void Failed_operation_rejects_the_whole_patch_with_a_generic_error(string patch)
    {
        var failure = JsonPatch.Apply(
            JsonNode.Parse("""{"a":1,"l":[1]}""")!.AsObject(), JsonNode.Parse(patch)).Failure!;
        Assert.Equal((422, "Invalid"), (failure.Code, failure.Reason));
        Assert.Equal("the server rejected our request due to an error in our request", failure.Message);
        Assert.Empty(failure.Causes);
    }

    [Fact]
    public void Patch_is_rejected_when_copies_grow_exponentially()
    {
        var patch = new JsonArray([.. Enumerable.Range(0, 64).Select(i => new JsonObject
        {
            ["op"] = "copy", ["from"] = "/a", ["path"] = $"/a/{i}",
        })]);
        Assert.Equal(422, JsonPatch.Apply(JsonNode.Parse("""{"a":{"b":"c"}}""")!.AsObject(), patch).Failure?.Code);
    }

    [Fact]
    public void Patch_is_rejected_when_it_is_not_an_array()
    {
        var failure = JsonPatch.Apply([], new JsonObject()).Failure!;
        Assert.Equal(400, failure.Code);
        Assert.Equal(
            "error decoding patch: json: cannot unmarshal object into Go value of type []handlers.jsonPatchOp",
            failure.Message);
    }

    [Fact]
    public void Patch_is_rejected_when_it_has_too_many_operations()
    {
        var patch = new JsonArray([.. Enumerable.Range(0, JsonPatch.MaxOperations + 1).Select(_ => new JsonObject())]);
        var failure = JsonPatch.Apply([], patch).Failure!;
        Assert.Equal((413, "RequestEntityTooLarge"), (failure.Code, failure.Reason));
    }
}
