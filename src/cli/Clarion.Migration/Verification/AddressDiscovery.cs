using System.Text.Json.Nodes;
using Clarion.Api.Vocabulary;
using Clarion.Schemas;
using Clarion.Translation.Ingresses.Classes;

namespace Clarion.Migration.Verification;

/// <summary>Finds the addresses of the proxies in the status of Ingresses, Gateways and Services.</summary>
public sealed class AddressDiscovery
{
    private readonly IReadOnlyList<InputObject> objects;
    private readonly HashSet<string> clarionAddresses;

    public AddressDiscovery(IReadOnlyList<InputObject> objects)
    {
        this.objects = objects;
        var classes = objects
            .Where(item => item.Kind == "GatewayClass")
            .Where(item => item.Spec.GetString("controllerName") == ControllerNames.Gateway)
            .Select(item => item.Name)
            .ToHashSet();
        var owned = objects.Where(item => item.Kind switch
        {
            "Gateway" => classes.Contains(item.Spec.GetString("gatewayClassName") ?? ""),
            "Service" => (GetLabel(item, IngressClassService.Label) ?? GetLabel(item, ExistingService.Label))
                is not null,
            _ => false,
        }).ToList();
        clarionAddresses = [.. owned.SelectMany(GetAddresses)];
        NewCandidates = SelectAddresses(owned);
        OldCandidates = SelectAddresses(
            objects.Where(item => HasProxyAddress(item) && !GetAddresses(item).Any(clarionAddresses.Contains)));
    }

    /// <summary>One address for each proxy other than Clarion.</summary>
    public IReadOnlyList<ProxyAddress> OldCandidates { get; }

    /// <summary>One address for each of Clarion's IngressClasses and Gateways.</summary>
    public IReadOnlyList<ProxyAddress> NewCandidates { get; }

    /// <summary>Returns an error if the objects show that the addresses are swapped or lead to one proxy.</summary>
    public string? Validate(ProxyAddress oldProxy, ProxyAddress newProxy)
    {
        // Two proxies can share an IP on different ports.
        if (oldProxy.Host == newProxy.Host)
            return null;
        if (clarionAddresses.Contains(oldProxy.Host))
            return $"The address {oldProxy.Host} belongs to Clarion. Set --old to the address of the old proxy.";
        var shared = objects.FirstOrDefault(item => item.Kind is "Service" or "Gateway"
            && GetAddresses(item).Contains(oldProxy.Host) && GetAddresses(item).Contains(newProxy.Host));
        return shared is null
            ? null
            : $"Both {oldProxy.Host} and {newProxy.Host} belong to {shared.Title}. Set --new to Clarion's address.";
    }

    /// <summary>Includes well-known Services, because publishing the status of Ingresses is optional.</summary>
    private static bool HasProxyAddress(InputObject item) => item.Kind is "Ingress" or "Gateway"
        || (item.Kind == "Service" && GetLabel(item, "app.kubernetes.io/name") is "traefik" or "ingress-nginx");

    private static string? GetLabel(InputObject item, string name) =>
        item.Json.GetObject("metadata").GetObject("labels").GetString(name);

    private static List<ProxyAddress> SelectAddresses(IEnumerable<InputObject> sources) =>
    [
        .. sources
            .SelectMany(item => GetAddresses(item).Take(1), (item, ip) => new ProxyAddress(ip) { Source = item.Title })
            .DistinctBy(address => address.Host),
    ];

    /// <summary>Returns the addresses in the status of an object, with IPv4 addresses first.</summary>
    private static IEnumerable<string> GetAddresses(InputObject item)
    {
        static string GetAddress(JsonObject entry) =>
            entry.GetString("ip") ?? entry.GetString("hostname") ?? entry.GetString("value") ?? "";

        var status = item.Json.GetObject("status");
        var entries = status.GetArray("addresses") ?? status.GetObject("loadBalancer").GetArray("ingress");
        return entries.EnumerateObjects().Select(GetAddress)
            .Where(address => Uri.CheckHostName(address) != UriHostNameType.Unknown)
            .OrderBy(address => Uri.CheckHostName(address) != UriHostNameType.IPv4)
            .ThenBy(address => address, StringComparer.Ordinal);
    }
}
