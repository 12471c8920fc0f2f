using System.Text.Json.Nodes;
using Clarion.Commands.Diag;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands.Diag;

public sealed class RedactionTests
{
    private readonly Redactor redactor = new();

    [Fact]
    public void Redaction_removes_the_whole_password_when_another_password_is_its_prefix()
    {
        RedactJson("""{"a": {"password": "pw42"}, "b": {"password": "pw42-longer"}}""");
        Assert.Equal("(removed) and (removed)", redactor.Redact("pw42-longer and pw42"));
    }

    [Fact]
    public void Redaction_removes_JSON_escaped_and_base64_forms_of_a_password()
    {
        RedactJson("""{"password": "hu\"sh"}""");
        Assert.Equal("(removed) (removed) (removed)", redactor.Redact("hu\"sh hu\\\"sh aHUic2g="));
    }

    [Fact]
    public void Redaction_removes_third_party_annotation_values_which_can_embed_whole_objects() => Assert.Equal(
        """{"annotations":{"objectset.rio.cattle.io/applied":"(removed)","metallb.io/address-pool":"first"}}""",
        RedactJson("""
            {"annotations": {"objectset.rio.cattle.io/applied": "H4sIAAAA", "metallb.io/address-pool": "first"}}
            """));

    [Fact]
    public void Redaction_removes_an_environment_value_from_other_text_only_if_its_name_suggests_a_secret()
    {
        Assert.Equal(
            """{"env":[{"name":"VERBOSE","value":"(removed)"},{"name":"API_KEY","value":"(removed)"}]}""",
            RedactJson(
                """{"env": [{"name": "VERBOSE", "value": "true"}, {"name": "API_KEY", "value": "pw42"}]}"""));
        Assert.Equal("ready: true, key (removed)", redactor.Redact("ready: true, key pw42"));
    }

    private string RedactJson(string json)
    {
        var node = JsonNode.Parse(json)!;
        redactor.Redact(node);
        return node.ToJsonString();
    }
}
