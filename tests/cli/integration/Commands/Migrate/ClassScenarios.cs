using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Creates ingress controllers for <c>clarion migrate</c>, and reads its JSON report.</summary>
internal static class ClassScenarios
{
    /// <summary>Requests an IP of <see cref="Pool"/>. Without both, the IP of a controller is not checked.</summary>
    public const string FixedIP = "loadBalancerIP: 203.0.113.5";

    public const string Pool = "{apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: sites}, "
        + "spec: {addresses: [203.0.113.0/24]}}";

    public const string Values = $"controller: {{config: {{}}, service: {{{FixedIP}}}}}\n---\n{Pool}";
    public const string Nginx = IngressAnnotationPrefixes.Nginx;

    public static async Task<RecordedApiServer> StartClusterAsync()
    {
        var api = await RecordedApiServer.StartAsync("healthy");
        AddController(api, "edge", "ingresses/status");
        Add("ConfigMap", "settings",
            "data: {whitelist-source-range: 10.0.0.0/8, add-headers: edge/headers, custom-http-errors: '404'}");
        Add("ConfigMap", "headers", "data: {X-Frame-Options: DENY}");
        Add("Secret", "wildcard", CreateKeyPair("*.example"));
        Add("Service", "web", "spec: {ports: [{port: 80}]}");
        Add("Service", "front", "spec: {type: LoadBalancer, loadBalancerIP: 192.0.2.7, clusterIPs: [10.96.0.9], "
            + "selector: {app: front}, ports: [{port: 80}, {port: 443}]}");
        return api.Add("{kind: IngressClass, metadata: {name: nginx}, spec: {controller: k8s.io/ingress-nginx}}");

        void Add(string kind, string name, string fields) =>
            api.Add($"{{kind: {kind}, metadata: {{name: {name}, namespace: edge}}, {fields}}}");
    }

    public static void AddController(RecordedApiServer api, string ns, string allowedResource) => api.Add($$"""
        kind: Deployment
        metadata: {name: front, namespace: {{ns}} }
        spec:
          template:
            metadata: {labels: {app: front} }
            spec:
              containers:
                - args: [/nginx-ingress-controller, --configmap=$(NS)/settings, --tcp-services-configmap, edge/ports,
                    --default-ssl-certificate=$(NS)/wildcard, --default-backend-service=$(NS)/web]
                  env: [{name: NS, valueFrom: {fieldRef: {fieldPath: metadata.namespace} } }]
        """).Add($$"""
        {kind: ClusterRoleBinding, metadata: {name: {{ns}} }, roleRef: {name: {{ns}} },
         subjects: [{kind: ServiceAccount, name: default, namespace: {{ns}} }]}
        """).Add($$"""
        {kind: ClusterRole, metadata: {name: {{ns}} },
         rules: [{apiGroups: ['*'], resources: [{{allowedResource}}], verbs: [update]}]}
        """);

    /// <summary>Adds a workload that may list and update resources, through a Role or a ClusterRole.</summary>
    public static void AddReader(RecordedApiServer api, string image, string resources, string role = "ClusterRole")
    {
        var metadata = role == "Role" ? "{name: reader, namespace: tools}" : "{name: reader}";
        api.Add($$"""
            {kind: Deployment, metadata: {name: reader, namespace: tools},
             spec: {template: {spec: {serviceAccountName: reader, containers: [{image: {{image}} }]} } } }
            """).Add($$"""
            {kind: {{role}}Binding, metadata: {{metadata}}, roleRef: {kind: {{role}}, name: reader},
             subjects: [{kind: ServiceAccount, name: reader, namespace: tools}]}
            """).Add($$"""
            {kind: {{role}}, metadata: {{metadata}},
             rules: [{apiGroups: ['*'], resources: [{{resources}}], verbs: [list, update]}]}
            """);
    }

    public static string CreateIngress(string className, string annotations = "") => $$"""
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata: {name: shop, namespace: edge, annotations: { {{annotations}} } }
        spec:
          ingressClassName: {{className}}
          rules:
            - host: shop.example
              http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80} } } }]}
        """;

    public static Task<CliRun> MigrateAsync(params string[] documents) =>
        CliRun.RunAsync(["migrate", "-", "-o", "json"], string.Join("\n---\n", documents));

    /// <summary>Returns the reports on all objects except <see cref="Pool"/>.</summary>
    public static JsonArray GetReports(string report)
    {
        var reports = JsonNode.Parse(report)!["objects"]!.AsArray();
        reports.RemoveAll(item => (string?)item!["object"] == "IPAddressPool/sites");
        return reports;
    }

    public static IEnumerable<JsonNode> GetOutput(string report, string kind) =>
        JsonNode.Parse(report)!["objects"]!.AsArray().SelectMany(item => item!["output"]!.AsArray())
            .OfType<JsonNode>().Where(item => (string?)item["kind"] == kind);

    public static List<IngressClass> GetClasses(string report) =>
        [.. GetOutput(report, "IngressClass").Select(item => item.Deserialize(Kinds.IngressClass.Json)!)];

    public static string? FindAnnotation(IngressClass ingressClass, string name) =>
        ingressClass.Metadata.Annotations!.GetValueOrDefault(IngressClassAnnotations.Prefix + name);

    public static string GetLosses(string report, string impact) => string.Join('\n',
        from item in JsonNode.Parse(report)!["objects"]!.AsArray()
        from loss in item["lost"]!.AsArray()
        where $"{loss["impact"]}" == impact
        select $"{loss["detail"]} {loss["fix"]}");

    public static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    /// <summary>Creates the field <c>data</c> of a TLS Secret.</summary>
    public static string CreateKeyPair(string host)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest($"CN={host}", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        return $"data: {{tls.crt: {Encode(certificate.ExportCertificatePem())}, "
            + $"tls.key: {Encode(key.ExportPkcs8PrivateKeyPem())}}}";
    }
}
