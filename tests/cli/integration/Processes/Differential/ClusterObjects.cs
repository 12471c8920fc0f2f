using System.Text.Json;
using Clarion.Testing.Kubernetes;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Tests.Integration.Processes.Differential;

/// <summary>Creates the Kubernetes objects of the differential test.</summary>
internal sealed class ClusterObjects(TestServer server)
{
    public const string Namespace = "site";

    /// <summary>Lets Traefik resolve <c>auth-url</c>. Clarion reads the Service's endpoints instead.</summary>
    public const string HostsFile = "127.0.0.1 localhost\n192.0.2.20 auth.site.svc.cluster.local\n";

    private const string OtherNamespace = "other";

    private const int CanaryCount = 6;

    /// <summary>The htpasswd hash of the password <c>secret</c>.</summary>
    private const string PasswordHash = "{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=";

    /// <summary>The port and the endpoints of each Service. <see cref="EchoBackends"/> serves all of them.</summary>
    public static IReadOnlyList<(string Name, int Port, string[] Addresses)> Services { get; } =
    [
        ("web", EchoBackends.HttpPort, ["192.0.2.10"]),
        ("second", EchoBackends.HttpPort, ["192.0.2.11"]),
        ("third", EchoBackends.HttpPort, ["192.0.2.12"]),
        ("auth", EchoBackends.HttpPort, ["192.0.2.20"]),
        ("errors", EchoBackends.HttpPort, ["192.0.2.21"]),
        ("grpc", EchoBackends.Http2Port, ["192.0.2.22"]),
        ("secure", EchoBackends.TlsPort, ["192.0.2.23"]),
        ("deep", EchoBackends.TlsPort, ["192.0.2.24"]),
        ("tls12", EchoBackends.TlsPort, ["192.0.2.25"]),
        ("silent", EchoBackends.SilentPort, ["192.0.2.26"]),
        ("empty", EchoBackends.HttpPort, []),
        ("pool", EchoBackends.HttpPort, ["192.0.2.30", "192.0.2.31", "192.0.2.32"]),
        // ingress-nginx and Traefik attach a canary to a Service, so each canary needs a dedicated pair of Services.
        .. Enumerable.Range(1, CanaryCount).SelectMany(number => new (string, int, string[])[]
        {
            ($"main{number}", EchoBackends.HttpPort, [$"192.0.2.4{number}"]),
            ($"canary{number}", EchoBackends.HttpPort, [$"192.0.2.5{number}"]),
        }),
    ];

    public async Task CreateAsync(IReadOnlyList<CaseIngress> ingresses, CertificateChains certificates)
    {
        await CreateNodeAsync();
        await CreateClassAsync("nginx", "k8s.io/ingress-nginx", []);
        await CreateClassAsync(
            "clarion", "clarion-lb.dev/ingress", new() { ["ingress.clarion-lb.dev/serve-nginx-class"] = "true" });
        foreach (var ns in new[] { Namespace, OtherNamespace })
        {
            await PostAsync("/api/v1/namespaces", new { metadata = new { name = ns } });
            foreach (var (name, port, addresses) in Services)
                await CreateServiceAsync(ns, name, port, addresses);
        }

        await CreateSecretsAsync(certificates);
        // Several Ingresses are created within a second, so their names must have the order of their ages.
        foreach (var (index, ingress) in ingresses.Index())
            await CreateIngressAsync($"ingress-{index:000}", ingress);
    }

    /// <summary>No client skips a login with <c>satisfy: any</c> until the address of a node is known.</summary>
    private Task CreateNodeAsync() => PostAsync("/api/v1/nodes", new
    {
        metadata = new { name = "n1" },
        status = new { addresses = new[] { new { type = "InternalIP", address = "198.51.100.1" } } },
    });

    private Task CreateClassAsync(string name, string controller, Dictionary<string, string> annotations) => PostAsync(
        "/apis/networking.k8s.io/v1/ingressclasses",
        new { metadata = new { name, annotations }, spec = new { controller } });

    private async Task CreateServiceAsync(string ns, string name, int port, string[] addresses)
    {
        await PostAsync($"/api/v1/namespaces/{ns}/services", new
        {
            metadata = new { name },
            spec = new { ports = new[] { new { name = "main", port = EchoBackends.HttpPort, targetPort = port } } },
        });
        await PostAsync($"/apis/discovery.k8s.io/v1/namespaces/{ns}/endpointslices", new
        {
            metadata = new { name, labels = new Dictionary<string, string> { ["kubernetes.io/service-name"] = name } },
            addressType = "IPv4",
            ports = new[] { new { name = "main", port } },
            endpoints = addresses.Select(address =>
                new { addresses = new[] { address }, conditions = new { ready = true, serving = true } }),
        });
    }

    private async Task CreateSecretsAsync(CertificateChains certificates)
    {
        Dictionary<string, string> GetKeyPair(string name) =>
            new() { ["tls.crt"] = certificates.GetPem(name), ["tls.key"] = certificates.GetKeyPem(name) };
        Task CreateAsync(string name, Dictionary<string, string> stringData, string type = "Opaque") => PostAsync(
            $"/api/v1/namespaces/{Namespace}/secrets", new { metadata = new { name }, type, stringData });

        await CreateAsync("site", GetKeyPair("site"), "kubernetes.io/tls");
        await CreateAsync("ca", new() { ["ca.crt"] = certificates.GetPem("root") });
        await CreateAsync("proxy", new(GetKeyPair("proxy")) { ["ca.crt"] = certificates.GetPem("root") });
        await CreateAsync("unknown-ca", new(GetKeyPair("proxy")) { ["ca.crt"] = certificates.GetPem("unknown") });
        await CreateAsync("users", new() { ["auth"] = $"ann:{PasswordHash}\n" });
        await CreateAsync("user-map", new() { ["ann"] = PasswordHash });
    }

    private Task CreateIngressAsync(string name, CaseIngress ingress)
    {
        var annotations = ingress.Annotations.ToDictionary(
            entry => NginxAnnotations.Prefix + entry.Key, entry => entry.Value.ToString());
        var paths = ingress.Paths.Select(path => path.Split(' ')).Select(words => new
        {
            pathType = words[0],
            path = words[1],
            backend = new { service = new { name = words[2], port = new { number = EchoBackends.HttpPort } } },
        });
        return PostAsync($"/apis/networking.k8s.io/v1/namespaces/{ingress.Namespace}/ingresses", new
        {
            metadata = new { name, annotations },
            spec = new
            {
                ingressClassName = "nginx",
                tls = ingress.Tls ? new[] { new { hosts = new[] { ingress.Host }, secretName = "site" } } : null,
                rules = new[] { new { host = ingress.Host, http = new { paths } } },
            },
        });
    }

    private async Task PostAsync(string path, object body) => await server.SendAsync(
        HttpMethod.Post, path, JsonSerializer.Serialize(body, CaseTable.JsonOptions),
        TestContext.Current.CancellationToken);
}
