using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.GatewayController;
using Clarion.GatewayController.Certificates;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Kubernetes.Informers;
using Clarion.Primitives;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;
using Clarion.Translation.Views;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>
/// Runs the gateway controller's change tracking and translation on objects in memory. The cluster starts with the
/// default IngressClass <c>clarion</c>. An object is older than all objects that are created after it.
/// </summary>
internal sealed class IngressCluster : IAsyncDisposable
{
    private readonly KubernetesClient client = KubernetesClient.Connect(
        new ClientConfiguration { Server = new Uri("https://127.0.0.1:1") }, TimeProvider.System,
        NullLoggerFactory.Instance);

    private readonly Translator translator = new();
    private readonly InformerSource source;
    private readonly InputLoader loader;
    private readonly Dictionary<ObjectKey, ObjectContent> namedSecrets = [];
    private readonly Dictionary<ObjectKey, ObjectContent> namedConfigMaps = [];
    private int lastVersion;
    private (NamespaceLimits, Tenancy, bool, Delegate)? lastOptions;

    public IngressCluster()
    {
        Informers = new GatewayInformers(client, "edge", TimeProvider.System, NullLogger.Instance, servesIngress: true);
        source = new InformerSource(Informers, () => { });
        loader = new InputLoader(source, OpenSslCertificateReader.Parser, "edge");
        PutClass("clarion", "ingressclass.kubernetes.io/is-default-class: 'true'");
        Put(Informers.Nodes, "{metadata: {name: node-0}, status: {addresses: [{address: 198.51.100.250}]}}");
    }

    public GatewayInformers Informers { get; }

    /// <summary>Gets a limit that admits one Ingress with one path, but not two.</summary>
    public static NamespaceLimits RoomForOneIngress { get; } = new(3_000);

    public NamespaceLimits Limits { get; set; } = NamespaceLimits.None;

    /// <summary>Returns the proxy port for port 80 or 443 of a class.</summary>
    public Func<ObjectKey, int, int?> FindProxyPort { get; set; } = (_, port) => port;

    public bool AllowsExternalNames { get; set; }

    public DateTimeOffset Now { get; set; } = DateTimeOffset.UnixEpoch.AddYears(50);

    public Tenancy Tenancy { get; private set; } = Tenancy.Off;

    /// <summary>The changed parts of the last <see cref="Translate"/>, including its repetitions.</summary>
    public HashSet<PartKey> SentParts { get; } = [];

    /// <summary>The Secrets that the controller reads for annotations and policies.</summary>
    public IReadOnlyList<ObjectKey> TrackedSecrets => Informers.NamedSecrets.Keys;

    /// <summary>Creates annotations of ingress-nginx in YAML flow style.</summary>
    /// <param name="annotations">Each annotation as NAME=VALUE, without the prefix.</param>
    public static string Nginx(params IEnumerable<string> annotations) => string.Join(", ", annotations
        .Select(entry => entry.Split('=', 2)).Select(entry => $"{NginxAnnotations.Prefix}{entry[0]}: '{entry[1]}'"));

    /// <summary>Creates an entry of <c>spec.rules</c> in YAML flow style.</summary>
    /// <param name="paths">Each path as "TYPE PATH SERVICE". The Service port is 80.</param>
    public static string Rule(string host, params string[] paths)
    {
        var entries = paths.Select(path => path.Split(' '))
            .Select(path => $"{{pathType: {path[0]}, path: '{path[1]}', backend: {Backend(path[2])}}}");
        return $"{{host: '{host}', http: {{paths: [{string.Join(", ", entries)}]}}}}";
    }

    public static string Backend(string service) => $"{{service: {{name: {service}, port: {{number: 80}}}}}}";

    public ValueTask DisposeAsync()
    {
        source.Dispose();
        return client.DisposeAsync();
    }

    /// <summary>Creates or replaces an object from its YAML, which is deserialized as the controller would.</summary>
    public void Put<T>(Informer<T> informer, string yaml)
        where T : class, IObject => Put(informer, ExampleCluster.Parse(yaml));

    /// <summary>Creates or replaces an object.</summary>
    public void Put<T>(Informer<T> informer, T target)
        where T : class, IObject => Put(informer, JsonSerializer.SerializeToNode(target, informer.Kind.Json)!);

    /// <param name="name">The NAMESPACE/NAME.</param>
    /// <param name="spec">The fields of the spec, in YAML flow style. The annotations have the same format.</param>
    public void PutIngress(string name, string spec, string annotations = "") => Put(
        Informers.Ingress.Ingresses,
        $"metadata: {{namespace: {name.Replace("/", ", name: ", StringComparison.Ordinal)}, "
            + $"annotations: {{{annotations}}}}}\nspec: {{{spec}}}");

    public void PutClass(string name, string annotations = "", string spec = "controller: clarion-lb.dev/ingress") =>
        Put(Informers.Ingress.Classes, $"metadata: {{name: {name}, annotations: {{{annotations}}}}}\nspec: {{{spec}}}");

    /// <summary>Gives the default class the default policy edge/defaults, which need not exist.</summary>
    /// <param name="annotations">Further annotations in YAML flow style.</param>
    public void PutClassWithPolicy(string annotations = "") => PutClass(
        "clarion", $"ingressclass.kubernetes.io/is-default-class: 'true', {annotations}",
        "controller: clarion-lb.dev/ingress, parameters: "
            + "{apiGroup: clarion-lb.dev, kind: TrafficPolicy, scope: Namespace, namespace: edge, name: defaults}");

    /// <summary>Replaces the settings of the default class.</summary>
    /// <param name="settings">Each annotation as NAME=VALUE, without the prefix.</param>
    public void ConfigureClass(params string[] settings) => PutClass("clarion", string.Join(", ", settings
        .Select(entry => entry.Split('=', 2)).Select(entry => $"ingress.clarion-lb.dev/{entry[0]}: '{entry[1]}'")
        .Append("ingressclass.kubernetes.io/is-default-class: 'true'")));

    /// <summary>Turns on multi-tenancy.</summary>
    /// <param name="assignments">Each assignment as DOMAIN=NAMESPACE or DOMAIN=NAMESPACE+NAMESPACE.</param>
    public void AssignDomains(params string[] assignments)
    {
        Tenancy = new Tenancy(assignments.Select(entry => entry.Split('='))
            .ToDictionary(entry => entry[0], IReadOnlyList<string> (entry) => entry[1].Split('+')));
    }

    /// <summary>Creates a Service with port 80, which is named <c>http</c>.</summary>
    /// <param name="targetPorts">The loopback port of each endpoint.</param>
    public void PutService(string name, params int[] targetPorts) =>
        PutService(name, new ServicePort("http", "TCP", 80), targetPorts);

    /// <summary>Creates a Service with one port.</summary>
    /// <param name="targetPorts">The loopback port of each endpoint.</param>
    public void PutService(string name, ServicePort servicePort, IEnumerable<int> targetPorts)
    {
        var metadata = CreateMetadata(name);
        var spec = new ServiceSpec { Ports = [servicePort] };
        Put(Informers.Services, new Service { Metadata = metadata, Spec = spec });
        foreach (var (index, port) in targetPorts.Index())
        {
            Put(Informers.EndpointSlices, new EndpointSlice
            {
                Metadata = metadata with
                {
                    Name = $"{metadata.Name}-{index}",
                    Labels = new Dictionary<string, string> { [EndpointSlice.ServiceNameLabel] = metadata.Name },
                },
                AddressType = "IPv4",
                Ports = [new EndpointPort(servicePort.Name, servicePort.Protocol, port)],
                Endpoints = [new Endpoint(Addresses: ["127.0.0.1"])],
            });
        }
    }

    public void PutSecret(string name, TlsCertificate certificate) => Put(Informers.TlsSecrets, new Secret
    {
        Metadata = CreateMetadata(name),
        Type = Secret.Tls,
        Data = new Dictionary<string, string>
        {
            ["tls.crt"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(certificate.Chain)),
            ["tls.key"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(certificate.Key)),
        },
    });

    /// <summary>Creates or replaces a Secret of any type that annotations and policies can name.</summary>
    public void PutNamedSecret(string name, params (string Key, string Value)[] entries) =>
        PutNamedSecret(name, Encoding.UTF8, uid: null, entries);

    /// <summary>Creates or replaces such a Secret with a given encoding and identity.</summary>
    public void PutNamedSecret(string name, Encoding encoding, string? uid, params (string Key, string Value)[] entries)
    {
        var data = entries.ToDictionary(
            entry => entry.Key, entry => Convert.ToBase64String(encoding.GetBytes(entry.Value)));
        var metadata = CreateMetadata(name) with { Uid = uid };
        namedSecrets[metadata.Key] = ObjectContent.FromSecret(new Secret { Metadata = metadata, Data = data });
    }

    /// <summary>Creates or replaces a ConfigMap that policies can name.</summary>
    public void PutNamedConfigMap(string name, string key, string value)
    {
        var metadata = CreateMetadata(name);
        namedConfigMaps[metadata.Key] = ObjectContent.FromConfigMap(
            new ConfigMap { Metadata = metadata, Data = new Dictionary<string, string> { [key] = value } });
    }

    /// <summary>Keeps a Secret in the state that it has until the controller has loaded it.</summary>
    public void PutPendingSecret(string name) => namedSecrets[CreateMetadata(name).Key] = ObjectContent.Pending;

    /// <param name="ingress">The name of the target, or null for a policy without targets.</param>
    /// <param name="spec">The other fields of the spec, in YAML flow style.</param>
    public void PutPolicy(string name, string? ingress, string spec)
    {
        var target = ingress is null ? "" : $"{{group: networking.k8s.io, kind: Ingress, name: {ingress}}}";
        Put(
            Informers.TrafficPolicies,
            $"metadata: {{namespace: {name.Replace("/", ", name: ", StringComparison.Ordinal)}}}\n"
                + $"spec: {{targetRefs: [{target}], {spec}}}");
    }

    public static void Delete<T>(Informer<T> informer, string name)
        where T : class, IObject => informer.Cache.Remove(CreateMetadata(name).Key);

    /// <summary>Translates the changes as the controller does, until it has received all Secrets by name.</summary>
    public TranslationResult Translate()
    {
        var options = (Limits, Tenancy, AllowsExternalNames, (Delegate)FindProxyPort);
        var startsOver = lastOptions != options;
        lastOptions = options;
        var changes = source.TakeChanges();
        SentParts.Clear();
        while (true)
        {
            var result = translator.Update(Load(loader), startsOver ? null : changes);
            SentParts.UnionWith(result.Parts.Delta.Parts.Select(part => part.Key));
            source.RemoveUnused(translator);
            loader.RemoveUnused(translator.UsesIngressCertificate);
            SupplyNamedObjects();
            changes = source.TakeChanges();
            if (changes.Objects.Count == 0)
                return result;
            startsOver = false;
        }
    }

    /// <summary>Translates all objects without a cache. The last valid certificates count as input.</summary>
    public TranslationResult TranslateFromScratch(string? defaultLoadBalancerClass = null)
    {
        using var current = new InformerSource(Informers, () => { });
        current.TakeChanges();
        var input = Load(
            new InputLoader(current, OpenSslCertificateReader.Parser, "edge") { LastValid = loader.LastValid });
        return Translator.Translate(input with { DefaultLoadBalancerClass = defaultLoadBalancerClass });
    }

    /// <summary>Translates the changes, and returns the description that the CLI would receive.</summary>
    public ServedView Describe(ServedQuery query)
    {
        var result = Translate();
        return ServedViewBuilder.Build(Load(loader), result, query);
    }

    /// <summary>Translates the changes, and returns each problem of an Ingress as "REASON: MESSAGE".</summary>
    public List<string> GetProblems(string name) =>
    [
        .. Translate().Ingresses.Served[CreateMetadata(name).Key].Problems
            .Select(problem => $"{problem.Code}: {DiagnosticText.Format(problem)}"),
    ];

    private static ObjectMeta CreateMetadata(string name) =>
        new() { Namespace = name.Split('/')[0], Name = name.Split('/')[1] };

    private void SupplyNamedObjects()
    {
        foreach (var cache in new[] { Informers.NamedSecrets, Informers.OpaqueTlsSecrets })
        {
            foreach (var key in cache.Keys)
                cache.SetContent(key, namedSecrets.GetValueOrDefault(key, ObjectContent.NotFound));
        }

        foreach (var key in Informers.NamedConfigMaps.Keys)
            Informers.NamedConfigMaps.SetContent(key, namedConfigMaps.GetValueOrDefault(key, ObjectContent.NotFound));
    }

    private GatewayObjects Load(InputLoader input) => input.Load() with
    {
        Limits = Limits,
        Tenancy = Tenancy,
        FindProxyPort = FindProxyPort,
        Now = Now,
        SessionSecret = [.. "The secret of the controllers"u8],
        AllowsExternalNames = AllowsExternalNames,
    };

    private void Put<T>(Informer<T> informer, JsonNode content)
        where T : class, IObject
    {
        var metadata = content["metadata"]!;
        var key = new ObjectKey((string?)metadata["namespace"] ?? "", (string)metadata["name"]!);
        var createdAt = informer.Store.TryGet(key, out var existing) ? existing.Metadata.CreationTimestamp : null;
        lastVersion++;
        metadata["creationTimestamp"] ??= $"{(createdAt ?? DateTimeOffset.UnixEpoch.AddSeconds(lastVersion)):s}Z";
        metadata["uid"] = existing?.Metadata.Uid ?? $"{key}/{lastVersion}";
        metadata["generation"] = lastVersion;
        metadata["resourceVersion"] = $"{lastVersion}";
        informer.Cache.Put(ObjectReader.Read(content, informer.Kind)!);
    }
}
