using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Selectors;
using Clarion.EmbeddedApiServer.Storage;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Selectors;

public sealed class SelectorTests
{
    [Theory]
    [InlineData("", true)]
    [InlineData("a=1", true)]
    [InlineData("a==1,b=x", true)]
    [InlineData("a=2", false)]
    [InlineData("a!=2", true)]
    [InlineData("c!=2", true)]
    [InlineData("a in (1, 3)", true)]
    [InlineData("a in (2,3)", false)]
    [InlineData("c notin (2,3)", true)]
    [InlineData("a notin (1)", false)]
    [InlineData("a", true)]
    [InlineData("c", false)]
    [InlineData("!c", true)]
    [InlineData("! a", false)]
    [InlineData("a>0", true)]
    [InlineData("a<1", false)]
    [InlineData("b>0", false)]
    [InlineData("e=", true)]
    [InlineData("a=", false)]
    public void Label_selector_matches_labels(string selector, bool matches) =>
        Assert.Equal(matches, ParseSelector(selector, "").Matches(CreateLabeledObject()));

    [Theory]
    [InlineData("a b", "unable to parse requirement: found 'b', expected: in, notin, =, ==, !=, gt, lt")]
    [InlineData("=1", "unable to parse requirement: found '=', expected: !, identifier, or 'end of string'")]
    [InlineData("a in 1", "unable to parse requirement: found no '(', expected: '('")]
    [InlineData("a in (1", "unable to parse requirement: found '', expected: ',' or ')'")]
    [InlineData("a,", "unable to parse requirement: found '', expected: identifier after ','")]
    public void Invalid_label_selector_is_rejected(string selector, string message)
    {
        Assert.False(ObjectSelector.Parse(CoreKinds.ConfigMap, null, selector, "").TryGetValue(out _, out var failure));
        Assert.Equal((400, message), (failure.Code, failure.Message));
    }

    [Theory]
    [InlineData("metadata.name=s", true)]
    [InlineData("metadata.name!=s", false)]
    [InlineData("metadata.namespace==t,spec.type=ClusterIP", true)]
    [InlineData("spec.type=LoadBalancer", false)]
    [InlineData("spec.clusterIP=", true)]
    public void Field_selector_matches_fields(string selector, bool matches) =>
        Assert.Equal(matches, ParseSelector("", selector, CoreKinds.Service).Matches(CreateLabeledObject()));

    [Theory]
    [InlineData("spec.x=1", "field label not supported: spec.x")]
    [InlineData("x", "invalid selector: 'x'; can't understand 'x'")]
    public void Invalid_field_selector_is_rejected(string selector, string message)
    {
        Assert.False(ObjectSelector.Parse(CoreKinds.Service, null, "", selector).TryGetValue(out _, out var failure));
        Assert.Equal((400, message), (failure.Code, failure.Message));
    }

    [Fact]
    public void Unknown_field_error_lists_the_two_metadata_fields_when_no_others_are_selectable()
    {
        Assert.False(
            ObjectSelector.Parse(CoreKinds.ConfigMap, null, "", "data.x=1").TryGetValue(out _, out var failure));
        Assert.Equal(
            "\"data.x\" is not a known field selector: only \"metadata.name\", \"metadata.namespace\"",
            failure.Message);
    }

    [Fact]
    public void Selector_excludes_objects_outside_the_namespace_in_the_request_path()
    {
        Assert.True(ObjectSelector.Parse(CoreKinds.ConfigMap, "other", "", "").TryGetValue(out var selector, out _));
        Assert.False(selector.Matches(CreateLabeledObject()));
        Assert.False(selector.HasRequirements);
    }

    private static ObjectSelector ParseSelector(string labels, string fields, ServedKind? kind = null)
    {
        Assert.True(
            ObjectSelector.Parse(kind ?? CoreKinds.ConfigMap, null, labels, fields).TryGetValue(
                out var selector, out var failure),
            failure?.Message);
        return selector;
    }

    private static StoredObject CreateLabeledObject()
    {
        var content = TestObjects.CreateConfigMap("s");
        content["metadata"]!["labels"] = new JsonObject { ["a"] = "1", ["b"] = "x", ["e"] = "" };
        content["spec"] = new JsonObject { ["type"] = "ClusterIP" };
        return TestObjects.ToStoredObject(content);
    }
}
