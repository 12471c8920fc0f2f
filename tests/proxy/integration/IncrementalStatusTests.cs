using Clarion.Api.Discovery;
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

namespace Clarion.Tests.Integration.Proxy;

/// <summary>Tests that the gateway controller visits only the routes that have changed.</summary>
public sealed class IncrementalStatusTests : IAsyncDisposable
{
    // The informers are filled directly, so the client never connects.
    private readonly KubernetesClient client = KubernetesClient.Connect(
        new ClientConfiguration { Server = new Uri("https://127.0.0.1:1") }, TimeProvider.System,
        NullLoggerFactory.Instance);

    private readonly GatewayInformers informers;
    private readonly InputReader reader;
    private int lastVersion;

    public IncrementalStatusTests()
    {
        informers = new GatewayInformers(client, "gateway", TimeProvider.System, NullLogger.Instance);
        reader = new InputReader(informers);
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
    public void Only_routes_and_backend_EndpointSlices_avoid_a_full_translation()
    {
        using var inputs = new InputWatcher(informers, reader, () => { });
        Assert.Null(TakeChanges(inputs));
        reader.Services.Find(new ObjectKey("a", "web"));

        informers.HttpRoutes.Cache.Put(CreateRoute("www"));
        informers.EndpointSlices.Cache.Put(CreateSlice("endpointslice-controller.k8s.io"));
        var changes = TakeChanges(inputs)!;
        Assert.Equal(new RouteId("HTTPRoute", new ObjectKey("a", "www")), Assert.Single(changes.Routes).Key);
        Assert.Equal([new ObjectKey("a", "web")], changes.EndpointServices);

        informers.EndpointSlices.Cache.Put(CreateSlice("gateway.clarion-lb.dev"));
        Assert.Null(TakeChanges(inputs));
        informers.Gateways.Cache.Remove(new ObjectKey("a", "front"));
        Assert.Null(TakeChanges(inputs));
    }

    [Fact]
    public void Status_is_checked_only_for_changed_routes_and_unfinished_writes()
    {
        using var inputs = new InputWatcher(informers, reader, () => { });
        using var reconciler = new StatusReconciler(client, informers);
        var translator = new Translator();
        for (var i = 0; i < 20; i++)
            informers.HttpRoutes.Cache.Put(CreateRoute($"r{i}"));
        var result = translator.Update(ReadObjects(), TakeChanges(inputs));
        Assert.Equal(20, GetRouteWrites(result).Count);
        foreach (var (id, parents) in result.Routes)
        {
            var status = StatusMerger.Merge(new RouteStatus(null), parents, DateTimeOffset.UnixEpoch);
            informers.HttpRoutes.Cache.Put(CreateRoute(id.Key.Name) with { Status = status });
        }

        Assert.Empty(GetRouteWrites(result));

        // With the other routes missing from the result, visiting one of them would remove its status.
        informers.HttpRoutes.Cache.Put(CreateRoute("new"));
        result = translator.Update(ReadObjects(), TakeChanges(inputs));
        var partial = result with { Routes = result.Routes.Where(route => route.Key.Key.Name == "new").ToDictionary() };
        Assert.Equal(["a/new"], GetRouteWrites(partial));
        Assert.Equal(["a/new"], GetRouteWrites(partial));

        // Another writer removes a status.
        informers.HttpRoutes.Cache.Put(CreateRoute("r3"));
        Assert.Equal(["a/new", "a/r3"], GetRouteWrites(result));

        List<string> GetRouteWrites(TranslationResult desired) =>
        [
            .. reconciler.GetWrites(desired, ProxyHealth.Unknown, DateTimeOffset.UnixEpoch)
                .Where(write => write.Kind == "HTTPRoute").Select(write => write.Name).Order(),
        ];
    }

    private static TranslationChanges? TakeChanges(InputWatcher inputs)
    {
        Assert.True(inputs.ConsumeChanges());
        return inputs.TakeChanges();
    }

    /// <summary>Creates metadata with a new resource version, so that the informer accepts it as a change.</summary>
    private ObjectMeta CreateMetadata(string name) =>
        new() { Namespace = "a", Name = name, Uid = name, Generation = 1, ResourceVersion = $"{++lastVersion}" };

    private HttpRoute CreateRoute(string name) => new()
    {
        Metadata = CreateMetadata(name),
        Spec = new HttpRouteSpec { ParentRefs = [new ParentReference("front")], Rules = [new HttpRouteRule()] },
    };

    private EndpointSlice CreateSlice(string manager) => new()
    {
        Metadata = CreateMetadata("web-1") with
        {
            Labels = new Dictionary<string, string>
            {
                [EndpointSlice.ServiceNameLabel] = "web",
                ["endpointslice.kubernetes.io/managed-by"] = manager,
            },
        },
    };

    private GatewayObjects ReadObjects() => GatewayObjects.Empty with
    {
        Classes = informers.Classes.Store.Objects,
        Gateways = informers.Gateways.Store.Objects,
        HttpRoutes = informers.HttpRoutes.Store.Objects,
    };
}
