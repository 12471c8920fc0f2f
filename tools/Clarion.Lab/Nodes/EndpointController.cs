using System.Collections.Concurrent;
using System.Text.Json;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Lab.Networks;
using Clarion.Lab.Objects;
using Clarion.Lab.Pages;

namespace Clarion.Lab.Nodes;

/// <summary>
/// Simulates the EndpointSlice controller. It maintains one EndpointSlice for each Service and IP family.
/// </summary>
internal sealed class EndpointController(
    Informer<ExposedService> services, IReadOnlyList<Kubelet> kubelets, ClusterApi api, TimeProvider time)
    : IDisposable
{
    /// <summary>The maximum number of concurrent writes. More would only queue up in the API server.</summary>
    private const int MaxConcurrentWrites = 16;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    private readonly LoopSignal signal = new(time);
    private readonly ConcurrentDictionary<ObjectKey, string> writtenSlices = [];

    public void Signal() => signal.Set();

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var subscription = services.Subscribe(Signal);
        while (true)
        {
            while (subscription.TryTake(out _))
            {
                // The changes only wake the loop. The current state is read from the store.
            }

            var isSuccess = !services.IsSynced || await ReconcileAsync(cancellationToken);
            await signal.WaitAsync(isSuccess ? null : Instant.Now(time) + RetryDelay, cancellationToken);
        }
    }

    public void Dispose() => signal.Dispose();

    private async Task<bool> ReconcileAsync(CancellationToken cancellationToken)
    {
        var desired = services.Store.Objects.Where(Manifests.SelectsWebServers).SelectMany(CreateSlices)
            .ToDictionary(slice => slice.Key, slice => slice.Json);
        var isSuccess = true;
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = MaxConcurrentWrites, CancellationToken = cancellationToken,
        };
        var changes = desired.Where(slice => writtenSlices.GetValueOrDefault(slice.Key) != slice.Value).ToList();
        await Parallel.ForEachAsync(changes, options, async (slice, token) =>
        {
            if (await UpsertAsync(slice.Key, slice.Value, token) is not null)
                Volatile.Write(ref isSuccess, false);
            else
                writtenSlices[slice.Key] = slice.Value;
        });
        var obsolete = writtenSlices.Keys.Where(key => !desired.ContainsKey(key)).ToList();
        await Parallel.ForEachAsync(obsolete, options, async (key, token) =>
        {
            var deleteResult = await api.Client.DeleteAsync(LabKinds.EndpointSlice, key, null, token);
            if (deleteResult.Error is { Reason: not ApiErrorReason.NotFound })
                Volatile.Write(ref isSuccess, false);
            else
                writtenSlices.TryRemove(key, out _);
        });
        return isSuccess;
    }

    private async Task<ApiError?> UpsertAsync(ObjectKey key, string json, CancellationToken cancellationToken)
    {
        var patchError = await api.MergePatchAsync(LabKinds.EndpointSlice, key, json, null, cancellationToken);
        return patchError?.Reason == ApiErrorReason.NotFound
            ? await api.EnsureCreatedAsync(LabKinds.EndpointSlice, json, cancellationToken)
            : patchError;
    }

    private IEnumerable<(ObjectKey Key, string Json)> CreateSlices(ExposedService service) =>
        from family in service.Spec.IpFamilies ?? []
        let name = $"{service.Metadata.Name}-{family.ToLowerInvariant()}"
        select (new ObjectKey(service.Metadata.Namespace ?? "", name), CreateSliceJson(service, name, family));

    private string CreateSliceJson(ExposedService service, string name, string family)
    {
        var endpoints = kubelets.Where(kubelet => !kubelet.Node.IsDrained)
            .Select(kubelet => CreateEndpointJson(kubelet, family == "IPv6"));
        var ports = (service.Spec.Ports ?? []).Select(port => $$$"""
            {"name":"{{{port.Name}}}","protocol":"{{{port.Protocol ?? "TCP"}}}","port":{{{GetTargetPort(port)}}}}
            """);
        return $$$"""
            {"apiVersion":"discovery.k8s.io/v1","kind":"EndpointSlice",
             "metadata":{"name":"{{{name}}}","namespace":"{{{service.Metadata.Namespace}}}",
              "labels":{"{{{EndpointSlice.ServiceNameLabel}}}":"{{{service.Metadata.Name}}}"}},
             "addressType":"{{{family}}}","endpoints":[{{{string.Join(',', endpoints)}}}],
             "ports":[{{{string.Join(',', ports)}}}]}
            """;
    }

    private static string CreateEndpointJson(Kubelet kubelet, bool isIpv6)
    {
        var node = kubelet.Node;
        var number = kubelet.Node.Number;
        var address = isIpv6 ? LabAddresses.Pod6(number) : LabAddresses.Pod(number);
        var isReady = kubelet.Health.IsApplicationReady ? "true" : "false";
        return $$$"""
            {"addresses":["{{{address}}}"],"nodeName":"{{{node.Name}}}",
             "conditions":{"ready":{{{isReady}}},"serving":{{{isReady}}},"terminating":false},
             "targetRef":{"kind":"Pod","namespace":"{{{Manifests.ServiceNamespace}}}","name":"web-{{{node.Name}}}"}}
            """;
    }

    private static int GetTargetPort(ExposedServicePort port) => port.TargetPort.ValueKind == JsonValueKind.Number
        ? port.TargetPort.GetInt32() : WebServer.Port;
}
