using System.Net;
using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Addresses;
using Clarion.Routing.Snapshots;
using Clarion.Translation;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;

namespace Clarion.Tests.Unit.Translation.Backends;

/// <summary>Tests the translation of backends that are given by DNS name.</summary>
public sealed class ExternalNameTests
{
    private readonly RoutingTestCluster cluster = new RoutingTestCluster { AllowsExternalNames = true }
        .AddGateway("front", "80").AddRoute("www", "front", [], RoutingTestCluster.CreateBackendRule("web"));

    private Condition ResolvedRefs => cluster.Translate().Routes.Values.Single()[0].Conditions[1];

    [Theory]
    [InlineData("www.example.com", "www.example.com")]
    [InlineData("www.example.com.", "www.example.com")]
    [InlineData("192.168.1.5", "192.168.1.5")]
    public void Service_without_ports_uses_the_port_of_the_reference(string externalName, string host)
    {
        AddService("web", externalName);

        var snapshot = cluster.Translate().Snapshot;

        Assert.Equal(new ExternalEndpoint(host, 80), ExternalEndpoint.Find(snapshot.Endpoints["a/web:80"]));
        Assert.Equal(["192.0.2.1"], snapshot.Ports[0].Addresses);
    }

    [Theory]
    [InlineData("""{"port": 80, "targetPort": 5000}""", 5000)]
    [InlineData("""{"port": 80, "targetPort": "http"}""", 80)]
    [InlineData("""{"port": 80, "targetPort": 0}""", 80)]
    [InlineData("""{"port": 80}""", 80)]
    [InlineData("""{"port": 81, "targetPort": 5000}""", 80)]
    [InlineData("""{"port": 80, "targetPort": 10250}""", null)]
    public void Numeric_targetPort_replaces_the_referenced_port(string json, int? expected)
    {
        AddService("web", "www.example.com");
        var port = JsonSerializer.Deserialize(json, ApiJson.Default.ServicePort)!;
        cluster.ModifyService("web", spec => spec with { Ports = [port] });

        var endpoints = cluster.Translate().Snapshot.Endpoints.GetValueOrDefault("a/web:80") ?? [];

        Assert.Equal(expected, ExternalEndpoint.Find(endpoints)?.Port);
    }

    [Fact]
    public void Cluster_IP_of_a_Gateway_is_forbidden_although_its_status_does_not_list_it()
    {
        var service = GatewayService.GetKey(cluster.Gateways[0]);
        cluster.ModifyService(service.Name, spec => spec with { ClusterIPs = ["10.96.0.7"] });

        Assert.Equal(["192.0.2.1", "10.96.0.7"], cluster.Translate().Snapshot.Ports[0].Addresses);
    }

    [Fact]
    public void ExternalName_is_rejected_unless_the_operator_enables_it()
    {
        AddService("web", "www.example.com");
        cluster.AllowsExternalNames = false;

        Assert.Contains("gateway.allowExternalNames", ResolvedRefs.Message, StringComparison.Ordinal);
        Assert.Empty(cluster.Translate().Snapshot.Endpoints);
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(true, true, true)]
    public void Only_an_Ingress_without_multi_tenancy_needs_no_consent(bool hasTenants, bool hasConsent, bool expected)
    {
        AddService("web", "www.example.com");
        cluster.AllowsExternalNames = hasConsent;
        cluster.Tenancy = hasTenants ? TrustOptions.ParseDomains("") : Tenancy.Off;
        var resolver = RoutingTestCluster.CreateResolver(cluster.CreateGatewayObjects());

        Assert.Equal(expected, CanResolve("Ingress"));
        Assert.Equal(hasConsent, CanResolve("HTTPRoute"));

        bool CanResolve(string kind) =>
            resolver.Resolve(kind, cluster.Routes[0].Metadata, new BackendReference("web", Port: 80), "").Error is null;
    }

    [Theory]
    [InlineData("169.254.169.254", "RefNotPermitted")]
    [InlineData("127.0.0.1.", "RefNotPermitted")]
    [InlineData("2130706433", "RefNotPermitted")]
    [InlineData("10.1", "BackendNotFound")]
    [InlineData("a..b", "BackendNotFound")]
    public void Forbidden_or_ambiguous_literal_is_rejected(string externalName, string reason)
    {
        AddService("web", externalName);

        Assert.Equal(reason, ResolvedRefs.Reason);
        Assert.Empty(cluster.Translate().Snapshot.Endpoints);
    }

    [Fact]
    public void Changed_externalName_reaches_the_snapshot()
    {
        var translator = new Translator();
        AddService("web", "old.example.com");
        cluster.Translate(translator);

        cluster.ModifyService("web", spec => spec with { ExternalName = "new.example.com" });

        Assert.Equal(["dns:new.example.com:80"], cluster.Translate(translator).Snapshot.Endpoints["a/web:80"]);
    }

    [Fact]
    public void BackendTLSPolicy_applies()
    {
        AddService("web", "www.example.com");
        cluster.CaCertificates[new ObjectKey("a", "ca")] = "pem";
        cluster.Policies.Add(new BackendTlsPolicy
        {
            Metadata = new ObjectMeta { Namespace = "a", Name = "tls" },
            Spec = new BackendTlsPolicySpec
            {
                TargetRefs = [new PolicyTargetReference("", "Service", "web")],
                Validation = new BackendTlsValidation("web.example", [new CaCertificateReference("ca")]),
            },
        });

        Assert.Equal("web.example", cluster.Translate().Snapshot.BackendTls["a/web:80"].Hostname);
    }

    [Fact]
    public void Names_count_toward_the_size_of_a_namespace()
    {
        AddService("web", "one.example.com");
        AddService("other", "two.example.com");
        cluster.AddRoute("newer", "front", [], RoutingTestCluster.CreateBackendRule("other"), ageDays: -1);
        cluster.Limits = new NamespaceLimits(200_000);

        Assert.Equal(["a/web:80"], cluster.Translate().Snapshot.Endpoints.Keys);
    }

    [Fact]
    public void Bare_hostname_follows_the_same_rules()
    {
        var enabled = RoutingTestCluster.CreateResolver(GatewayObjects.Empty);
        var withTenants = GatewayObjects.Empty with { Tenancy = TrustOptions.ParseDomains("") };
        var disabled = RoutingTestCluster.CreateResolver(withTenants);

        var backend = enabled.ResolveHostname("Auth.example.com", 443, usesTls: true, "auth-url").Backend!;

        Assert.Equal("dns:auth.example.com:443", backend.External?.ToString());
        Assert.Equal(new BackendTlsSettings("auth.example.com", null), backend.Tls);
        Assert.NotNull(enabled.ResolveHostname("::1", 443, usesTls: false, "auth-url").Error);
        Assert.NotNull(enabled.ResolveHostname("auth.example.com", 0, usesTls: false, "auth-url").Error);
        Assert.NotNull(disabled.ResolveHostname("auth.example.com", 443, usesTls: true, "auth-url").Error);
    }

    [Theory]
    [InlineData("127.9.9.9 ::1 0.0.0.0 0.1.2.3 :: 224.0.0.1 ff02::1 255.255.255.255 fe80::1%1", true)]
    [InlineData("169.254.169.254 169.254.170.2 fd00:ec2::254 100.100.100.200 168.63.129.16 fd20:ce::254", true)]
    [InlineData("::ffff:127.0.0.1 ::127.0.0.1 64:ff9b::a9fe:a9fe 2002:a9fe:a9fe::1 ::ffff:0:7f00:1", true)]
    [InlineData("10.0.0.1 192.168.1.1 100.100.100.201 8.8.8.8 fd00::1 2001:db8::1", false)]
    [InlineData("::ffff:10.0.0.1 64:ff9b::808:808 2002:808:808::1", false)]
    public void Loopback_link_local_and_metadata_addresses_are_forbidden_in_every_form(string list, bool expected) =>
        Assert.All(
            list.Split(' '),
            text => Assert.Equal(expected, Destinations.Classify(IPAddress.Parse(text)) == DestinationKind.Forbidden));

    private void AddService(string name, string externalName) => cluster.AddService(name).ModifyService(
        name, spec => spec with { Type = "ExternalName", ExternalName = externalName, Ports = null });
}
