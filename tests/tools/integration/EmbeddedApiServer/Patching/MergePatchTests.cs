using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Patching;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Patching;

public sealed class MergePatchTests
{
    // These are the cases from RFC 7386, appendix A, in which both the target and the patch are objects.
    [Theory]
    [InlineData("""{"a":"b"}""", """{"a":"c"}""", """{"a":"c"}""")]
    [InlineData("""{"a":"b"}""", """{"b":"c"}""", """{"a":"b","b":"c"}""")]
    [InlineData("""{"a":"b"}""", """{"a":null}""", "{}")]
    [InlineData("""{"a":"b","b":"c"}""", """{"a":null}""", """{"b":"c"}""")]
    [InlineData("""{"a":["b"]}""", """{"a":"c"}""", """{"a":"c"}""")]
    [InlineData("""{"a":"c"}""", """{"a":["b"]}""", """{"a":["b"]}""")]
    [InlineData("""{"a":{"b":"c"}}""", """{"a":{"b":"d","c":null}}""", """{"a":{"b":"d"}}""")]
    [InlineData("""{"a":[{"b":"c"}]}""", """{"a":[1]}""", """{"a":[1]}""")]
    [InlineData("""{"e":null}""", """{"a":1}""", """{"e":null,"a":1}""")]
    [InlineData("{}", """{"a":{"bb":{"ccc":null}}}""", """{"a":{"bb":{}}}""")]
    [InlineData("""{"a":"b"}""", """{"a":{"c":1}}""", """{"a":{"c":1}}""")]
    public void Merge_patch_matches_the_examples_in_RFC_7386(string target, string patch, string expected)
    {
        var original = JsonNode.Parse(target)!.AsObject();
        var result = MergePatch.Apply(original, JsonNode.Parse(patch));
        Assert.Equal(expected, result.Value!.ToJsonString());
        Assert.Equal(target, original.ToJsonString());
    }

    [Theory]
    [InlineData("[1]", "array")]
    [InlineData("\"x\"", "string")]
    [InlineData("1", "number")]
    [InlineData("true", "bool")]
    public void Patch_is_rejected_when_it_is_not_an_object(string patch, string typeName)
    {
        var failure = MergePatch.Apply([], JsonNode.Parse(patch)).Failure!;
        Assert.Equal(400, failure.Code);
        Assert.Equal(
            $"error decoding patch: json: cannot unmarshal {typeName} into Go value of type map[string]interface {{}}",
            failure.Message);
    }
}
