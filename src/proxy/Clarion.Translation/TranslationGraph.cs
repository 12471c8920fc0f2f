using Clarion.Routing.Distribution;
using Clarion.Translation.Caching;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;
using Clarion.Translation.Routes;
using Clarion.Translation.Steps;

namespace Clarion.Translation;

/// <summary>
/// The steps of the translation. The constructor lists them in their order. Each is a pure function of the objects
/// and of earlier steps, and only <see cref="StepCache"/> decides when it has to run.
/// </summary>
internal sealed class TranslationGraph
{
    private readonly StepCache cache = new();
    private readonly Index<bool, PortRequest> portRequests;
    private readonly SnapshotSteps snapshot;
    private readonly StatusSteps statuses;
    private bool needsAllocation = true;

    /// <param name="input">The source of the options. <see cref="Apply"/> adds the objects.</param>
    public TranslationGraph(GatewayObjects input)
    {
        var objects = new TrackedObjects(cache, input);

        // 1. Select Clarion's objects, and reject those that exceed a limit.
        var selected = new SelectionSteps(cache, objects);
        var admitted = new AdmissionSteps(cache, objects, selected);

        // 2. Resolve the backends and the policies that the later steps refer to.
        var references = new ReferenceSteps(cache, objects, selected, admitted);

        // 3. Validate the listeners, and attach the routes to them.
        var gateways = new GatewaySteps(cache, objects, selected, admitted, references);
        var routes = cache.ForEach(objects.Routes, (id, route) => RouteState.Create(
            id, route, admitted.FindRejection(id), gateways.FindParent, references.Policies, objects,
            references.Backends));

        // 4. Merge the Ingresses into hosts.
        var ingresses = new IngressSteps(cache, objects, selected, admitted, references);

        // 5. Collect the snapshot for the proxies, and the status of every object.
        snapshot = new SnapshotSteps(cache, objects, gateways, routes, ingresses);
        statuses = new StatusSteps(cache, selected, references, gateways, routes, ingresses);

        portRequests = cache.CreateIndex<bool, PortRequest>()
            .From(gateways.PortRequests, request => [(true, request)])
            .From(ingresses.PortRequests, request => [(true, request)]);
        portRequests.Changed += (_, _, _) => needsAllocation = true;
        Objects = objects;
    }

    public TrackedObjects Objects { get; }

    /// <summary>Runs the steps that the changes affect.</summary>
    /// <returns>The statuses, and the parts of the snapshot that have changed. Null removes a part.</returns>
    public (TranslationResult Statuses, Dictionary<PartKey, SnapshotPart?> ChangedParts) Apply(
        GatewayObjects input, TranslationChanges changes)
    {
        Objects.Apply(input, changes.Objects);
        cache.Run();

        // The proxy ports are an input that depends on a result, so the few steps that read them can run twice.
        if (needsAllocation || changes.AffectsProxyPorts)
        {
            needsAllocation = false;
            input.AllocateProxyPorts(portRequests.Peek(true)?.Items ?? []);
            Objects.ProxyPorts.RefreshAll();
            cache.Run();
        }

        Objects.UpdateValidity();
        return (statuses.Result, snapshot.TakeChanges());
    }
}
