using System.Text.Json.Nodes;
using Clarion.Commands.Diag;
using Clarion.Inspection;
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
    public void Redaction_of_a_label_that_resembles_a_password_keeps_other_Booleans()
    {
        RedactJson("""{"labels": {"passwordless": "true"}}""");
        Assert.Equal("ready: true", redactor.Redact("ready: true"));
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

    [Theory]
    [InlineData("""{"target":"/a","cause":"b?c"}""", """{"target":"/a","cause":"b?c"}""")]
    [InlineData("The endpoint responded to /a?pw42 with", "The endpoint responded to /a?(removed) with")]
    public void Redaction_removes_the_queries_from_a_log(string line, string expected) =>
        Assert.Equal(expected, Redactor.RedactLog(line));

    [Fact]
    public void Redaction_removes_the_requests_from_the_termination_message_of_a_pod() => Assert.Equal(
        """{"exitCode":134,"message":"Crash"}""",
        RedactJson("""{"exitCode": 134, "message": "ann\"}\n{\"msg\":\"Request\",\"id\":1520}\nCrash"}"""));

    [Theory]
    [InlineData("see https://a.example/b#c and ann@a.example", "see https://a.example/b#c and ann@a.example")]
    [InlineData("docker-pullable://a.example/b@sha256:00", "docker-pullable://a.example/b@sha256:00")]
    [InlineData("grpc://ann:p@w/42@a/?b or HTTP://c?d", "grpc://(removed)@a/?(removed) or HTTP://c?(removed)")]
    [InlineData("https://a.example/?mail=ann@a.example&key=pw42", "https://(removed)")]
    [InlineData("\"a \\\"https://a.example/?pw42\\\" b\"", "\"a \\\"https://a.example/?(removed)\\\" b\"")]
    public void Redaction_removes_only_the_user_information_and_the_query_of_a_URL(string text, string expected) =>
        Assert.Equal(expected, redactor.Redact(text));

    [Theory]
    [InlineData("Invalid value \"CN=(?=a)\" in annotation nginx.ingress.kubernetes.io/auth-tls-match-cn.")]
    [InlineData("spec.a.path has the invalid value \"/?(removed)\". Use a path. spec.b has the invalid value \"(?\".")]
    [InlineData("Annotation server-snippet has unsupported configuration: if on line 1. To keep it, use \"a\".")]
    public void Recorded_message_without_a_credential_is_unchanged(string message) =>
        Assert.Equal(message, RecordedText.Redact(message));

    private string RedactJson(string json)
    {
        var node = JsonNode.Parse(json)!;
        redactor.Redact(node);
        return node.ToJsonString();
    }
}
