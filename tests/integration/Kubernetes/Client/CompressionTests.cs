using System.IO.Compression;
using Clarion.Api;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Kubernetes.Client;

/// <summary>API servers compress answers of more than 128 KB.</summary>
public sealed class CompressionTests
{
    [Fact]
    public async Task A_compressed_list_is_read()
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
            gzip.Write("""{"metadata": {}, "items": [{"metadata": {"name": "node-1"}}]}"""u8);
        using var server = new ScriptedServer().ThenGzip(200, packed.ToArray());
        await using var client = server.Client(new ManualTime());

        var result = await client.ListAsync(Kinds.Node, new(), TestContext.Current.CancellationToken);

        Assert.True(result.TryGet(out var list, out _));
        Assert.Equal("node-1", Assert.Single(list.Items).Metadata.Name);
    }
}
