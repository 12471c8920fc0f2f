using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;

namespace Clarion.Translation.Exposure;

/// <summary>
/// Builds the EndpointSlices of a Gateway's Service, which point to the proxies. There is at least one slice per
/// address family.
/// </summary>
/// <param name="sign">Signs a string with a key that only the gateway controllers have.</param>
public sealed class ProxyEndpointSlices(Func<string, string> sign)
{
    /// <summary>The maximum number of endpoints that the API server accepts in one slice.</summary>
    private const int MaxEndpointsPerSlice = 1_000;

    /// <summary>The label that keeps other EndpointSlice controllers from modifying these slices.</summary>
    private const string ManagedByLabel = "endpointslice.kubernetes.io/managed-by";

    private const string ManagedBy = "gateway.clarion-lb.dev";

    /// <summary>
    /// The annotation with the controller's signature over the Gateway's UID and proxy ports. Without it, any user who
    /// can write EndpointSlices could list another Gateway's ports and receive that Gateway's traffic.
    /// </summary>
    private const string SignatureAnnotation = "clarion-lb.dev/proof";

    /// <summary>Returns whether a slice is labeled as pointing to the proxies.</summary>
    public static bool IsProxySlice(EndpointSlice slice) =>
        slice.Metadata.Labels?.GetValueOrDefault(ManagedByLabel) == ManagedBy;

    /// <summary>Removes the suffix that <see cref="Build"/> adds to a Service's name, such as <c>-v4-2</c>.</summary>
    public static string GetServiceName(string sliceName)
    {
        ArgumentNullException.ThrowIfNull(sliceName);
        var suffixStart = sliceName.LastIndexOf("-v", StringComparison.Ordinal);
        return suffixStart < 0 ? sliceName : sliceName[..suffixStart];
    }

    /// <summary>Returns whether a slice has a controller's signature for this Gateway and the slice's ports.</summary>
    public bool HasValidSignature(Gateway gateway, EndpointSlice slice)
    {
        ArgumentNullException.ThrowIfNull(slice);
        return slice.Metadata.Annotations?.GetValueOrDefault(SignatureAnnotation) == ComputeSignature(
            gateway, slice.Ports ?? []);
    }

    /// <summary>Builds the desired EndpointSlices for a Gateway.</summary>
    /// <param name="service">The key of the Gateway's Service.</param>
    /// <param name="exposedPorts">The Gateway's ports.</param>
    /// <param name="proxies">All proxy pods.</param>
    /// <param name="findProxyPort">Returns the proxy port for a Gateway port, or null if there is none.</param>
    /// <param name="existingSlices">The existing slices. A pod stays in the slice that already contains it.</param>
    public IEnumerable<EndpointSlice> Build(
        Gateway gateway,
        ObjectKey service,
        IEnumerable<ExposedPort> exposedPorts,
        IReadOnlyCollection<Pod> proxies,
        Func<int, int?> findProxyPort,
        IReadOnlyCollection<EndpointSlice> existingSlices)
    {
        var labels = GatewayService.BuildLabels(gateway);
        labels[EndpointSlice.ServiceNameLabel] = service.Name;
        labels[ManagedByLabel] = ManagedBy;
        IReadOnlyList<EndpointPort> ports =
        [
            .. from port in exposedPorts
               let proxyPort = findProxyPort(port.Number)
               where proxyPort is not null
               select new EndpointPort(port.Name, port.Protocol, proxyPort),
        ];
        var readyNodes = proxies.Where(pod => pod.Metadata.DeletionTimestamp is null && IsReady(pod))
            .Select(pod => pod.Spec.NodeName).ToHashSet();
        foreach (var (family, suffix, isInFamily) in ((string, string, Func<string, bool>)[])
            [("IPv4", "v4", address => !address.Contains(':')), ("IPv6", "v6", address => address.Contains(':'))])
        {
            string GetSliceName(int sliceIndex) =>
                $"{service.Name}-{suffix}{(sliceIndex == 0 ? "" : $"-{sliceIndex + 1}")}";
            List<Endpoint> endpoints =
            [
                .. from pod in proxies.OrderBy(pod => pod.Metadata.Name, StringComparer.Ordinal)
                   from address in (pod.Status.PodIPs ?? []).Select(podIP => podIP.Ip).OfType<string>().Where(
                       isInFamily)
                   select new Endpoint(pod.Spec.NodeName, [address], GetEndpointConditions(pod, readyNodes)),
            ];
            var byName = existingSlices.ToDictionary(slice => slice.Metadata.Name);
            var sliceIndexes = AssignToSlices(
                endpoints, [.. Enumerable.Range(0, existingSlices.Count).Select(sliceIndex =>
                byName.GetValueOrDefault(GetSliceName(sliceIndex))?.Endpoints ?? [])]);
            foreach (var sliceIndex in sliceIndexes.Append(0).Distinct().Order())
            {
                yield return new EndpointSlice()
                {
                    Metadata = new ObjectMeta()
                    {
                        Name = GetSliceName(sliceIndex),
                        Namespace = service.Namespace,
                        Labels = labels,
                        Annotations =
                            new Dictionary<string, string> { [SignatureAnnotation] = ComputeSignature(gateway, ports) },
                        OwnerReferences = [GatewayService.CreateOwnerReference(gateway)],
                    },
                    AddressType = family,
                    Ports = ports,
                    Endpoints = [.. endpoints.Where((_, index) => sliceIndexes[index] == sliceIndex)],
                };
            }
        }
    }

    /// <summary>
    /// Returns the slice index for each endpoint: the slice that already contains it, or else the first slice with
    /// room.
    /// </summary>
    private static int[] AssignToSlices(List<Endpoint> endpoints, IReadOnlyList<Endpoint>[] existingSlices)
    {
        var existingIndexes = new Dictionary<string, int>();
        foreach (var (sliceIndex, slice) in existingSlices.Index())
        {
            foreach (var endpoint in slice)
                existingIndexes.TryAdd(endpoint.Addresses is [var address, ..] ? address : "", sliceIndex);
        }

        var endpointCounts = new int[existingSlices.Length + (endpoints.Count / MaxEndpointsPerSlice) + 1];
        var sliceIndexes = new int[endpoints.Count];
        for (var i = 0; i < sliceIndexes.Length; i++)
        {
            var canStay = existingIndexes.TryGetValue(endpoints[i].Addresses![0], out var sliceIndex)
                && endpointCounts[sliceIndex] < MaxEndpointsPerSlice;
            sliceIndexes[i] = canStay ? AddToSlice(sliceIndex) : -1;
        }
        for (var i = 0; i < sliceIndexes.Length; i++)
        {
            if (sliceIndexes[i] < 0)
                sliceIndexes[i] = AddToSlice(Array.FindIndex(endpointCounts, count => count < MaxEndpointsPerSlice));
        }

        return sliceIndexes;

        int AddToSlice(int sliceIndex)
        {
            endpointCounts[sliceIndex]++;
            return sliceIndex;
        }
    }

    private static bool IsReady(Pod pod) => (pod.Status.Conditions ?? []).Any(
        condition => condition is { Type: ConditionTypes.Ready, Status: ConditionTypes.True });

    /// <remarks>
    /// A load balancer keeps an IP on a node with a serving endpoint, but a terminating proxy soon closes its ports. It
    /// therefore stops serving if only other nodes have a ready proxy.
    /// </remarks>
    private static EndpointConditions GetEndpointConditions(Pod pod, HashSet<string?> readyNodes)
    {
        var isServing = IsReady(pod) && (readyNodes.Count == 0 || readyNodes.Contains(pod.Spec.NodeName));
        var isTerminating = pod.Metadata.DeletionTimestamp is not null;
        return new EndpointConditions(isServing && !isTerminating, isServing, isTerminating);
    }

    private string ComputeSignature(Gateway gateway, IEnumerable<EndpointPort> ports) =>
        sign($"{gateway.Metadata.Uid} {string.Join(' ', ports.Select(port => $"{port.Name}:{port.Port}"))}");
}
