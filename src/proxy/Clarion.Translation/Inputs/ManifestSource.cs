using System.Text;
using Clarion.Api;
using Clarion.Api.Certificates;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Inputs;

/// <summary>
/// Provides a fixed set of objects to the translation of an offline tool. This class has all assumptions of such a
/// tool: a referenced object that was not added is valid unless it is known to be absent, and no certificate expires.
/// </summary>
/// <param name="isAbsent">Returns whether an object that was not added is known not to exist, by kind and name.</param>
public sealed class ManifestSource(Func<string, ObjectKey, bool> isAbsent) : IObjectSource
{
    /// <summary>The text of an assumed certificate, which no parser receives.</summary>
    private const string AssumedPem = "(assumed)";

    private readonly Dictionary<(string Group, string Kind), Dictionary<ObjectKey, IObject>> objectsByKind = [];
    private Service? assumedService;

    /// <summary>The objects that translations have looked up and that were assumed to be valid.</summary>
    public HashSet<(string Kind, ObjectKey Key)> Assumed { get; } = [];

    /// <summary>Adds objects. The first object with a name takes precedence.</summary>
    public void Add<T>(ObjectKind<T> kind, params IEnumerable<T> items)
        where T : class, IObject
    {
        var objects = GetObjects(kind);
        foreach (var item in items)
            objects.TryAdd(item.Metadata.Key, item);
    }

    /// <summary>Returns the input of a translation, in which every listener has a proxy port.</summary>
    public GatewayObjects Load(CertificateParser parser, string componentNamespace)
    {
        TlsSecret ParseKeyPair(string chain, string key)
        {
            var secret = chain == AssumedPem
                ? new TlsSecret(new TlsCertificate("", ""))
                : parser.ParseKeyPair(chain, key);
            return secret.Certificate is { } certificate ? new TlsSecret(certificate with { Validity = null }) : secret;
        }

        CaBundle ParseCaBundle(string name, string text) =>
            text == AssumedPem ? new CaBundle("") : parser.ParseCaBundle(name, text);

        var loader = new InputLoader(this, new CertificateParser(ParseKeyPair, ParseCaBundle), componentNamespace);
        return loader.Load() with { FindProxyPort = (_, port) => port };
    }

    public IEnumerable<T> List<T>(ObjectKind<T> kind)
        where T : class, IObject => [.. GetObjects(kind).Values.Cast<T>()];

    public T? Find<T>(ObjectKind<T> kind, ObjectKey key)
        where T : class, IObject
    {
        var found = GetObjects(kind).GetValueOrDefault(key);
        var isGenerated = kind.Kind == Kinds.Secret.Kind && key.Name == IngressNames.AuthoritySecret;
        if (found is null && (isGenerated || Assume(kind.Kind, key)))
            found = CreateAssumed(kind.Kind);
        if (found is not Namespace ns)
            return (T?)found;

        // The API server adds this label to every namespace.
        var labels = ns.Metadata.Labels?.ToDictionary() ?? [];
        labels["kubernetes.io/metadata.name"] = key.Name;
        return ns with { Metadata = ns.Metadata with { Labels = labels } } as T;
    }

    public ObjectContent FindSecretContent(ObjectKey key) =>
        GetObjects(Kinds.Secret).GetValueOrDefault(key) is Secret secret
            ? ObjectContent.FromSecret(secret)
            : AssumeContent(Kinds.Secret.Kind, key);

    public ObjectContent FindConfigMapContent(ObjectKey key) => AssumeContent(Kinds.ConfigMap.Kind, key);

    public ObjectContent FindOpaqueTlsSecret(ObjectKey key) => ObjectContent.NotFound;

    public IEnumerable<EndpointSlice> GetEndpointSlices(ObjectKey service) => [];

    private Dictionary<ObjectKey, IObject> GetObjects<T>(ObjectKind<T> kind)
        where T : class, IObject
    {
        objectsByKind.TryAdd((kind.Group, kind.Kind), []);
        return objectsByKind[(kind.Group, kind.Kind)];
    }

    private bool Assume(string kind, ObjectKey key)
    {
        if (isAbsent(kind, key))
            return false;
        Assumed.Add((kind, key));
        return true;
    }

    private ObjectContent AssumeContent(string kind, ObjectKey key) =>
        Assume(kind, key) ? ObjectContent.Unknown : ObjectContent.NotFound;

    private IObject CreateAssumed(string kind) => kind switch
    {
        "Namespace" => new Namespace(),
        // The list of ports is large, so all names share one instance.
        "Service" => assumedService ??= CreateServiceWithAllPorts(),
        "ConfigMap" => new CaConfigMap { Data = new CaConfigMapData(AssumedPem) },
        "ClusterTrustBundle" => new ClusterTrustBundle { Spec = new ClusterTrustBundleSpec(TrustBundle: AssumedPem) },
        "Secret" => new Secret
        {
            Type = Secret.Tls,
            Data = new Dictionary<string, string>
            {
                ["tls.crt"] = Convert.ToBase64String(Encoding.ASCII.GetBytes(AssumedPem)),
            },
        },
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "The translation does not look up this kind."),
    };

    /// <summary>Creates a Service with every port number, and with the port names that the Ingresses use.</summary>
    private Service CreateServiceWithAllPorts()
    {
        var names = List(Kinds.Ingress)
            .SelectMany(ingress => ingress.Spec.Rules.SelectMany(rule => rule.Http?.Paths ?? [])
                .Select(path => path.Backend).Append(ingress.Spec.DefaultBackend))
            .Select(backend => backend?.Service?.Port?.Name).OfType<string>().Distinct();
        var named = names.Select((name, index) => new ServicePort(name, "TCP", ushort.MaxValue - index));
        var numbered = from port in Enumerable.Range(1, ushort.MaxValue)
                       from protocol in (string[])["TCP", "UDP"]
                       select new ServicePort(Protocol: protocol, Port: port);
        return new Service { Spec = new ServiceSpec { Ports = [.. named, .. numbered] } };
    }
}
