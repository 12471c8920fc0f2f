using System.Text;
using Clarion.Kubernetes.Yaml;

namespace Clarion.Tests.Integration.Kubernetes.Yaml;

public sealed class YamlTextTests
{
    [Theory]
    [InlineData("a: 1", """{"a":1}""")]
    [InlineData("a: {b: [1, two, 3.5]}", """{"a":{"b":[1,"two",3.5]}}""")]
    [InlineData("""{"a": "b"}""", """{"a":"b"}""")]
    [InlineData("- p\n- - q\n  - r", """["p",["q","r"]]""")]
    [InlineData("a: |\n  one\n  two\n", """{"a":"one\ntwo\n"}""")]
    [InlineData("a:\nb: ~\nc: null", """{"a":null,"b":null,"c":null}""")]
    [InlineData("---\na: 1\n...\n", """{"a":1}""")]
    public void Parser_converts_YAML_structures_to_JSON(string yaml, string json) =>
        Assert.Equal(json, ParseToJson(yaml));

    [Theory]
    [InlineData("yes", "true")]
    [InlineData("On", "true")]
    [InlineData("y", "true")]
    [InlineData("TRUE", "true")]
    [InlineData("no", "false")]
    [InlineData("off", "false")]
    [InlineData("N", "false")]
    [InlineData("yEs", "\"yEs\"")]
    [InlineData("\"yes\"", "\"yes\"")]
    [InlineData("'on'", "\"on\"")]
    [InlineData("!!str yes", "\"yes\"")]
    public void Parser_reads_booleans_as_kubectl_does(string scalar, string json) =>
        Assert.Equal($"[{json}]", ParseToJson($"[{scalar}]"));

    [Fact]
    public void Parser_keeps_a_number_as_a_string_when_JSON_cannot_represent_it()
    {
        var digits = new string('9', 310);
        Assert.Equal($"{{\"a\":\"{digits}\",\"{digits}\":1}}", ParseToJson($"a: {digits}\n{digits}: 1"));
    }

    [Theory]
    [InlineData("64512", "64512")]
    [InlineData("-7", "-7")]
    [InlineData("+7", "7")]
    [InlineData("1_000", "1000")]
    [InlineData("0777", "511")]
    [InlineData("0o17", "15")]
    [InlineData("0x1F", "31")]
    [InlineData("0b101", "5")]
    [InlineData("9223372036854775807", "9223372036854775807")]
    [InlineData("18446744073709551615", "18446744073709551615")]
    [InlineData("-9223372036854775808", "-9223372036854775808")]
    [InlineData("1.5", "1.5")]
    [InlineData("1e3", "1000")]
    [InlineData(".5", "0.5")]
    [InlineData("08", "8")]
    [InlineData("1.2.3.4", "\"1.2.3.4\"")]
    [InlineData("10.0.0.0/24", "\"10.0.0.0/24\"")]
    [InlineData("10.89.0.200-10.89.0.250", "\"10.89.0.200-10.89.0.250\"")]
    [InlineData("2001:db8::1", "\"2001:db8::1\"")]
    [InlineData("2026-01-02", "\"2026-01-02\"")]
    [InlineData("-", "[null]")]
    [InlineData("'12'", "\"12\"")]
    [InlineData("12:30", "\"12:30\"")]
    public void Parser_reads_numbers_as_kubectl_does_and_keeps_addresses_as_strings(string scalar, string json) =>
        Assert.Equal($"{{\"a\":{json}}}", scalar == "-" ? ParseToJson("a:\n- ") : ParseToJson($"a: {scalar}"));

    [Theory]
    [InlineData("a: &x {b: 1}\nc: *x", """{"a":{"b":1},"c":{"b":1}}""")]
    [InlineData("base: &x {b: 1, c: 2}\nd:\n  <<: *x\n  c: 3", """{"base":{"b":1,"c":2},"d":{"b":1,"c":3}}""")]
    [InlineData("d:\n  <<: [{b: 1}, {b: 2, c: 3}]", """{"d":{"b":1,"c":3}}""")]
    [InlineData("1: a\ntrue: b", """{"1":"a","true":"b"}""")]
    public void Parser_resolves_aliases_merge_keys_and_non_string_keys(string yaml, string json) =>
        Assert.Equal(json, ParseToJson(yaml));

    [Theory]
    [InlineData("a: 1\nb: 2\na: 3", 3, 1, "duplicate key \"a\"")]
    [InlineData("a: 1\n  b: 2", 2, 4, "")]
    [InlineData("a: [1, 2", 2, 1, "")]
    [InlineData("a: *nowhere", 1, 4, "the alias has no anchor before it; quote a value that starts with *")]
    [InlineData("a: 1\n---\nb: 2", 2, 1, "more than one document")]
    [InlineData("a: .inf", 1, 4, ".inf cannot be represented in JSON")]
    [InlineData("a: !!binary x", 1, 4, "not valid base64")]
    [InlineData("a: 1\n\0b: 2", 1, 1, "NUL")]
    [InlineData("a: &x [1]\n*x : 2", 2, 1, "a key must be a scalar")]
    [InlineData("? [a]\n: b", 1, 3, "a key must be a scalar")]
    [InlineData("a:\n  <<: 5", 2, 3, "<< takes a mapping or a list of mappings")]
    public void Parser_reports_errors_with_line_and_column(string yaml, long line, long column, string message)
    {
        Assert.False(YamlText.TryParse(yaml, out var node, out var error));
        Assert.Null(node);
        Assert.Equal((line, column), (error.Line, error.Column));
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("# nothing\n")]
    [InlineData("~")]
    public void Parser_returns_null_for_an_empty_document(string yaml) => Assert.Equal("null", ParseToJson(yaml));

    [Fact]
    public void Parser_rejects_a_billion_laughs_document()
    {
        var yaml = new StringBuilder("a0: &a0 [x,x,x,x,x,x,x,x,x,x]\n");
        for (var level = 1; level < 10; level++)
            yaml.Append($"a{level}: &a{level} [{string.Join(',', Enumerable.Repeat($"*a{level - 1}", 10))}]\n");
        Assert.False(YamlText.TryParse(yaml.ToString(), out _, out var error));
        Assert.Contains("more than 100 times as long", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Parser_rejects_documents_that_are_too_deep_or_too_long()
    {
        Assert.False(YamlText.TryParse(new string('[', 62) + new string(']', 62), out _, out var tooDeepError));
        Assert.Contains("nested deeper than 60", tooDeepError.Message, StringComparison.Ordinal);
        Assert.False(YamlText.TryParse(new string(' ', (1024 * 1024) + 1), out _, out var tooLongError));
        Assert.Contains("longer than", tooLongError.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Parser_rejects_a_recursive_alias()
    {
        Assert.False(YamlText.TryParse("a: &x [*x]", out _, out var error));
        Assert.Contains("has no anchor before it", error.Message, StringComparison.Ordinal);
    }

    private static string ParseToJson(string yaml)
    {
        Assert.True(YamlText.TryParse(yaml, out var node, out var error), error?.ToString());
        return node?.ToJsonString(RelaxedEscaping) ?? "null";
    }

    private static readonly System.Text.Json.JsonSerializerOptions RelaxedEscaping =
        new() { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
}
