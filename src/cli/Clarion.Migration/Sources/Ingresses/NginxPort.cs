using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>An entry of <c>tcp-services</c> or <c>udp-services</c>.</summary>
/// <param name="Port">The port on which the controller's pods listen.</param>
/// <param name="Target">The backend as NAMESPACE/SERVICE:PORT, followed by the options for the PROXY protocol.</param>
internal sealed record NginxPort(string Path, string Protocol, string Port, string Target)
{
    /// <summary>The port on the IPs of the nodes, or null.</summary>
    public string? HostPort { get; init; }

    /// <summary>The name of the container's port, or null if it has none.</summary>
    private string? PortName { get; init; }

    public static IEnumerable<NginxPort> ReadAll(JsonObject? ports, string path, string protocol) =>
        (ports ?? []).Select(entry => new NginxPort($"{path}.{entry.Key}", protocol, entry.Key, $"{entry.Value}"));

    /// <summary>Returns a copy with the settings that the controller's pod has for the port.</summary>
    public NginxPort AddContainer(JsonObject container, JsonObject? podSpec)
    {
        var port = container.GetArray("ports").EnumerateObjects()
            .FirstOrDefault(entry => HasProtocol(entry) && $"{entry["containerPort"]}" == Port);
        var hostPort = podSpec.GetBoolean("hostNetwork") == true ? Port : port?["hostPort"]?.ToString();
        return this with { PortName = port.GetString("name"), HostPort = hostPort };
    }

    /// <summary>Returns the ports of a Service that lead here. The chart adds each port to all its Services.</summary>
    public IEnumerable<string> FindPublishedPorts(ControllerService service) => service.Item is null
        ? [Port]
        : service.Spec.GetArray("ports").EnumerateObjects().Where(Receives).Select(port => $"{port["port"]}");

    /// <summary>Returns whether a port of a Service leads here.</summary>
    public bool Receives(JsonObject port) => HasProtocol(port)
        && $"{port["targetPort"] ?? port["port"]}" is var target && (target == Port || target == PortName);

    public bool HasProtocol(JsonObject port) => (port.GetString("protocol") ?? "TCP") == Protocol;
}
