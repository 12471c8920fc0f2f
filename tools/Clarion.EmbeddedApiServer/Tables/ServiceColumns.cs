using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.Schemas;
using static Clarion.EmbeddedApiServer.Tables.TableColumn;

namespace Clarion.EmbeddedApiServer.Tables;

/// <summary>The table columns of Services.</summary>
internal static class ServiceColumns
{
    public static IReadOnlyList<TableColumn> All { get; } =
    [
        NameColumn(),
        TextColumn("Type", "ClusterIP, NodePort, LoadBalancer or ExternalName.", ServiceProperties.GetServiceType),
        TextColumn("Cluster-IP", "The cluster IP.",
            value => CoreColumns.OrNone(value.GetObject("spec").GetString("clusterIP"))),
        TextColumn("External-IP", "The load balancer IPs and external IPs.", FormatExternalIPs),
        TextColumn("Port(s)", "The ports and their node ports.", FormatPorts),
        AgeColumn(),
        WideColumn("Selector", "The label selector for Pods.", FormatSelector),
    ];

    private static string FormatExternalIPs(JsonObject value)
    {
        var spec = value.GetObject("spec");
        var externalIPs = spec.GetArray("externalIPs").EnumerateStrings();
        switch (ServiceProperties.GetServiceType(value))
        {
            case "ExternalName":
                return spec.GetString("externalName") ?? "";
            case "LoadBalancer":
                var ingress = value.GetObject("status").GetObject("loadBalancer").GetArray("ingress").EnumerateObjects()
                    .Select(entry => entry.GetString("ip") ?? entry.GetString("hostname")).OfType<string>()
                    .Distinct().Order(StringComparer.Ordinal);
                return string.Join(',', ingress.Concat(externalIPs)) is { Length: > 0 } joined ? joined : "<pending>";
            default:
                return CoreColumns.OrNone(string.Join(',', externalIPs));
        }
    }

    private static string FormatPorts(JsonObject value) => CoreColumns.OrNone(string.Join(',',
        value.GetObject("spec").GetArray("ports").EnumerateObjects().Select(
            port => port.GetInt64("nodePort") is { } nodePort and > 0
            ? $"{port.GetInt64("port")}:{nodePort}/{port.GetString("protocol")}"
            : $"{port.GetInt64("port")}/{port.GetString("protocol")}")));

    private static string FormatSelector(JsonObject value) => CoreColumns.OrNone(string.Join(',',
        (value.GetObject("spec").GetObject("selector") ?? []).OrderBy(entry => entry.Key, StringComparer.Ordinal)
            .Select(entry => $"{entry.Key}={entry.Value.AsString()}")));
}
