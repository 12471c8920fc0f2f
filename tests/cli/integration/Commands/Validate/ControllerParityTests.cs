using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.GatewayController.Certificates;
using Clarion.Kubernetes.Informers;
using Clarion.Primitives;
using Clarion.Tests.Integration.Commands.Migrate;
using Clarion.Tests.Integration.Proxy.Support;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;

namespace Clarion.Tests.Integration.Commands.Validate;

/// <summary>Tests that the same objects cause the same diagnostics in the controller and in offline tools.</summary>
public sealed class ControllerParityTests : IAsyncDisposable
{
    private static readonly ObjectKey Site = new("shop", "site");

    private readonly IngressCluster cluster = new();
    private readonly ManifestSource manifests = new(isAbsent: (_, _) => true);
    private readonly List<string> documents = [];

    public ControllerParityTests()
    {
        var informers = cluster.Informers;
        cluster.Put(informers.Classes, "{metadata: {name: clarion}, spec: {controllerName: clarion-lb.dev/gateway}}");
        cluster.Put(informers.Namespaces, "metadata: {name: shop, labels: {team: other}}");
        cluster.PutService("shop/web");
        cluster.Put(informers.Gateways, """
            metadata: {namespace: shop, name: site}
            spec:
              gatewayClassName: clarion
              listeners:
                - {name: open, port: 80, protocol: HTTP}
                - name: team
                  port: 81
                  protocol: HTTP
                  allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {team: shop}}}}
                - {name: secure, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: site}]}}
            """);
        cluster.Put(informers.HttpRoutes, """
            metadata: {namespace: shop, name: site}
            spec:
              parentRefs: [{name: site, sectionName: open}, {name: site, sectionName: team}]
              rules: [{backendRefs: [{name: web, port: 8080}]}]
            """);
        cluster.PutIngress("shop/site", """
            ingressClassName: clarion, tls: [{hosts: [shop.example], secretName: site}],
             rules: [{host: shop.example, http: {paths: [
             {path: /, pathType: Prefix, backend: {service: {name: web, port: {name: admin}}}}]}}]
            """);
        Copy(informers.Classes);
        Copy(informers.Namespaces);
        Copy(informers.Services);
        Copy(informers.Gateways);
        Copy(informers.HttpRoutes);
        Copy(informers.Ingress.Classes);
        Copy(informers.Ingress.Ingresses);
    }

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    [Theory]
    [InlineData(Secret.Tls, true, "")]
    [InlineData(Secret.Tls, false, "Gateway Ingress")]
    [InlineData("Opaque", true, "Gateway")]
    [InlineData(null, false, "Gateway Ingress")]
    public void Manifests_and_informers_accept_the_same_Secrets(string? type, bool isValid, string rejectingKinds)
    {
        if (type is not null)
            PutSecret(type, isValid);

        var served = GetProblems(cluster.Translate());
        var offline = GetProblems(Translator.Translate(manifests.Load(CertificateReader.Parser, "edge")));

        Assert.Equal(served.Select(problem => $"{problem}"), offline.Select(problem => $"{problem}"));
        var rejections = offline.Where(problem => problem.Code == "InvalidCertificateRef");
        Assert.Equal(rejectingKinds, string.Join(' ', rejections.Select(problem => problem.Subject.Kind).Distinct()));
    }

    [Fact]
    public async Task Validate_and_migrate_report_the_messages_of_the_controller()
    {
        PutSecret(Secret.Tls, isValid: true);
        var served = GetProblems(cluster.Translate());

        var validated = await CliRun.RunAsync(["validate", "-", "-o", "json"], string.Join("\n---\n", documents));
        var migrated = await ClassScenarios.MigrateAsync([.. documents]);

        Assert.Equal(
            ["BackendNotFound", "BackendNotFound", "NotAllowedByListeners"],
            served.Select(problem => problem.Code).Order(StringComparer.Ordinal));
        var findings = JsonNode.Parse(validated.Output)!["findings"]!.AsArray();
        Assert.Equal(
            served.Select(problem => problem.Message).Order(StringComparer.Ordinal),
            findings.Select(finding => (string)finding!["message"]!).Order(StringComparer.Ordinal));
        var losses = ClassScenarios.GetReports(migrated.Output).SelectMany(report => report!["lost"]!.AsArray())
            .SelectMany(loss => loss!.AsObject()).Select(field => $"{field.Value}").ToList();
        Assert.All(served, problem => Assert.Contains(problem.Message, losses));
    }

    /// <summary>Leaves out the missing addresses, which only a running cluster assigns.</summary>
    private static List<Diagnostic> GetProblems(TranslationResult result) =>
    [
        .. ((string[])["Gateway", "HTTPRoute", "Ingress"]).SelectMany(kind => result.GetDiagnostics(kind, Site))
            .Where(problem => problem.Code != "AddressNotAssigned"),
    ];

    private void Copy<T>(Informer<T> informer)
        where T : class, IObject
    {
        manifests.Add(informer.Kind, informer.Store.Objects);
        foreach (var item in informer.Store.Objects)
        {
            var json = JsonSerializer.SerializeToNode(item, informer.Kind.Json)!;
            json["apiVersion"] = informer.Kind.ApiVersion;
            json["kind"] = informer.Kind.Kind;
            documents.Add(json.ToJsonString());
        }
    }

    private void PutSecret(string type, bool isValid)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var certificate = TestCertificateAuthority.SelfSign("site", "shop.example", key);
        cluster.PutSecret($"{Site}", isValid ? certificate : certificate with { Key = "placeholder" });
        manifests.Add(Kinds.Secret, cluster.Informers.TlsSecrets.Store.Objects.Single() with { Type = type });
        if (type == Secret.Tls)
            return;

        // The controller watches only Secrets of the TLS type, and reads the others by name.
        IngressCluster.Delete(cluster.Informers.TlsSecrets, $"{Site}");
        cluster.PutNamedSecret($"{Site}", ("tls.crt", certificate.Chain), ("tls.key", certificate.Key));
    }
}
