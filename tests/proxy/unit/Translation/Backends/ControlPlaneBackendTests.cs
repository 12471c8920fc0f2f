using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Translation;
using Clarion.Translation.Inputs;

namespace Clarion.Tests.Unit.Translation.Backends;

/// <summary>Tests that the API server and the kubelet's port are backends only with consent.</summary>
public sealed class ControlPlaneBackendTests
{
    private const string Consent = "gateway.allowControlPlaneBackends";

    private static readonly Service ApiService = new()
    {
        Metadata = new ObjectMeta { Namespace = "default", Name = "kubernetes" },
        Spec = new ServiceSpec { ClusterIPs = ["10.96.0.1"], Ports = [new ServicePort("https", "TCP", 443)] },
    };

    private readonly RoutingTestCluster cluster = new RoutingTestCluster().AddGateway("front", "80")
        .AddService("web", "10.1.0.1").AddRoute("www", "front", [], RoutingTestCluster.CreateBackendRule("web"));

    public ControlPlaneBackendTests() => AddSlice("default", "kubernetes", "10.0.0.1", 6443);

    [Theory]
    [InlineData("Kubernetes.default.svc.cluster.local.", 443, true)]
    [InlineData("10.96.0.1", 443, true)]
    [InlineData("10.0.0.1", 6443, true)]
    [InlineData("node.lan", 10250, true)]
    [InlineData("10.0.0.1", 443, false)]
    [InlineData("kubernetes.default.example", 6443, false)]
    public void Host_of_the_control_plane_needs_consent(string host, int port, bool isBlocked)
    {
        cluster.AddTrafficPolicy(
            "login", $"'jwt': {{'issuer': 'i', 'jwks': {{'url': 'https://{host}:{port}/'}}}}", "HTTPRoute/www");
        foreach (var hasConsent in new[] { false, true })
        {
            var objects = GetObjects() with { AllowsControlPlaneBackends = hasConsent };
            var hostError = RoutingTestCluster.CreateResolver(objects)
                .ResolveHostname(host, port, usesTls: true, "").Error;
            var policyError = Translator.Translate(objects).TrafficPolicies.Values.Single().Diagnostics
                .FirstOrDefault(entry => entry.IsError);

            bool? expected = isBlocked && !hasConsent ? true : null;
            Assert.Equal(expected, hostError?.Fix.Contains(Consent, StringComparison.Ordinal));
            Assert.Equal(expected, policyError?.Fix.Contains(Consent, StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Service_of_the_API_server_needs_consent(bool hasConsent)
    {
        var objects = GetObjects() with { AllowsControlPlaneBackends = hasConsent };
        var resolution = RoutingTestCluster.CreateResolver(objects)
            .Resolve("Ingress", ApiService.Metadata, new BackendReference("kubernetes", Port: 443), "");

        Assert.Equal(hasConsent, resolution.Error is null);
        Assert.Equal(
            hasConsent ? null : ["10.0.0.1:6443", "10.96.0.1:443"],
            Translator.Translate(objects).Snapshot.Ports[0].ApiServerEndpoints);
    }

    [Theory]
    [InlineData("a", "web", "10.0.0.1", 6443, true)]
    [InlineData("a", "web", "10.0.0.2", 10250, true)]
    [InlineData("default", "kubernetes", "10.1.0.1", 8080, true)]
    [InlineData("a", "web", "10.0.0.2", 6443, false)]
    public void New_endpoint_in_the_control_plane_blocks_a_Service(
        string ns, string service, string address, int port, bool isBlocked)
    {
        var translator = new Translator();
        translator.Update(GetObjects());

        AddSlice(ns, service, address, port);
        var changes = new TranslationChanges().Add("EndpointSlice", new ObjectKey(ns, service));

        Assert.Equal(isBlocked, translator.Update(GetObjects(), changes).Snapshot.Endpoints.Count == 0);
    }

    private GatewayObjects GetObjects()
    {
        var objects = cluster.CreateGatewayObjects();
        return objects with
        {
            FindService = key => key == ApiService.Metadata.Key ? ApiService : objects.FindService(key),
        };
    }

    private void AddSlice(string ns, string service, string address, int port) => cluster.AddSlice(new EndpointSlice
    {
        Metadata = new ObjectMeta
        {
            Namespace = ns,
            Name = $"{service}-{port}",
            Labels = new Dictionary<string, string> { [EndpointSlice.ServiceNameLabel] = service },
        },
        AddressType = "IPv4",
        Ports = [new EndpointPort("http", "TCP", port)],
        Endpoints = [new Endpoint(Addresses: [address])],
    });
}
