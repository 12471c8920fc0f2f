using Clarion.Api.Gateways;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;

namespace Clarion.Tests.Unit.Translation.Backends;

/// <summary>Tests the CA certificates that validate backends (BackendTLSPolicy) and clients.</summary>
public sealed class CertificateValidationTests
{
    private readonly RoutingTestCluster cluster = new RoutingTestCluster()
        .AddService("web", "10.0.0.1")
        .AddGateway("front", "80")
        .AddRoute("www", "front", [], RoutingTestCluster.CreateBackendRule("web"));

    public CertificateValidationTests() => cluster.CaCertificates[new("a", "ca")] = "certificates";

    [Theory]
    [InlineData("ConfigMap", "ca", "Accepted", "ResolvedRefs", "a/web:80")]
    [InlineData("ConfigMap", "missing", "NoValidCACertificate", "InvalidCACertificateRef", null)]
    [InlineData("Bucket", "ca", "NoValidCACertificate", "InvalidKind", null)]
    public void Backend_with_an_invalid_TLS_policy_never_falls_back_to_plaintext(
        string kind, string name, string acceptedReason, string resolvedRefsReason, string? backend)
    {
        AddPolicy("tls", 0, null, new CaCertificateReference(name, Kind: kind));
        var translation = cluster.Translate();
        var status = Assert.Single(translation.Policies[new("a", "tls")].Ancestors!);
        Assert.Equal([acceptedReason, resolvedRefsReason], status.Conditions.Select(condition => condition.Reason));
        Assert.Equal("front", status.AncestorRef.Name);
        Assert.Equal(backend, translation.Snapshot.Ports[0].Listeners[0].Rules[0].Backends[0].Name);
        Assert.Equal(backend is null ? [] : ["certificates"], translation.Snapshot.BackendTls.Values
            .Select(tls => tls.CaCertificates));
        // An invalid policy does not affect the conditions of the route.
        Assert.All(translation.Routes[new ResourceId("HTTPRoute", new("a", "www"))][0].Conditions,
            condition => Assert.Equal("True", condition.Status));
    }

    [Fact]
    public void ClusterTrustBundle_is_usable_from_any_namespace_without_a_ReferenceGrant()
    {
        var bundle = new CaCertificateReference("ca", "certificates.k8s.io", "ClusterTrustBundle");
        AddPolicy("tls", 0, null, bundle);
        Assert.Empty(cluster.Translate().Snapshot.BackendTls);
        cluster.CaCertificates[new("", "ca")] = "cluster-ca";
        var frontendTls = new FrontendTls(new FrontendTlsConfig(new FrontendTlsValidation([bundle])));
        cluster.ModifyListeners(listener => listener with { Protocol = "HTTPS" })
            .ModifyGateway(spec => spec with { Tls = new GatewayTls(frontendTls) });
        var snapshot = cluster.Translate().Snapshot;
        Assert.Equal("cluster-ca", snapshot.BackendTls["a/web:80"].CaCertificates);
        Assert.Equal("cluster-ca", snapshot.Ports[0].Listeners[0].ClientValidation!.CaCertificates);
    }

    [Fact]
    public void Port_specific_policy_wins_and_otherwise_the_oldest_policy_wins()
    {
        AddPolicy("newer", 0, null, new CaCertificateReference("ca", Kind: "ConfigMap"));
        AddPolicy("older", 1, null, new CaCertificateReference("ca", Kind: "ConfigMap"));
        Assert.Equal("older.example", GetHostname(cluster.Translate()));
        Assert.Equal("Conflicted", GetReason("newer"));
        AddPolicy("port", 0, "http", new CaCertificateReference("ca", Kind: "ConfigMap"));
        Assert.Equal("port.example", GetHostname(cluster.Translate()));
        Assert.Equal(("Accepted", "Accepted"), (GetReason("port"), GetReason("older")));

        static string GetHostname(TranslationResult translation) =>
            translation.Snapshot.BackendTls["a/web:80"].Hostname;

        string? GetReason(string name) =>
            cluster.Translate().Policies[new("a", name)].Ancestors![0].Conditions[0].Reason;
    }

    [Fact]
    public void Policy_that_no_Clarion_Gateway_uses_has_no_ancestors()
    {
        cluster.AddService("other");
        AddPolicy("tls", 0, null, new CaCertificateReference("ca", Kind: "ConfigMap"));
        cluster.Policies[0] = cluster.Policies[0] with
        {
            Spec = cluster.Policies[0].Spec with { TargetRefs = [new PolicyTargetReference("", "Service", "other")] },
        };
        Assert.Empty(cluster.Translate().Policies[new("a", "tls")].Ancestors!);
    }

    [Theory]
    [InlineData(443, "Accepted")]
    [InlineData(8443, "NoValidCACertificate")]
    public void Client_certificate_validation_can_be_overridden_per_port(int port, string acceptedReason)
    {
        cluster.Certificates[new("a", "site")] = new("chain", "key");
        cluster.AddGateway("secure", $"{port}").ModifyListeners(listener => listener with
        {
            Protocol = "HTTPS", Tls = new ListenerTls(CertificateRefs: [new SecretObjectReference("site")]),
        });
        var defaultConfig = new FrontendTlsConfig(
            new FrontendTlsValidation([new CaCertificateReference("ca", Kind: "ConfigMap")], "AllowInsecureFallback"));
        var portConfig = new FrontendTlsConfig(
            new FrontendTlsValidation([new CaCertificateReference("missing", Kind: "ConfigMap")]));
        var frontendTls = new FrontendTls(defaultConfig, [new FrontendPortTls(8443, portConfig)]);
        cluster.ModifyGateway(spec => spec with { Tls = new GatewayTls(frontendTls) });
        var translation = cluster.Translate();
        var gateway = translation.Gateways[new("a", "secure")];
        Assert.Equal(acceptedReason, gateway.Listeners![0].Conditions[0].Reason);
        var servedPorts = translation.Snapshot.Ports.Where(item => item.Port == port).ToList();
        Assert.Equal(acceptedReason == "Accepted" ? 1 : 0, servedPorts.Count);
        Assert.All(servedPorts, item => Assert.Equal(new("certificates", true), item.Listeners[0].ClientValidation));
        Assert.Equal(
            acceptedReason == "Accepted",
            gateway.Conditions!.Any(item => item.Type == "InsecureFrontendValidationMode"));
    }

    private void AddPolicy(string name, int ageDays, string? port, params CaCertificateReference[] caReferences) =>
        cluster.Policies.Add(new BackendTlsPolicy()
        {
            Metadata = new()
            {
                Namespace = "a", Name = name, CreationTimestamp = DateTimeOffset.UnixEpoch.AddDays(-ageDays),
            },
            Spec = new BackendTlsPolicySpec()
            {
                TargetRefs = [new PolicyTargetReference("", "Service", "web", port)],
                Validation = new BackendTlsValidation($"{name}.example", caReferences),
            },
        });
}
