using System.Text.Json;
using Clarion.Api;
using Clarion.Api.MetalLb;
using Clarion.Controller.Webhook;
using Clarion.Kubernetes.Client;
using Clarion.Model.Admission;
using Clarion.Model.Tracking;
using Clarion.Testing.Clocks;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.Webhook;

/// <summary>
/// Tests how the webhook verifies a rejection against the API server when a new pool overlaps a cached pool.
/// </summary>
public sealed class RejectionVerifierTests : IAsyncDisposable
{
    private const string ClarionNamespace = "metallb-system";

    private readonly ManualTime time = new();
    private readonly ScriptedServer server = new();
    private readonly KubernetesClient client;
    private readonly RejectionVerifier verifier;

    public RejectionVerifierTests()
    {
        client = server.CreateClient(time);
        verifier = new RejectionVerifier(client, ClarionNamespace, time);
    }

    [Fact]
    public async Task Verifier_reads_only_the_conflicting_pool()
    {
        server.Then(200, CreatePoolJson("old"));
        Assert.Null(await VerifyRejectionAsync());
        Assert.EndsWith("/ipaddresspools/old", Assert.Single(server.Requests), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(404)]
    [InlineData(200)]
    public async Task Verifier_relists_all_pools_when_the_conflicting_pool_was_deleted_or_changed(int code)
    {
        server.Then(code, code == 200 ? CreatePoolJson("old", version: 2) : "{}")
            .Then(200, """{"metadata": {}, "items": []}""");
        Assert.Empty((await VerifyRejectionAsync())!.Pools);
    }

    [Fact]
    public async Task Verifier_is_limited_to_twenty_requests_per_second()
    {
        for (var i = 0; i < 50; i++)
        {
            server.Then(200, CreatePoolJson("old"));
            await VerifyRejectionAsync();
        }

        Assert.Equal(20, server.Requests.Count);
        time.Advance(TimeSpan.FromSeconds(1));
        await VerifyRejectionAsync();
        Assert.Equal(21, server.Requests.Count);
    }

    public async ValueTask DisposeAsync()
    {
        await client.DisposeAsync();
        server.Dispose();
    }

    /// <summary>The two pools overlap without being identical, because an identical pool is admitted.</summary>
    private static string CreatePoolJson(string name, int version = 1) => $$$"""
        {"spec": {"addresses": ["10.0.0.0/{{{(name == "old" ? 24 : 25)}}}"]},
         "metadata": {"name": "{{{name}}}", "namespace": "{{{ClarionNamespace}}}",
         "resourceVersion": "{{{version}}}", "creationTimestamp": "2026-01-01T00:00:00Z"}}
        """;

    private static IPAddressPool CreatePool(string name) =>
        JsonSerializer.Deserialize(CreatePoolJson(name), Kinds.IPAddressPool.Json)!;

    private Task<ConfigurationInput?> VerifyRejectionAsync()
    {
        var cached = new ConfigurationInput { Pools = [CreatePool("old")] };
        var write = new ProposedWrite(Kinds.IPAddressPool.Kind, null, CreatePool("new"));
        var errors = AdmissionValidator.Validate(write, ClarionNamespace, cached, []).Errors;
        return verifier.ReloadAsync(cached, write, errors, TestContext.Current.CancellationToken);
    }
}
