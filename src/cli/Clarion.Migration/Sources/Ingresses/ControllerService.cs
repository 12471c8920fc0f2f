using System.Text.Json.Nodes;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Schemas;
using Clarion.Translation.Ingresses.Classes;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>A Service of an old ingress controller, or the Helm values that have the same fields.</summary>
/// <param name="Key">The name, and the namespace if the input determines it.</param>
/// <param name="Path">The location of <paramref name="Spec"/>, for the report.</param>
/// <param name="Item">The Service, or null for Helm values.</param>
internal sealed record ControllerService(
    ObjectKey Key, string Path, string Type, JsonObject? Spec, JsonObject? Annotations, InputObject? Item = null)
{
    public const string PoolAnnotation = "metallb.io/address-pool";

    /// <summary>The HTTP and HTTPS ports. The admission webhook also uses port 443, but serves no sites.</summary>
    public IEnumerable<(int ClassPort, string Target)> WebPorts =>
        from port in Item is null ? GetChartPorts() : Spec.GetArray("ports").EnumerateObjects()
        let classPort = FindClassPort(port)
        let names = $"{port["name"]} {port["targetPort"]}"
        where classPort is not null && !names.Contains("webhook", StringComparison.Ordinal)
        select (classPort.Value, $"{port["targetPort"]}");

    /// <summary>The ports that serve no Ingresses.</summary>
    public IEnumerable<JsonObject> OtherPorts =>
        Spec.GetArray("ports").EnumerateObjects().Where(port => FindClassPort(port) is null);

    public static ControllerService Read(InputObject item) => new(
        new ObjectKey(item.Namespace, item.Name), item.Title, item.Spec.GetString("type") ?? "ClusterIP", item.Spec,
        item.Annotations, item);

    /// <summary>Returns the assigned IPs, followed by the requested ones, which can be invalid.</summary>
    public List<string> GetAddresses() =>
    [
        .. (Item?.GetStatusAddresses() ?? [])
            .Concat(ServiceSource.RequestAnnotations.Select(name => $"{Annotations?[name]}"))
            .Append($"{Spec?["loadBalancerIP"]}")
            .SelectMany(AnnotationSyntax.Split)
            .Select(text => IpAddress.TryParse(text, out var address) ? $"{address}" : text).Distinct(),
    ];

    /// <summary>Returns the name of the pool that has the Service's IP, or null if it is unknown.</summary>
    public string? FindPool(MigrationContext context)
    {
        var addresses = IpAddress.ParseDistinct(GetAddresses());
        return context.GetPools().Find(pool => addresses.Any(address => pool.Contains(address)))?.Name.ToString()
            ?? Annotations.GetString(PoolAnnotation)
            ?? Annotations.GetString("metallb.universe.tf/address-pool");
    }

    private static int? FindClassPort(JsonObject port) => ExistingService.FindClassPort(new ServicePort(
        port.GetString("name"), port.GetString("protocol"), int.CreateSaturating(port.GetInt64("port") ?? 0)));

    private IEnumerable<JsonObject> GetChartPorts() =>
        from name in (string[])["http", "https"]
        select new JsonObject { ["name"] = name, ["targetPort"] = Spec.GetObject("targetPorts")?[name]?.DeepClone() };
}
