using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Kubernetes.Informers;
using Clarion.Translation;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;

namespace Clarion.GatewayController;

/// <summary>
/// Provides the informers' objects to the translation, as they were at the last <see cref="TakeChanges"/>. An instance
/// is owned by one loop.
/// </summary>
internal sealed class InformerSource : IObjectSource, IDisposable
{
    private readonly GatewayInformers informers;
    private readonly Action notify;
    private readonly List<IDisposable> subscriptions = [];
    private readonly List<Action<TranslationChanges>> consumers = [];

    /// <summary>The <see cref="Store{T}"/> of each resource.</summary>
    private readonly Dictionary<(string Group, string Kind), object> stores = [];

    /// <param name="notify">Called when changes are pending. It must not block.</param>
    public InformerSource(GatewayInformers informers, Action notify)
    {
        this.informers = informers;
        this.notify = notify;
        informers.NamedSecrets.OnChange = notify;
        informers.OpaqueTlsSecrets.OnChange = notify;
        informers.NamedConfigMaps.OnChange = notify;

        // Much depends on each of these objects, so a change to its status must not count.
        Watch(informers.Classes, ignoresStatus: true);
        Watch(informers.Gateways, ignoresStatus: true);
        Watch(informers.ListenerSets, ignoresStatus: true);
        Watch(informers.BackendTlsPolicies, ignoresStatus: true);
        Watch(informers.TrafficPolicies, ignoresStatus: true);

        // A route or Ingress is translated again after a change to its status, which releases the previous version.
        Watch(informers.HttpRoutes);
        Watch(informers.GrpcRoutes);
        Watch(informers.TlsRoutes);
        Watch(informers.TcpRoutes);
        Watch(informers.UdpRoutes);
        Watch(informers.Ingress.Ingresses);
        Watch(informers.Ingress.Classes);
        Watch(informers.ReferenceGrants);
        Watch(informers.Namespaces);
        Watch(informers.Services);
        Watch(informers.TlsSecrets);
        Watch(informers.CaConfigMaps);
        Watch(informers.TrustBundles);
        Watch(informers.EndpointSlices, AddSliceChange);
        Watch(informers.Nodes, AddNodeChange);
        foreach (var informer in informers.ForeignPolicies.All)
            Watch(informer, AddForeignPolicyChange);
    }

    /// <summary>Moves on to the informers' current objects, and returns what has changed.</summary>
    public TranslationChanges TakeChanges()
    {
        var changes = new TranslationChanges();
        foreach (var consume in consumers)
            consume(changes);
        foreach (var key in informers.NamedSecrets.TakeChanges().Concat(informers.OpaqueTlsSecrets.TakeChanges()))
            changes.Add(Kinds.Secret.Kind, key);
        foreach (var key in informers.NamedConfigMaps.TakeChanges())
            changes.Add(Kinds.ConfigMap.Kind, key);
        return changes;
    }

    /// <summary>Stops reading the Secrets and ConfigMaps by name that a translator no longer uses.</summary>
    public void RemoveUnused(Translator translator)
    {
        informers.NamedSecrets.RemoveUnused(translator.UsesSecretContent);
        informers.NamedConfigMaps.RemoveUnused(translator.UsesConfigMapContent);
        informers.OpaqueTlsSecrets.RemoveUnused(
            key => translator.UsesIngressCertificate(key) && Find(Kinds.Secret, key) is null);
    }

    public IEnumerable<T> List<T>(ObjectKind<T> kind)
        where T : class, IObject => GetStore(kind).Objects;

    public T? Find<T>(ObjectKind<T> kind, ObjectKey key)
        where T : class, IObject => GetStore(kind).TryGet(key, out var found) ? found : null;

    public ObjectContent FindSecretContent(ObjectKey key) => informers.NamedSecrets.Find(key);

    public ObjectContent FindConfigMapContent(ObjectKey key) => informers.NamedConfigMaps.Find(key);

    /// <remarks>The name becomes a part of a URL, and not every API server validates <c>secretName</c>.</remarks>
    public ObjectContent FindOpaqueTlsSecret(ObjectKey key) =>
        DnsName.IsSubdomain(key.Name) && DnsName.IsSubdomain(key.Namespace)
            ? informers.OpaqueTlsSecrets.Find(key)
            : ObjectContent.NotFound;

    public IEnumerable<EndpointSlice> GetEndpointSlices(ObjectKey service) =>
        GetStore(Kinds.EndpointSlice).Find(GatewayInformers.ServiceIndex, service.ToString());

    public void Dispose() => subscriptions.ForEach(subscription => subscription.Dispose());

    private static void AddForeignPolicyChange(TranslationChanges changes, ObjectChange<ForeignPolicy> change)
    {
        if (!change.IsStatusOnly)
            changes.Add(TranslationChanges.ForeignPolicyKind, change.Key);
    }

    private static void AddNodeChange(TranslationChanges changes, ObjectChange<Node> change)
    {
        if (NodeAddresses.Find(change.Before) != NodeAddresses.Find(change.After))
            changes.Add(Kinds.Node.Kind, change.Key);
    }

    private static void AddSliceChange(TranslationChanges changes, ObjectChange<EndpointSlice> change)
    {
        foreach (var slice in new[] { change.Before, change.After }.OfType<EndpointSlice>())
        {
            if (slice.Metadata.Labels?.GetValueOrDefault(EndpointSlice.ServiceNameLabel) is { } name)
                changes.Add(Kinds.EndpointSlice.Kind, new ObjectKey(change.Key.Namespace, name));

            // The slices for the proxies record the leader's proxy ports.
            changes.AffectsProxyPorts |= ProxyEndpointSlices.IsProxySlice(slice);
        }
    }

    private Store<T> GetStore<T>(ObjectKind<T> kind)
        where T : class, IObject => (Store<T>)stores[(kind.Group, kind.Kind)];

    private void Watch<T>(Informer<T> informer, bool ignoresStatus = false)
        where T : class, IObject => Watch(informer, (changes, change) =>
        {
            if (!ignoresStatus || !change.IsStatusOnly)
                changes.Add(informer.Kind.Kind, change.Key, change.After);
        });

    private void Watch<T>(Informer<T> informer, Action<TranslationChanges, ObjectChange<T>> add)
        where T : class, IObject
    {
        var subscription = informer.Subscribe(notify);
        subscriptions.Add(subscription);
        consumers.Add(changes => stores[(informer.Kind.Group, informer.Kind.Kind)] =
            informer.TakeAll(subscription, change => add(changes, change)));
    }
}
