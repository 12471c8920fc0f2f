using Clarion.Api;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Kubernetes.Client;

public sealed class ListerTests
{
    [Fact]
    public async Task List_reads_consecutive_pages_of_any_size()
    {
        var server = new ScriptedServer();
        int[] lengths = [10, 1_000_000, 65_536, 10];
        var values = lengths.Select((length, page) => new string((char)('a' + page), length)).ToList();
        foreach (var value in values)
        {
            server.Then(200, $$"""
                {"metadata": {"resourceVersion": "5", "continue": "more"},
                 "items": [{"metadata": {"name": "a"}, "data": {"k": "{{value}}"} }]}
                """);
        }

        await using var client = server.Then(200, """{"items": []}""").CreateClient(new ManualTime());
        var list = (await client.ListAsync(Kinds.ConfigMap, ListQuery.All, TestContext.Current.CancellationToken))
            .ValueOrThrow;

        Assert.Equal(values, list.Items.Select(map => map.Data!["k"]));
    }
}
