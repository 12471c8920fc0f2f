using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance;

/// <summary>
/// The base class of Kubernetes API conformance tests. The same tests run against kube-apiserver and against the
/// embedded API server. Each test has its own namespace.
/// </summary>
public abstract class ConformanceTest(ServerFixture fixture) : IAsyncLifetime
{
    internal RawApi Api { get; private set; } = null!;

    /// <summary>Gets the namespace that was created for this test.</summary>
    protected string Namespace { get; private set; } = "";

    /// <summary>
    /// Gets the API path of the ConfigMaps in this test's namespace. The following properties are the paths of other
    /// kinds.
    /// </summary>
    protected string ConfigMaps => $"/api/v1/namespaces/{Namespace}/configmaps";

    protected string Services => $"/api/v1/namespaces/{Namespace}/services";

    protected string Events => $"/api/v1/namespaces/{Namespace}/events";

    protected string Pools => $"/apis/metallb.io/v1beta1/namespaces/{Namespace}/ipaddresspools";

    protected string Leases => $"/apis/coordination.k8s.io/v1/namespaces/{Namespace}/leases";

    public virtual async ValueTask InitializeAsync()
    {
        Api = new RawApi(await fixture.GetServerAsync(), TestContext.Current.CancellationToken);
        Namespace = await fixture.CreateNamespaceAsync(TestContext.Current.CancellationToken);
    }

    public virtual ValueTask DisposeAsync()
    {
        Api?.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    /// <summary>Creates a ConfigMap with the single key <c>k</c>.</summary>
    /// <param name="extraMetadata">Additional metadata fields as JSON, starting with a comma.</param>
    internal async Task<RawResponse> CreateConfigMapAsync(string name, string value = "1", string extraMetadata = "") =>
        (await Api.PostAsync(ConfigMaps, $$$"""
            {"metadata":{"name":"{{{name}}}"{{{extraMetadata}}}},"data":{"k":"{{{value}}}"}}
            """)).AssertStatus(201);

    internal static string CreatePoolJson(string name, string spec) => $$$"""
        {"apiVersion":"metallb.io/v1beta1","kind":"IPAddressPool","metadata":{"name":"{{{name}}}"},"spec":{{{spec}}}}
        """;

    internal async Task<RawResponse> CreatePoolAsync(string name, string spec = """{"addresses":["192.0.2.0/24"]}""") =>
        (await Api.PostAsync(Pools, CreatePoolJson(name, spec))).AssertStatus(201);

    internal async Task<RawResponse> CreateServiceAsync(string name, string spec) =>
        (await Api.PostAsync(Services, $$$"""{"metadata":{"name":"{{{name}}}"},"spec":{{{spec}}}}"""))
            .AssertStatus(201);
}
