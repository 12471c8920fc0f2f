using Clarion.Api;
using Clarion.Api.Coordination;
using Clarion.Api.Core;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Logging;
using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Kubernetes.Client;

/// <summary>Verifies how the client reports errors from a real kube-apiserver.</summary>
[NeedsApiServer]
public sealed class ClientErrorTests(ApiServerFixture api) : IAsyncLifetime
{
    private readonly CapturingLogger log = new();
    private KubernetesClient client = null!;
    private string ns = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        client = await api.CreateClientAsync();
        ns = await api.CreateNamespaceAsync(Cancellation);
    }

    public ValueTask DisposeAsync()
    {
        log.Dispose();
        return client.DisposeAsync();
    }

    [Fact]
    public async Task Get_returns_NotFound_for_a_missing_object()
    {
        var error = (await client.GetAsync(Kinds.Service, new Api.Meta.ObjectKey(ns, "nope"), Cancellation)).Error!;
        Assert.Equal((ApiErrorReason.NotFound, 404), (error.Reason, error.Code));
        Assert.Equal($"cannot get services {ns}/nope: services \"nope\" not found", error.Message);
    }

    [Fact]
    public async Task Create_names_the_namespace_when_it_does_not_exist()
    {
        var error = (await client.CreateAsync(Kinds.ConfigMap, CreateConfigMap("absent", "a"), Cancellation)).Error!;
        Assert.Equal(ApiErrorReason.NotFound, error.Reason);
        Assert.Equal("cannot create configmaps absent/a: namespaces \"absent\" not found", error.Message);
    }

    [Fact]
    public async Task List_returns_KindNotServed_and_names_the_CRD_when_it_is_missing()
    {
        var missingKind = Kinds.BgpPeer with { Group = "absent.test" };
        var error = (await client.ListAsync(missingKind, ListQuery.All, Cancellation)).Error!;
        Assert.Equal((ApiErrorReason.KindNotServed, 404), (error.Reason, error.Code));
        Assert.StartsWith(
            "cannot list bgppeers (absent.test): 404 page not found; "
            + "install the CustomResourceDefinition bgppeers.absent.test",
            error.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task List_does_not_suggest_installing_a_CRD_for_a_built_in_API_group()
    {
        var missingKind = Kinds.BgpPeer with { Group = "apps", Version = "v1" };
        var error = (await client.ListAsync(missingKind, ListQuery.All, Cancellation)).Error!;
        Assert.Equal(ApiErrorReason.KindNotServed, error.Reason);
        Assert.DoesNotContain("install", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Create_returns_AlreadyExists_for_a_duplicate_name()
    {
        await client.CreateAsync(Kinds.ConfigMap, CreateConfigMap(ns, "a"), Cancellation);
        var error = (await client.CreateAsync(Kinds.ConfigMap, CreateConfigMap(ns, "a"), Cancellation)).Error!;
        Assert.Equal((ApiErrorReason.AlreadyExists, 409), (error.Reason, error.Code));
    }

    [Fact]
    public async Task Patch_returns_Conflict_with_a_fix_for_a_stale_resource_version()
    {
        await client.CreateAsync(Kinds.ConfigMap, CreateConfigMap(ns, "a"), Cancellation);
        var patch = Patch.Merge("""{"metadata":{"resourceVersion":"1"},"data":{"k":"v"}}"""u8.ToArray());
        var error = (await client.PatchAsync(Kinds.ConfigMap, new Api.Meta.ObjectKey(ns, "a"), patch, Cancellation))
            .Error!;
        Assert.Equal((ApiErrorReason.Conflict, 409), (error.Reason, error.Code));
        Assert.EndsWith("; get the latest version and retry", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Forbidden_error_names_the_missing_RBAC_permission()
    {
        await using var unprivilegedClient = await CreateClientAsync(LocalApiServer.BobToken);
        var error = (await unprivilegedClient.PatchAsync(
            Kinds.Service,
            new Api.Meta.ObjectKey(ns, "web"),
            Patch.Merge("{}"u8.ToArray()) with { Subresource = "status" },
            Cancellation)).Error!;
        Assert.Equal((ApiErrorReason.Forbidden, 403), (error.Reason, error.Code));
        Assert.StartsWith($"cannot patch services/status {ns}/web: ", error.Message, StringComparison.Ordinal);
        Assert.EndsWith(
            $"; grant verb \"patch\" on resource \"services/status\" of API group \"\" in namespace {ns} "
            + "with a Role or ClusterRole bound to this user",
            error.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Forbidden_error_asks_for_a_cluster_wide_permission_for_a_list_in_all_namespaces()
    {
        await using var unprivilegedClient = await CreateClientAsync(LocalApiServer.BobToken);
        var error = (await unprivilegedClient.ListAsync(Kinds.EndpointSlice, ListQuery.All, Cancellation)).Error!;
        Assert.Contains(
            "grant verb \"list\" on resource \"endpointslices\" of API group \"discovery.k8s.io\" cluster-wide",
            error.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Request_returns_Unauthorized_for_an_invalid_token()
    {
        await using var unauthenticatedClient = await CreateClientAsync("wrong");
        var error = (await unauthenticatedClient.GetAsync(
            Kinds.ConfigMap, new Api.Meta.ObjectKey(ns, "a"), Cancellation)).Error!;
        Assert.Equal((ApiErrorReason.Unauthorized, 401), (error.Reason, error.Code));
        Assert.EndsWith(
            "; check the token or certificate in use", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Invalid_error_lists_each_invalid_field()
    {
        var lease = new Lease
        {
            Metadata = new Api.Meta.ObjectMeta() { Namespace = ns, Name = "l" },
            Spec = new LeaseSpec() { LeaseDurationSeconds = 0, LeaseTransitions = -1 },
        };
        var error = (await client.CreateAsync(Kinds.Lease, lease, Cancellation)).Error!;
        Assert.Equal((ApiErrorReason.Invalid, 422), (error.Reason, error.Code));
        Assert.Equal(
            ["spec.leaseDurationSeconds", "spec.leaseTransitions"],
            error.Causes.Select(cause => cause.Field).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("a b", null)]
    [InlineData(null, "spec.x=1")]
    public async Task List_returns_BadRequest_for_an_invalid_selector(string? labels, string? fields)
    {
        var error = (await client.ListAsync(Kinds.ConfigMap, new ListQuery(ns, labels, fields), Cancellation)).Error!;
        Assert.Equal((ApiErrorReason.BadRequest, 400), (error.Reason, error.Code));
    }

    [Fact]
    public async Task Forbidden_error_does_not_suggest_RBAC_when_the_namespace_is_terminating()
    {
        Assert.True(
            (await client.DeleteAsync(Kinds.Namespace, new Api.Meta.ObjectKey("", ns), null, Cancellation)).IsSuccess);
        var error = (await client.CreateAsync(Kinds.ConfigMap, CreateConfigMap(ns, "a"), Cancellation)).Error!;
        Assert.Equal(ApiErrorReason.Forbidden, error.Reason);
        Assert.Equal("NamespaceTerminating", Assert.Single(error.Causes).Reason);
        Assert.EndsWith("because it is being terminated", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Request_returns_Unreachable_when_the_connection_is_refused()
    {
        var server = await api.GetApiServerAsync();
        await using var unreachableClient = KubernetesClient.Connect(
            server.CreateConfiguration(FreePorts.Closed), TimeProvider.System, log);
        var error = (await unreachableClient.CreateAsync(Kinds.ConfigMap, CreateConfigMap(ns, "a"), Cancellation))
            .Error!;
        Assert.Equal((ApiErrorReason.Unreachable, 0), (error.Reason, error.Code));
        Assert.EndsWith("Connection refused", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Request_times_out_while_the_server_is_unresponsive_and_the_connection_is_reused()
    {
        var server = await api.GetApiServerAsync();
        await using var proxy = TcpProxy.Start(server.Port);
        await using var proxiedClient = KubernetesClient.Connect(
            server.CreateConfiguration(proxy.Port), TimeProvider.System, log);
        Assert.True(
            (await proxiedClient.CreateAsync(Kinds.ConfigMap, CreateConfigMap(ns, "a"), Cancellation)).IsSuccess);
        proxy.Traffic.Pause();
        var timeout = TimeSpan.FromMilliseconds(300);
        var error = (await proxiedClient.CreateAsync(Kinds.ConfigMap, CreateConfigMap(ns, "b"), timeout, Cancellation))
            .Error!;
        Assert.Equal((ApiErrorReason.Timeout, 0), (error.Reason, error.Code));
        proxy.Traffic.Resume();
        Assert.True(
            (await proxiedClient.CreateAsync(Kinds.ConfigMap, CreateConfigMap(ns, "c"), Cancellation)).IsSuccess);
        Assert.Equal(1, proxy.AcceptedCount);
    }

    private static ConfigMap CreateConfigMap(string ns, string name) =>
        new ConfigMap() { Metadata = new Api.Meta.ObjectMeta() { Namespace = ns, Name = name } };

    private async Task<KubernetesClient> CreateClientAsync(string token)
    {
        var server = await api.GetApiServerAsync();
        return KubernetesClient.Connect(server.CreateConfiguration(token: token), TimeProvider.System, log);
    }
}
