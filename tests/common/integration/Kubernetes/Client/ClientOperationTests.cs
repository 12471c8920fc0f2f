using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Coordination;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Kubernetes;

namespace Clarion.Tests.Integration.Kubernetes.Client;

/// <summary>Verifies the client's create, get, list, patch, replace and delete operations.</summary>
public abstract class ClientOperationTests(ServerFixture api) : IAsyncLifetime
{
    private TestServer server = null!;
    private KubernetesClient client = null!;
    private string ns = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        server = await api.GetServerAsync();
        client = await api.CreateClientAsync();
        ns = await api.CreateNamespaceAsync(Cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        await client.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : ClientOperationTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : ClientOperationTests(api);

    [Fact]
    public async Task Get_returns_a_created_object()
    {
        var created = (await client.CreateAsync(Kinds.ConfigMap, CreateConfigMap("a", ("k", "v")), Cancellation))
            .ValueOrThrow;
        var fetched = (await client.GetAsync(Kinds.ConfigMap, new ObjectKey(ns, "a"), Cancellation)).ValueOrThrow;
        Assert.Equal(created.Metadata.ResourceVersion, fetched.Metadata.ResourceVersion);
        Assert.Equal("v", fetched.Data!["k"]);
    }

    [Fact]
    public async Task List_returns_all_pages_in_order()
    {
        const int Count = 1_050;
        await Parallel.ForEachAsync(
            Enumerable.Range(0, Count),
            new ParallelOptions { MaxDegreeOfParallelism = 32, CancellationToken = Cancellation },
            async (number, token) =>
            {
                var result = await client.CreateAsync(Kinds.ConfigMap, CreateConfigMap($"m{number:d4}"), token);
                _ = result.ValueOrThrow;
            });
        var list = (await client.ListAsync(Kinds.ConfigMap, new ListQuery(ns), Cancellation)).ValueOrThrow;
        Assert.Equal(
            Enumerable.Range(0, Count).Select(number => $"m{number:d4}"),
            list.Items.Select(item => item.Metadata.Name));
        Assert.NotEqual("", list.Metadata.ResourceVersion);
    }

    [Fact]
    public async Task List_filters_by_label_and_field_selectors()
    {
        await client.CreateAsync(Kinds.ConfigMap, CreateConfigMap("a"), Cancellation);
        await client.CreateAsync(Kinds.ConfigMap, CreateConfigMap("b"), Cancellation);
        await PatchAsync(
            "b", new JsonObject { ["metadata"] = new JsonObject { ["labels"] = new JsonObject { ["k"] = "1" } } });
        Assert.Equal(["b"], await ListNamesAsync(new ListQuery(ns, "k in (1,2)")));
        Assert.Equal(["a"], await ListNamesAsync(new ListQuery(ns, null, "metadata.name=a")));
        Assert.Empty(await ListNamesAsync(new ListQuery(ns, "k=1", "metadata.name=a")));
    }

    [Fact]
    public async Task Merge_patch_changes_only_the_given_fields()
    {
        await client.CreateAsync(Kinds.ConfigMap, CreateConfigMap("a", ("keep", "1"), ("drop", "2")), Cancellation);
        var patched = await PatchAsync(
            "a", new JsonObject { ["data"] = new JsonObject { ["drop"] = null, ["new"] = "3" } });
        Assert.Equal(
            [new KeyValuePair<string, string>("keep", "1"), new KeyValuePair<string, string>("new", "3")],
            patched.Data!.OrderBy(pair => pair.Key, StringComparer.Ordinal));
    }

    [Fact]
    public async Task Service_status_is_written_only_through_the_status_subresource()
    {
        var serviceKey = new ObjectKey(ns, "web");
        var body = """
            {"apiVersion":"v1","kind":"Service","metadata":{"name":"web"},
             "spec":{"type":"LoadBalancer","ports":[{"port":80}]}}
            """;
        await server.SendAsync(HttpMethod.Post, $"/api/v1/namespaces/{ns}/services", body, Cancellation);
        var status = Patch.Merge("""{"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.200"}]}}}"""u8.ToArray());
        await client.PatchAsync(Kinds.Service, serviceKey, status, Cancellation);
        Assert.Empty(
            (await client.GetAsync(Kinds.Service, serviceKey, Cancellation)).ValueOrThrow.Status.LoadBalancer.Ingress
                ?? []);
        await client.PatchAsync(Kinds.Service, serviceKey, status with { Subresource = "status" }, Cancellation);
        var fetched = (await client.GetAsync(Kinds.Service, serviceKey, Cancellation)).ValueOrThrow;
        Assert.Equal("192.0.2.200", Assert.Single(fetched.Status.LoadBalancer.Ingress!).Ip);
    }

    [Fact]
    public async Task Replace_succeeds_only_with_the_current_resource_version()
    {
        var lease = new Lease
        {
            Metadata = new ObjectMeta() { Namespace = ns, Name = "l" },
            Spec = new LeaseSpec() { HolderIdentity = "a" },
        };
        var created = (await client.CreateAsync(Kinds.Lease, lease, Cancellation)).ValueOrThrow;
        var spec = created.Spec with { HolderIdentity = "b", RenewTime = created.Metadata.CreationTimestamp };
        var updatedLease = created with { Spec = spec };
        var replaced = (await client.ReplaceAsync(Kinds.Lease, updatedLease, TimeSpan.FromSeconds(10), Cancellation))
            .ValueOrThrow;
        Assert.Equal("b", replaced.Spec.HolderIdentity);
        var stale = await client.ReplaceAsync(Kinds.Lease, updatedLease, TimeSpan.FromSeconds(10), Cancellation);
        Assert.Equal(ApiErrorReason.Conflict, stale.Error!.Reason);
    }

    [Fact]
    public async Task Delete_fails_when_the_UID_precondition_does_not_match()
    {
        var created = (await client.CreateAsync(Kinds.ConfigMap, CreateConfigMap("a"), Cancellation)).ValueOrThrow;
        var key = created.Metadata.Key;
        var wrongUid = await client.DeleteAsync(Kinds.ConfigMap, key, "another", Cancellation);
        Assert.Equal(ApiErrorReason.Conflict, wrongUid.Error!.Reason);
        Assert.True((await client.DeleteAsync(Kinds.ConfigMap, key, created.Metadata.Uid, Cancellation)).IsSuccess);
        Assert.Equal(
            ApiErrorReason.NotFound,
            (await client.DeleteAsync(Kinds.ConfigMap, key, null, Cancellation)).Error!.Reason);
    }

    private ConfigMap CreateConfigMap(string name, params (string Key, string Value)[] data) => new()
    {
        Metadata = new ObjectMeta() { Namespace = ns, Name = name },
        Data = data.ToDictionary(pair => pair.Key, pair => pair.Value, StringComparer.Ordinal),
    };

    private async Task<ConfigMap> PatchAsync(string name, JsonNode patch) =>
        (await client.PatchAsync(Kinds.ConfigMap, new ObjectKey(ns, name), Patch.Merge(patch), Cancellation))
            .ValueOrThrow;

    private async Task<IEnumerable<string>> ListNamesAsync(ListQuery query) =>
        (await client.ListAsync(Kinds.ConfigMap, query, Cancellation)).ValueOrThrow.Items.Select(
            item => item.Metadata.Name);
}
