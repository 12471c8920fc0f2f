using Clarion.EmbeddedApiServer.Writes;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Writes;

public sealed class BodyParserTests
{
    [Fact]
    public void Duplicate_key_keeps_the_last_value_and_is_reported()
    {
        var body = BodyParser.Parse(
            """{"data":{"a":"1","a":"2"},"list":[{"b":1,"b":2}]}"""u8.ToArray(), out var error);
        Assert.Null(error);
        Assert.Equal("""{"data":{"a":"2"},"list":[{"b":2}]}""", body.Value!.ToJsonString());
        Assert.Equal(["data.a", "list[0].b"], body.Duplicates);
    }

    [Theory]
    [InlineData("")]
    [InlineData("{")]
    [InlineData("{}{}")]
    [InlineData("{\"a\":}")]
    [InlineData("\u0001")]
    public void Invalid_JSON_returns_an_error_without_throwing(string text)
    {
        var body = BodyParser.Parse(System.Text.Encoding.UTF8.GetBytes(text), out var error);
        Assert.NotNull(error);
        Assert.Null(body.Value);
    }

    [Fact]
    public void Numbers_booleans_and_null_keep_their_type()
    {
        var body = BodyParser.Parse("""{"a":1,"b":1.5,"c":true,"d":null,"e":[false]}"""u8.ToArray(), out _);
        Assert.Equal("""{"a":1,"b":1.5,"c":true,"d":null,"e":[false]}""", body.Value!.ToJsonString());
    }

    [Fact]
    public void Excessive_nesting_returns_an_error()
    {
        BodyParser.Parse(System.Text.Encoding.UTF8.GetBytes(new string('[', 200)), out var error);
        Assert.NotNull(error);
    }
}
