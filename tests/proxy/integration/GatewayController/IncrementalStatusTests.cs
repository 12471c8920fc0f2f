using System.Runtime.InteropServices;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.GatewayController;

/// <summary>Tests that the gateway controller visits only the routes that have changed.</summary>
public sealed class IncrementalStatusTests : IAsyncDisposable
{
    // The informers are filled directly, so the client never connects.
    private readonly KubernetesClient client = KubernetesClient.Connect(
        new ClientConfiguration { Server = new Uri("https://127.0.0.1:1") }, TimeProvider.System,
        NullLoggerFactory.Instance);

    private readonly GatewayInformers informers;
    private int lastVersion;

    public IncrementalStatusTests()
    {
        informers = new GatewayInformers(client, "gateway", TimeProvider.System, NullLogger.Instance);
        informers.Classes.Cache.Put(new GatewayClass
        {
            Metadata = CreateMetadata("clarion") with { Namespace = null },
            Spec = new GatewayClassSpec(ControllerNames.Gateway),
        });
        informers.Gateways.Cache.Put(new Api.Gateways.Gateway
        {
            Metadata = CreateMetadata("front"),
            Spec = new GatewaySpec
            {
                GatewayClassName = "clarion",
                Listeners = [new Listener { Name = "http", Port = 80, Protocol = "HTTP" }],
            },
        });
    }

    public ValueTask DisposeAsync() => client.DisposeAsync();

    [Fact]
    public void Status_is_checked_only_for_changed_routes_and_unfinished_writes()
    {
        using var inputs = new InformerSource(informers, () => { });
        using var reconciler = new StatusReconciler(client, informers);
        var translator = new Translator();
        for (var i = 0; i < 20; i++)
            informers.HttpRoutes.Cache.Put(CreateRoute($"r{i}"));
        var result = translator.Update(ReadObjects(), inputs.TakeChanges());
        Assert.Equal(20, GetRouteWrites(result).Count);
        foreach (var (id, parents) in result.Routes)
        {
            var status = StatusMerger.Merge(new RouteStatus(null), parents, DateTimeOffset.UnixEpoch);
            informers.HttpRoutes.Cache.Put(CreateRoute(id.Key.Name) with { Status = status });
        }

        result = translator.Update(ReadObjects(), inputs.TakeChanges());
        Assert.Empty(GetRouteWrites(result));

        // Only a visit could notice a status that is changed in place.
        informers.HttpRoutes.Cache.Put(CreateRoute("new"));
        result = translator.Update(ReadObjects(), inputs.TakeChanges());
        ImmutableCollectionsMarshal.AsArray(result.Routes[new("HTTPRoute", new("a", "r1"))])![0] =
            new RouteParentStatus(new ParentReference("other"), ControllerNames.Gateway, []);
        Assert.Equal(["a/new"], GetRouteWrites(result));
        Assert.Equal(["a/new"], GetRouteWrites(result));

        // Another writer removes a status.
        informers.HttpRoutes.Cache.Put(CreateRoute("r3"));
        Assert.Equal(["a/new", "a/r3"], GetRouteWrites(result));

        List<string> GetRouteWrites(TranslationResult desired) =>
        [
            .. reconciler.GetWrites(desired, ProxyHealth.Unknown, DateTimeOffset.UnixEpoch)
                .Where(write => write.Kind == "HTTPRoute").Select(write => write.Key.ToString()).Order(),
        ];
    }

    /// <summary>Creates metadata with a new resource version, so that the informer accepts it as a change.</summary>
    private ObjectMeta CreateMetadata(string name) =>
        new() { Namespace = "a", Name = name, Uid = name, Generation = 1, ResourceVersion = $"{++lastVersion}" };

    private HttpRoute CreateRoute(string name) => new()
    {
        Metadata = CreateMetadata(name),
        Spec = new HttpRouteSpec { ParentRefs = [new ParentReference("front")], Rules = [new HttpRouteRule()] },
    };

    private GatewayObjects ReadObjects() => GatewayObjects.Empty with
    {
        Classes = informers.Classes.Store.Objects,
        Gateways = informers.Gateways.Store.Objects,
        HttpRoutes = informers.HttpRoutes.Store.Objects,
    };
}
