using Clarion.EmbeddedApiServer.Reads;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Reads;

public sealed class ContinueTokenTests
{
    [Fact]
    public void Continue_token_round_trips()
    {
        var token = ContinueToken.CreateAfter(1074, TestObjects.ToStoredObject(TestObjects.CreateConfigMap("p04")));
        Assert.Equal(new ContinueToken(1074, "t/p04\0"), token);
        Assert.Equal(token, ContinueToken.Parse(token.ToString()));
    }

    [Theory]
    [InlineData("x")]
    [InlineData("!!!")]
    [InlineData("e30")]
    [InlineData("bnVsbA")]
    [InlineData("eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6IngiLCJzdGFydCI6ImEifQ")]
    public void Parse_returns_null_for_an_invalid_token(string text) => Assert.Null(ContinueToken.Parse(text));
}
