using System.Text.Json.Nodes;
using Clarion.Kubernetes.Yaml;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Kubernetes.Yaml;

/// <summary>Tests the parsing of the files that users pass to the CLI.</summary>
public sealed class YamlFileTests
{
    [Theory]
    [NeedsTools]
    [InlineData("{a: &k b, *k : c}")]
    [InlineData("\n  a: &k b\n  *k: c")]
    [InlineData("{&k a: b, c: *k}")]
    [InlineData("[&a 1, &a 2, *a, &b [&b 1], *b]")]
    [InlineData("{a: 1, a: 2}")]
    [InlineData("{a: 1, <<: {a: 2, b: 2}, b: 3}")]
    [InlineData("{<<: {a: 1}, <<: [{a: 2}, {a: 3}]}")]
    [InlineData("{!!merge <<: {a: 1}, '<<': {b: 1}}")]
    [InlineData("[!secret 12, ! 12, !!binary aGk=, !!set {a}, !list [1], !!int '3']")]
    [InlineData("\n  a: {\n  b: 1\n}")]
    [InlineData("\n  a: \"x\ny\"# comment")]
    [InlineData("\r\n  a: |\r\n    \r\n  b: |\r\n    ---\r\n    x")]
    [InlineData("[-, http://a:80/b, 2001:db8::1]")]
    public async Task Parser_reads_the_same_value_as_kubectl(string value)
    {
        var kubectl = TestTools.GetPath("kubectl");
        var text = $"apiVersion: v1\nkind: Example\nmetadata: {{name: a}}\nspec: {value}";
        var command = new Command(kubectl, "label", "--local", "-f", "-", "a=b", "-o", "json") { Input = text };
        var expected = JsonNode.Parse(await command.RunOrThrowAsync(TestContext.Current.CancellationToken))!["spec"];

        var actual = Assert.Single(YamlText.ParseFile(text, out _)).Root!["spec"];

        Assert.True(JsonNode.DeepEquals(expected, JsonNode.Parse(actual!.ToJsonString())), $"{expected} != {actual}");
    }

    [Theory]
    [InlineData("\uFEFFa: 1\n---\n\uFEFFa: 2", 3)]
    [InlineData("a: 1\r\n\uFEFF---# comment\r\na: 2", 3)]
    [InlineData("%YAML 1.1\n---\na: 1\n...\n%YAML 1.2\n%TAG !y! tag:yaml.org,2002:\n---\na: !y!int '2'", 8)]
    [InlineData("a: 1\n...\na: 2", 3)]
    [InlineData("{\n\t\"a\": 1}\n{\"a\": 2}\n", 3)]
    public void Parser_separates_documents_and_keeps_their_lines(string text, long secondLine)
    {
        var documents = YamlText.ParseFile(text, out var errors);
        Assert.Empty(errors);
        Assert.Equal([1L, 2L], documents.Select(document => (long)document.Root!["a"]!));
        Assert.Equal(secondLine, documents[1].Lines.GetLine("a"));
    }

    [Fact]
    public void Invalid_documents_do_not_hide_the_others()
    {
        var documents = YamlText.ParseFile("a: 'open\n---\na: 1\n---\na: *missing\n---\na: 0\na: 2", out var errors);
        Assert.Equal([1L, 2L], documents.Select(document => (long)document.Root!["a"]!));
        Assert.Equal([(1L, false), (5L, false), (8L, true)], errors.Select(error => (error.Line, error.IsWarning)));
    }

    [Fact]
    public void Alias_cannot_repeat_a_very_long_key()
    {
        Assert.Empty(YamlText.ParseFile($"a: &k {new string('x', 1025)}\n*k : 1", out var errors));
        Assert.Contains("longer than 1024", Assert.Single(errors).Message, StringComparison.Ordinal);
    }
}
