using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Clarion.Lab.Pages;

namespace Clarion.Tests.Browser;

/// <summary>Creates the YAML documents of sites. Their results can be concatenated.</summary>
internal static class SiteManifests
{
    public static string Namespace(string name) => $$"""
        ---
        {apiVersion: v1, kind: Namespace, metadata: {name: {{name}} } }

        """;

    /// <summary>Returns a Service with two endpoints.</summary>
    public static string Backend(
        string ns, string name, string type = "ClusterIP", int port = WebServer.Port, bool isReady = true) => $$"""
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: {{name}}, namespace: {{ns}} }
        spec: {type: {{type}}, ports: [{port: 80, targetPort: {{port}} }]}
        ---
        apiVersion: discovery.k8s.io/v1
        kind: EndpointSlice
        metadata: {name: {{name}}, namespace: {{ns}}, labels: {kubernetes.io/service-name: {{name}} } }
        addressType: IPv4
        ports: [{name: '', port: {{port}} }]
        endpoints:
          - {addresses: [10.244.0.2], nodeName: n1, conditions: {ready: {{isReady}} } }
          - {addresses: [10.244.0.3], nodeName: n1, conditions: {ready: {{isReady}} } }

        """;

    /// <summary>Returns an Ingress for the Service <c>web</c>. It uses TLS if it has a <c>Secret</c>.</summary>
    /// <param name="annotation">One more annotation of ingress-nginx, without its prefix.</param>
    public static string Ingress(
        string ns, string name, string[] hosts, string? secret = null, (string Path, string Service)? extraPath = null,
        (string Name, string Value)? annotation = null, string className = "clarion")
    {
        const string Prefix = "nginx.ingress.kubernetes.io/";
        var annotations = new Dictionary<string, string> { [Prefix + "ssl-redirect"] = "false" };
        if (annotation is var (key, value))
            annotations[Prefix + key] = value;
        (string Path, string Service)[] backends = extraPath is { } extra ? [("/", "web"), extra] : [("/", "web")];
        var paths = backends.Select(backend => new
        {
            path = backend.Path,
            pathType = "ImplementationSpecific",
            backend = new { service = new { name = backend.Service, port = new { number = 80 } } },
        });
        return ToDocument(new
        {
            apiVersion = "networking.k8s.io/v1",
            kind = "Ingress",
            metadata = new { name, @namespace = ns, annotations },
            spec = new
            {
                ingressClassName = className,
                tls = secret is null ? null : new[] { new { hosts, secretName = secret } },
                rules = hosts.Select(host => new { host, http = new { paths } }),
            },
        });
    }

    /// <summary>Returns a TLS Secret whose certificate has a lifetime of 90 days.</summary>
    /// <param name="issuer">The name of a CA whose certificate the Secret lacks, or null to self-sign.</param>
    public static string Secret(string ns, string name, string host, int daysLeft, string? issuer = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        request.CertificateExtensions.Add(names.Build());
        var expiry = TimeProvider.System.GetUtcNow().AddDays(daysLeft).AddMinutes(50);
        using var issuerKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = request.Create(
            new X500DistinguishedName($"CN={issuer ?? name}"),
            X509SignatureGenerator.CreateForECDsa(issuer is null ? key : issuerKey), expiry.AddDays(-90), expiry, [1]);
        return ToDocument(new
        {
            apiVersion = "v1",
            kind = "Secret",
            type = "kubernetes.io/tls",
            metadata = new { name, @namespace = ns },
            stringData = new Dictionary<string, string>
            {
                ["tls.crt"] = certificate.ExportCertificatePem(),
                ["tls.key"] = key.ExportPkcs8PrivateKeyPem(),
            },
        });
    }

    private static string ToDocument(object manifest) => $"---\n{JsonSerializer.Serialize(manifest)}\n";
}
