using System.Text;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests what is served after an edit has made a TLS Secret invalid.</summary>
public sealed class LastValidCertificateTests : AnnotationTest
{
    private const string Works = "https://shop.example/ -> a/web";
    private const string Fails = "https://shop.example/ -> no TLS";
    private const string Report = "does not match the certificate.*last valid certificate stays in use";

    private static readonly ObjectKey Front = new("b", "front");

    private TlsCertificate Mismatched => Authority.Issue("shop.example") with { Key = Authority.Issue("other").Key };

    [Fact]
    public async Task Ingress_keeps_its_certificate_and_reports_the_error_until_the_Secret_is_corrected()
    {
        PutTlsSite();
        await AssertOutcomesAsync(Works);

        Cluster.PutSecret("a/cert", new TlsCertificate("", ""));
        await AssertOutcomesAsync(Works);
        Cluster.PutSecret("a/cert", Mismatched);
        await AssertOutcomesAsync(Works);
        Assert.Matches(Report, Assert.Single(Cluster.GetProblems("a/site")));

        var renewed = Authority.Issue("shop.example");
        Cluster.PutSecret("a/cert", renewed);
        Assert.Empty(Cluster.GetProblems("a/site"));
        Cluster.PutSecret("a/cert", Mismatched);
        Assert.Equal(renewed.Chain, Assert.Single(Cluster.Translate().Snapshot.Certificates.Values).Chain);
    }

    [Fact]
    public async Task Certificate_outlasts_the_recreation_of_its_Ingress()
    {
        PutTlsSite();
        Cluster.Translate();
        Cluster.PutSecret("a/cert", Mismatched);
        Delete(Cluster.Informers.Ingress.Ingresses, "a/site");
        Cluster.Translate();

        PutTlsSite();

        await AssertOutcomesAsync(Works);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Recreated_Secret_starts_without_a_certificate(bool seesDeletion)
    {
        PutTlsSite();
        await AssertOutcomesAsync(Works);

        Delete(Cluster.Informers.TlsSecrets, "a/cert");
        if (seesDeletion)
            await AssertOutcomesAsync(Fails);
        Cluster.PutSecret("a/cert", Mismatched);

        await AssertOutcomesAsync(Fails);
    }

    [Fact]
    public async Task Opaque_Secret_keeps_its_certificate_until_it_is_recreated()
    {
        Delete(Cluster.Informers.TlsSecrets, "a/cert");
        PutTlsSite();
        PutOpaque("first", Authority.Issue("shop.example"));
        await AssertOutcomesAsync(Works);
        var mismatched = Mismatched;

        PutOpaque("first", mismatched);
        await AssertOutcomesAsync(Works);
        PutOpaque("second", mismatched);
        await AssertOutcomesAsync(Fails);

        void PutOpaque(string uid, TlsCertificate value) =>
            Cluster.PutNamedSecret("a/cert", Encoding.UTF8, uid, ("tls.crt", value.Chain), ("tls.key", value.Key));
    }

    [Theory]
    [InlineData("IngressClass", "", "clarion")]
    [InlineData("TrafficPolicy", "a", "defaults")]
    public async Task Default_certificate_is_kept_and_reported(string kind, string ns, string name)
    {
        if (kind == "IngressClass")
        {
            Cluster.ConfigureClass("default-certificate=a/cert");
        }
        else
        {
            Cluster.PutPolicy("a/defaults", null, "tls: {defaultCertificateRef: {name: cert}}");
            Cluster.PutClass(
                "clarion", "ingressclass.kubernetes.io/is-default-class: 'true'",
                "controller: clarion-lb.dev/ingress, parameters: {apiGroup: clarion-lb.dev, kind: TrafficPolicy, "
                    + "scope: Namespace, namespace: a, name: defaults}");
        }

        PutSite();
        await AssertOutcomesAsync(Works);

        Cluster.PutSecret("a/cert", Mismatched);

        await AssertOutcomesAsync(Works);
        var result = Cluster.Translate();
        var problems = kind == "IngressClass"
            ? result.Ingresses.Classes[name].Problems
            : result.GetDiagnostics(kind, new ObjectKey(ns, name));
        Assert.Matches(Report, string.Concat(problems.Select(problem => problem.Message + problem.Fix)));
    }

    [Fact]
    public void Listener_keeps_its_certificate_only_while_the_grant_exists()
    {
        PutGateway("");
        var valid = Cluster.Translate().Snapshot.Certificates["a/cert"];

        Cluster.PutSecret("a/cert", Mismatched);
        var result = Cluster.Translate();
        Assert.Equal(valid, result.Snapshot.Certificates["a/cert"]);
        var conditions = result.Gateways[Front].Listeners![0].Conditions;
        Assert.Matches(Report, conditions.Single(entry => entry is { Type: "ResolvedRefs", Status: "False" }).Message);
        Assert.Equal("True", conditions.Single(entry => entry.Type == "Accepted").Status);

        Delete(Cluster.Informers.ReferenceGrants, "a/grant");
        Assert.Empty(Cluster.Translate().Snapshot.Certificates);
    }

    [Fact]
    public void Client_certificate_for_backends_is_not_kept()
    {
        PutGateway("tls: {backend: {clientCertificateRef: {namespace: a, name: cert}}}, ");
        Assert.Equal("a/cert", GetPort().BackendClientCertificate);

        Cluster.PutSecret("a/cert", Mismatched);

        Assert.Null(GetPort().BackendClientCertificate);

        GatewayPort GetPort() => Cluster.Translate().Snapshot.Ports.Single(port => port.Gateway == "b/front");
    }

    [Fact]
    public void CA_bundle_is_not_kept()
    {
        Cluster.PutNamedSecret("a/ca", ("ca.crt", Authority.CertificatePem));
        PutTlsSite("auth-tls-secret=a/ca");
        Assert.Empty(Cluster.GetProblems("a/site"));

        Cluster.PutNamedSecret("a/ca", ("ca.crt", "revoked"));

        AssertProblem("a/site", "the requests of the Ingress are rejected");
        Assert.DoesNotContain(
            Cluster.Translate().Snapshot.Ports.SelectMany(port => port.AllListeners),
            listener => listener.ClientValidation?.CaCertificates == Authority.CertificatePem);
    }

    private void PutGateway(string fields)
    {
        Cluster.Put(
            Cluster.Informers.Classes, "metadata: {name: clarion}\nspec: {controllerName: clarion-lb.dev/gateway}");
        Cluster.Put(
            Cluster.Informers.ReferenceGrants,
            "metadata: {namespace: a, name: grant}\nspec: {to: [{group: '', kind: Secret}], "
                + "from: [{group: gateway.networking.k8s.io, kind: Gateway, namespace: b}]}");
        Cluster.Put(
            Cluster.Informers.Gateways,
            $"metadata: {{namespace: b, name: front}}\nspec: {{gatewayClassName: clarion, {fields}listeners: ["
                + "{name: https, port: 8443, protocol: HTTPS, tls: {certificateRefs: [{namespace: a, name: cert}]}}]}");
        Cluster.FindProxyPort = (_, port) => port;
    }
}
