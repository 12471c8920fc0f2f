using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Vocabulary;

namespace Clarion.Routing.Exposure;

/// <summary>
/// Where the proxies listen for a Gateway: EndpointSlices of its Service, at least one for each family.
/// </summary>
/// <param name="sign">Proves that a controller wrote a text: nobody else can work it out.</param>
public sealed class ProxySlices(Func<string, string> sign)
{
    /// <summary>The API server takes no more in a slice.</summary>
    private const int EndpointsMax = 1_000;

    /// <summary>Whoever else looks after EndpointSlices leaves those alone.</summary>
    private const string ManagedByLabel = "endpointslice.kubernetes.io/managed-by";

    private const string ManagedBy = "gateway.clarion-lb.dev";

    /// <summary>
    /// On a slice: that a controller gave its Gateway these ports. Whoever else may write slices could claim those of
    /// another Gateway, and get its traffic.
    /// </summary>
    private const string ProofAnnotation = "clarion-lb.dev/proof";

    /// <summary>Whether a slice leads to the proxies.</summary>
    public static bool Is(EndpointSlice slice) => slice.Metadata.Labels?.GetValueOrDefault(ManagedByLabel) == ManagedBy;

    /// <summary>Whether a controller has made a slice, with these ports, for this Gateway.</summary>
    public bool IsProven(Gateway gateway, EndpointSlice slice)
    {
        ArgumentNullException.ThrowIfNull(slice);
        return slice.Metadata.Annotations?.GetValueOrDefault(ProofAnnotation) == ProofOf(gateway, slice.Ports ?? []);
    }

    /// <summary>The slices as they are to be.</summary>
    /// <param name="exposed">The Gateway's ports.</param>
    /// <param name="proxies">All pods of proxies.</param>
    /// <param name="proxyPortOf">On which port they listen for one of the Gateway's; null: none.</param>
    /// <param name="present">The slices that there are: a pod stays in the one that has it.</param>
    public IEnumerable<EndpointSlice> Of(
        Gateway gateway,
        IEnumerable<ExposedPort> exposed,
        IReadOnlyCollection<Pod> proxies,
        Func<int, int?> proxyPortOf,
        IReadOnlyCollection<EndpointSlice> present)
    {
        var service = GatewayService.KeyOf(gateway);
        var labels = GatewayService.LabelsOf(gateway);
        labels[EndpointSlice.ServiceNameLabel] = service.Name;
        labels[ManagedByLabel] = ManagedBy;
        IReadOnlyList<EndpointPort> ports =
        [
            .. from port in exposed
               let proxyPort = proxyPortOf(port.Number)
               where proxyPort is not null
               select new EndpointPort(port.Name, port.Protocol, proxyPort),
        ];
        foreach (var (family, suffix, isMeant) in ((string, string, Func<string, bool>)[])
            [("IPv4", "v4", address => !address.Contains(':')), ("IPv6", "v6", address => address.Contains(':'))])
        {
            string NameOf(int number) => $"{service.Name}-{suffix}{(number == 0 ? "" : $"-{number + 1}")}";
            List<Endpoint> endpoints =
            [
                .. from pod in proxies.OrderBy(pod => pod.Metadata.Name, StringComparer.Ordinal)
                   from address in (pod.Status.PodIPs ?? []).Select(one => one.Ip).OfType<string>().Where(isMeant)
                   select new Endpoint(pod.Spec.NodeName, [address], ConditionsOf(pod)),
            ];
            var byName = present.ToDictionary(slice => slice.Metadata.Name);
            var places = Divide(endpoints, [.. Enumerable.Range(0, present.Count).Select(number =>
                byName.GetValueOrDefault(NameOf(number))?.Endpoints ?? [])]);
            foreach (var number in places.Append(0).Distinct().Order())
            {
                yield return new()
                {
                    Metadata = new()
                    {
                        Name = NameOf(number),
                        Namespace = service.Namespace,
                        Labels = labels,
                        Annotations = new Dictionary<string, string> { [ProofAnnotation] = ProofOf(gateway, ports) },
                        OwnerReferences = [GatewayService.OwnerOf(gateway)],
                    },
                    AddressType = family,
                    Ports = ports,
                    Endpoints = [.. endpoints.Where((_, index) => places[index] == number)],
                };
            }
        }
    }

    /// <summary>Gives each endpoint the slice that has it, or else the first with room.</summary>
    private static int[] Divide(List<Endpoint> endpoints, IReadOnlyList<Endpoint>[] present)
    {
        var before = new Dictionary<string, int>();
        foreach (var (number, slice) in present.Index())
        {
            foreach (var endpoint in slice)
                before.TryAdd(endpoint.Addresses is [var address, ..] ? address : "", number);
        }

        var counts = new int[present.Length + (endpoints.Count / EndpointsMax) + 1];
        var places = endpoints.Select(endpoint =>
            before.TryGetValue(endpoint.Addresses![0], out var number) && counts[number] < EndpointsMax
                ? AddTo(number) : -1).ToArray();
        for (var i = 0; i < places.Length; i++)
        {
            if (places[i] < 0)
                places[i] = AddTo(Array.FindIndex(counts, count => count < EndpointsMax));
        }

        return places;

        int AddTo(int number)
        {
            counts[number]++;
            return number;
        }
    }

    private static EndpointConditions ConditionsOf(Pod pod)
    {
        var isServing = (pod.Status.Conditions ?? []).Any(condition =>
            condition is { Type: ConditionTypes.Ready, Status: ConditionTypes.True });
        var isTerminating = pod.Metadata.DeletionTimestamp is not null;
        return new(isServing && !isTerminating, isServing, isTerminating);
    }

    private string ProofOf(Gateway gateway, IEnumerable<EndpointPort> ports) =>
        sign($"{gateway.Metadata.Uid} {string.Join(' ', ports.Select(port => $"{port.Name}:{port.Port}"))}");
}
