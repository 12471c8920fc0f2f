using Clarion.Kubernetes.Credentials;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Kubernetes.Credentials;

public sealed class BearerTokenTests : IDisposable
{
    private readonly string file = Path.GetTempFileName();

    [Fact]
    public void Token_file_is_reloaded_after_a_minute_or_on_demand()
    {
        var token = BearerToken.FromFile(file);
        File.WriteAllText(file, "first\n");
        Assert.Equal("first", token.Read(Instant.Zero, forceReload: false));

        File.WriteAllText(file, "second");
        Assert.Equal("first", token.Read(Instant.Zero + TimeSpan.FromSeconds(59), forceReload: false));
        Assert.Equal("second", token.Read(Instant.Zero + TimeSpan.FromSeconds(60), forceReload: false));

        File.WriteAllText(file, "third");
        Assert.Equal("third", token.Read(Instant.Zero + TimeSpan.FromSeconds(61), forceReload: true));
    }

    [Fact]
    public void Previous_token_is_used_when_the_file_cannot_be_read()
    {
        var token = BearerToken.FromFile(file);
        File.WriteAllText(file, "first");
        Assert.Equal("first", token.Read(Instant.Zero, forceReload: false));
        File.Delete(file);
        Assert.Equal("first", token.Read(Instant.Zero, forceReload: true));
    }

    public void Dispose() => File.Delete(file);
}
