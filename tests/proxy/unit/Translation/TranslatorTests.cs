using System.Text.Json;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;
using Clarion.Tests.Unit.Routing.Matching;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;
using static Clarion.Tests.Unit.Support.RoutingTestCluster;

namespace Clarion.Tests.Unit.Translation;

/// <summary>Tests the translation of Gateways and routes into a routing snapshot and status conditions.</summary>
public sealed class TranslatorTests
{
    private readonly RoutingTestCluster cluster = new RoutingTestCluster().AddService("web", "10.0.0.1", "10.0.0.2");

    [Theory]
    [InlineData("80", "", "")]
    [InlineData("80", "a.example", "a.example")]
    [InlineData("80 a.example", "", "")]
    [InlineData("80 a.example", "a.example b.example", "a.example")]
    [InlineData("80 *.example", "a.example A.B.EXAMPLE example", "a.example a.b.example")]
    [InlineData("80 a.example", "*.example", "*.example")]
    [InlineData("80 *.example", "*.a.example *.com", "*.a.example")]
    [InlineData("80 *.a.example", "*.example", "*.example")]
    public void Route_hostnames_are_intersected_with_the_listener_hostname(
        string listener, string routeHostnames, string expected)
    {
        cluster.AddGateway("front", listener).AddRoute(
            "www", "front", SplitHostnames(routeHostnames), CreateBackendRule("web"));
        var rule = Assert.Single(Assert.Single(cluster.Translate().Snapshot.Ports).Listeners[0].Rules);
        var table = new RouteTable(cluster.Translate().Snapshot.Ports[0]);
        var hosts = rule.Hostnames.Where(hostname => GetSampleHosts(hostname)
            .Any(host => table.Find(new RouteTableTests.FakeRequest(host, "/")) is not null));
        Assert.Equal(expected, string.Join(' ', hosts));

        static string[] GetSampleHosts(string hostname) =>
            [hostname.Replace("*", "a", StringComparison.Ordinal),
                hostname.Replace("*", "b.a", StringComparison.Ordinal)];
    }

    [Theory]
    [InlineData("front", "a", "www.a.example", null, "Accepted True Accepted")]
    [InlineData("front", "a", "www.b.example", null, "Accepted False NoMatchingListenerHostname")]
    [InlineData("front", "b", "www.a.example", null, "Accepted False NotAllowedByListeners")]
    [InlineData("front", "a", "www.a.example", "l9", "Accepted False NoMatchingParent")]
    [InlineData("another", "a", "www.a.example", null, null)]
    public void Route_status_reports_whether_it_is_accepted_and_why_not(
        string gateway, string ns, string hostname, string? section, string? expected)
    {
        cluster.AddGateway("front", "80 *.a.example").AddRoute(
            "www", gateway, [hostname], CreateBackendRule("web"), ns);
        cluster.Routes[0] = cluster.Routes[0] with
        {
            Spec = cluster.Routes[0].Spec with
            {
                ParentRefs = [cluster.Routes[0].Spec.ParentRefs[0] with { SectionName = section }],
            },
        };
        var translation = cluster.Translate();
        var parents = translation.Routes.GetValueOrDefault(new ResourceId("HTTPRoute", new ObjectKey(ns, "www")), []);
        Assert.Equal(expected, parents.Select(parent => FormatCondition(parent.Conditions[0])).SingleOrDefault());
        Assert.All(parents.SelectMany(parent => parent.Conditions), item => Assert.Equal(7, item.ObservedGeneration));
        Assert.Equal(
            expected == "Accepted True Accepted" ? 1 : 0,
            translation.Gateways[new ObjectKey("a", "front")].Listeners![0].AttachedRoutes);
    }

    [Theory]
    [InlineData("All", true)]
    [InlineData("Same", false)]
    [InlineData("Selector", true)]
    public void Listener_accepts_routes_according_to_allowedRoutes(string allowedFrom, bool isAccepted)
    {
        var selector = new LabelSelector { MatchLabels = new Dictionary<string, string> { ["name"] = "b" } };
        cluster.AddGateway("front", new AllowedRoutes(new RouteNamespaces(allowedFrom, selector)), "80")
            .AddRoute("www", "front", [], CreateBackendRule("web"), "b").AddRoute(
                "www", "front", [], CreateBackendRule("web"), "c");
        var routes = cluster.Translate().Routes;
        Assert.Equal(isAccepted ? "True" : "False",
            routes[new ResourceId("HTTPRoute", new ObjectKey("b", "www"))][0].Conditions[0].Status);
        Assert.Equal(
            allowedFrom == "All" ? "True" : "False",
            routes[new ResourceId("HTTPRoute", new ObjectKey("c", "www"))][0].Conditions[0].Status);
    }

    [Theory]
    [InlineData(null, null, "web", "a", "ResolvedRefs True ResolvedRefs", "a/web:80")]
    [InlineData(null, null, "missing", "a", "ResolvedRefs False BackendNotFound", null)]
    [InlineData("x", "Bucket", "web", "a", "ResolvedRefs False InvalidKind", null)]
    [InlineData(null, null, "web", "b", "ResolvedRefs False RefNotPermitted", null)]
    public void Invalid_backend_keeps_its_weight(
        string? group, string? kind, string name, string ns, string condition, string? backend)
    {
        var rule = new HttpRouteRule
        {
            BackendRefs = [new BackendReference(name, group, kind, ns == "b" ? "a" : null, 80, 5)],
        };
        cluster.AddGateway("front", new AllowedRoutes(new RouteNamespaces("All")), "80")
            .AddRoute("www", "front", [], rule, ns);
        var translation = cluster.Translate();
        Assert.Equal(condition,
            FormatCondition(translation.Routes[new ResourceId("HTTPRoute", new(ns, "www"))][0].Conditions[1]));
        var weightedBackend = Assert.Single(translation.Snapshot.Ports[0].Listeners[0].Rules[0].Backends);
        Assert.Equal((backend, 5), (weightedBackend.Name, weightedBackend.Weight));
        if (backend is not null)
            Assert.Equal(["10.0.0.1:8080", "10.0.0.2:8080"], translation.Snapshot.Endpoints[backend]);
    }

    [Fact]
    public void Invalid_namespace_selector_allows_no_routes()
    {
        var selector = new LabelSelector
        {
            MatchExpressions = [new LabelSelectorRequirement() { Key = "name", Operator = "in", Values = ["b"] }],
        };
        cluster.AddGateway("front", new AllowedRoutes(new RouteNamespaces("Selector", selector)), "80")
            .AddRoute("www", "front", [], CreateBackendRule("web"), "b");
        Assert.Equal(
            "Accepted False NotAllowedByListeners",
            FormatCondition(
                cluster.Translate().Routes[new ResourceId("HTTPRoute", new ObjectKey("b", "www"))][0].Conditions[0]));
    }

    [Fact]
    public void ReferenceGrant_allows_a_Service_in_another_namespace()
    {
        var rule = new HttpRouteRule { BackendRefs = [new BackendReference("web", Namespace: "a", Port: 80)] };
        cluster.AddGateway("front", new AllowedRoutes(new RouteNamespaces("All")), "80")
            .AddRoute("www", "front", [], rule, "b");
        cluster.Grants.Add(new ReferenceGrant()
        {
            Metadata = new ObjectMeta() { Namespace = "a", Name = "b" },
            Spec = new ReferenceGrantSpec
            {
                From = [new ReferenceGrantFrom("gateway.networking.k8s.io", "HTTPRoute", "b")],
                To = [new ReferenceGrantTo("", "Service")],
            },
        });
        Assert.Equal("True",
            cluster.Translate().Routes[new ResourceId("HTTPRoute", new ObjectKey("b", "www"))][0].Conditions[1].Status);
    }

    [Fact]
    public void Conflicting_and_unsupported_listeners_are_rejected_without_affecting_others()
    {
        cluster.AddGateway("front", "80 a.example", "80 A.example", "8080")
            .AddGateway("sctp", "443").ModifyListeners(listener => listener with { Protocol = "SCTP" });
        var translation = cluster.Translate();
        Assert.Equal([8080], translation.Snapshot.Ports.Select(port => port.Port));
        var frontStatus = translation.Gateways[new ObjectKey("a", "front")];
        var sctpStatus = translation.Gateways[new ObjectKey("a", "sctp")];
        Assert.Equal(
            ["HostnameConflict", "HostnameConflict", "Accepted"],
            frontStatus.Listeners!.Select(listener => listener.Conditions[0].Reason));
        Assert.Equal("Accepted True ListenersNotValid", FormatCondition(frontStatus.Conditions![0]));
        Assert.Equal("Accepted False ListenersNotValid", FormatCondition(sctpStatus.Conditions![0]));
        Assert.Equal("UnsupportedProtocol", sctpStatus.Listeners![0].Conditions[0].Reason);
    }

    [Theory]
    [InlineData("site", null, "ResolvedRefs True ResolvedRefs")]
    [InlineData("missing", null, "ResolvedRefs False InvalidCertificateRef")]
    [InlineData("secret", "b", "ResolvedRefs False RefNotPermitted")]
    [InlineData("granted", "b", "ResolvedRefs True ResolvedRefs")]
    [InlineData(null, null, "ResolvedRefs False InvalidCertificateRef")]
    public void HTTPS_listener_uses_its_referenced_certificate(
        string? name, string? ns, string condition)
    {
        foreach (var (secretNamespace, secret) in new[] { ("a", "site"), ("b", "secret"), ("b", "granted") })
            cluster.Certificates[new ObjectKey(secretNamespace, secret)] = new TlsCertificate(
                $"chain of {secret}", "key");
        cluster.Grants.Add(new ReferenceGrant()
        {
            Metadata = new ObjectMeta() { Namespace = "b", Name = "a" },
            Spec = new ReferenceGrantSpec()
            {
                From = [new ReferenceGrantFrom("gateway.networking.k8s.io", "Gateway", "a")],
                To = [new ReferenceGrantTo("", "Secret", "granted")],
            },
        });
        cluster.AddGateway("front", "443").ModifyListeners(listener => listener with
        {
            Protocol = "HTTPS",
            Tls = new ListenerTls(
                CertificateRefs: name is null ? [] : [new SecretObjectReference(name, Namespace: ns)]),
        }).AddRoute("www", "front", [], CreateBackendRule("web"));
        var translation = cluster.Translate();
        var listener = translation.Gateways[new ObjectKey("a", "front")].Listeners![0];
        Assert.Equal(condition, FormatCondition(listener.Conditions[1]));
        Assert.Equal(listener.Conditions[1].Status, listener.Conditions[2].Status);
        Assert.Equal(
            listener.Conditions[2].Status == "True" ? [$"chain of {name}"] : [],
            translation.Snapshot.Certificates.Values.Select(certificate => certificate.Chain));
        // A listener without a certificate stays in the snapshot, so that its clients are not routed to another
        // listener.
        var port = Assert.Single(translation.Snapshot.Ports);
        Assert.Equal(PortProtocol.Tls, port.Protocol);
        Assert.Equal(translation.Snapshot.Certificates.Keys, port.Listeners[0].Certificates ?? []);
    }

    [Fact]
    public void Client_certificate_validation_fails_closed_without_a_valid_CA()
    {
        cluster.AddGateway("front", "443").ModifyListeners(listener => listener with { Protocol = "HTTPS" });
        var validation = new FrontendTlsValidation([new CaCertificateReference("missing")]);
        var tls = new GatewayTls(new FrontendTls(new FrontendTlsConfig(validation)));
        cluster.ModifyGateway(spec => spec with { Tls = tls });
        var translation = cluster.Translate();
        Assert.Empty(translation.Snapshot.Ports);
        Assert.Equal(
            "Accepted False NoValidCACertificate",
            FormatCondition(translation.Gateways[new ObjectKey("a", "front")].Listeners![0].Conditions[0]));
    }

    [Fact]
    public void HTTPS_listeners_with_overlapping_hostnames_report_OverlappingTLSConfig()
    {
        cluster.AddGateway("front", "443 *.example", "443 a.example", "443 other", "8443 a.example")
            .ModifyListeners(listener => listener with { Protocol = "HTTPS" });
        Assert.Equal(
            [true, true, false, false],
            cluster.Translate().Gateways[new ObjectKey("a", "front")].Listeners!
                .Select(listener => listener.Conditions.Any(item => item.Type == "OverlappingTLSConfig")));
    }

    [Fact]
    public void Listeners_with_different_protocols_on_one_port_conflict()
    {
        cluster.Certificates[new ObjectKey("a", "site")] = new TlsCertificate("chain", "key");
        var tls = new ListenerTls(CertificateRefs: [new SecretObjectReference("site")]);
        cluster.AddGateway("front", "443 a.example", "443 b.example", "80").ModifyListeners(
            listener => listener.Name == "l0" ? listener with { Protocol = "HTTPS", Tls = tls } : listener);
        var translation = cluster.Translate();
        Assert.Equal(
            ["ProtocolConflict", "ProtocolConflict", "Accepted"],
            translation.Gateways[new ObjectKey("a", "front")].Listeners!.Select(
                listener => listener.Conditions[0].Reason));
        Assert.Equal([80], translation.Snapshot.Ports.Select(port => port.Port));
    }

    [Fact]
    public void Gateway_does_not_adopt_an_unrelated_Service_with_the_generated_name()
    {
        var service = GatewayService.GetKey(cluster.AddGateway("web", "80").Gateways[0]);
        cluster.AddService(service.Name, "10.0.0.1");
        var gateway = cluster.Translate().Gateways[new ObjectKey("a", "web")];
        Assert.Empty(gateway.Addresses!);
        Assert.Equal("Programmed False AddressNotAssigned", FormatCondition(gateway.Conditions![1]));
        Assert.Contains("another Service a/web", gateway.Conditions[1].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Route_to_the_Service_of_a_Gateway_is_rejected_to_prevent_a_loop()
    {
        var service = GatewayService.GetKey(cluster.AddGateway("front", "80").Gateways[0]);
        cluster.AddRoute("www", "front", [], CreateBackendRule(service.Name));
        cluster.AddSlice(
            new ProxyEndpointSlices(text => text).Build(cluster.Gateways[0], service, [], [], _ => 20_000, []).First());
        Assert.Equal(
            "ResolvedRefs False InvalidKind",
            FormatCondition(
                cluster.Translate().Routes[new ResourceId("HTTPRoute", new ObjectKey("a", "www"))][0].Conditions[1]));
    }

    [Fact]
    public void Gateways_of_other_classes_are_ignored()
    {
        cluster.AddGateway("front", "80").AddRoute("www", "front", [], CreateBackendRule("web"));
        cluster.Gateways[0] = cluster.Gateways[0] with
        {
            Spec = cluster.Gateways[0].Spec with { GatewayClassName = "other" },
        };
        var translation = cluster.Translate();
        Assert.Empty(translation.Gateways);
        Assert.Empty(translation.Routes);
        Assert.Equal(["clarion"], translation.Classes.Select(item => item.Metadata.Name));
    }

    [Fact]
    public void Translation_is_independent_of_the_object_order()
    {
        foreach (var name in new[] { "one", "two", "three" })
        {
            cluster.AddGateway(name, "80", "8080 *.example").AddRoute(
                name, "one", [$"{name}.example"], CreateBackendRule("web"))
                .AddRoute($"{name}-2", name, [], CreateBackendRule("missing", "/x"), ageDays: 1);
        }

        var expected = Serialize(cluster.Translate());
        var random = new Random(7);
        for (var i = 0; i < 20; i++)
        {
            Shuffle(random, cluster.Gateways);
            Shuffle(random, cluster.Routes);
            Assert.Equal(expected, Serialize(cluster.Translate()));
        }

        static string Serialize(TranslationResult translation) => JsonSerializer.Serialize(
            translation.Snapshot, SnapshotJson.Default.RoutingSnapshot)
            + string.Join('\n', translation.Routes.OrderBy(route => route.Key.Key)
                .Select(route => $"{route.Key} {string.Join(' ', route.Value.SelectMany(item => item.Conditions))}"));
    }

    private static string[] SplitHostnames(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
