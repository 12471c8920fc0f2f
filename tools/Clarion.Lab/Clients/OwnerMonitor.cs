using Clarion.Api.MetalLb;
using Clarion.Kubernetes.Informers;
using Clarion.Lab.Networks;
using Clarion.Lab.Objects;
using Clarion.Lab.Recording;

namespace Clarion.Lab.Clients;

/// <summary>The node that announces a load balancer IP, according to ARP and to the Kubernetes API.</summary>
/// <param name="ByArp">The node that replies to the client's ARP requests, or an empty string if none does.</param>
/// <param name="OtherResponders">
/// Any other nodes that reply, which indicates a split brain. Normally an empty string.
/// </param>
/// <param name="ByStatus">The node in the ServiceL2Status, or an empty string if there is none.</param>
internal readonly record struct OwnerView(string ByArp, string OtherResponders, string ByStatus);

/// <summary>Polls which node announces the IP of a Service, both with ARP and in the Kubernetes API.</summary>
/// <param name="events">Records changes of the announcing node.</param>
internal sealed class OwnerMonitor(
    ArpScanner scanner, Informer<ServiceL2Status> statuses, string service, EventLog events, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The nodes that reply, normally only one. They are sorted by name so that the order of replies does not matter.
    /// </summary>
    private IReadOnlyList<string> arpResponders = [];

    public OwnerView View
    {
        get
        {
            var responders = Volatile.Read(ref arpResponders);
            var statusNode = statuses.Store.Objects
                .Where(status => status.Status?.ServiceName == service
                    && status.Status?.ServiceNamespace == Manifests.ServiceNamespace)
                .Select(status => status.Status?.Node).FirstOrDefault();
            return new OwnerView(
                responders.FirstOrDefault(""), string.Join(" and ", responders.Skip(1)), statusNode ?? "");
        }
    }

    public async Task RunAsync(IpAddress address, CancellationToken cancellationToken)
    {
        while (true)
        {
            var macs = await scanner.FindAllOwnersAsync(address, cancellationToken);
            string[] responders = [.. macs.Select(GetNodeName).Order(StringComparer.Ordinal)];
            if (!responders.SequenceEqual(arpResponders))
                events.Write("owner", ("address", $"{address}"), ("node", string.Join(" and ", responders)));
            Volatile.Write(ref arpResponders, responders);
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private static string GetNodeName(MacAddress mac)
    {
        var number = Enumerable.Range(1, LabOptions.MaxNodes)
            .FirstOrDefault(candidate => LabAddresses.NodeMac(candidate) == mac);
        return number > 0 ? LabNetwork.GetNodeName(number) : mac.ToString();
    }
}
