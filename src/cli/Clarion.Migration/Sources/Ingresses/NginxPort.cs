using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Model.Legacy.Migration;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>An entry of <c>tcp-services</c> or <c>udp-services</c>, which a separate Service replaces.</summary>
/// <param name="Target">The backend as NAMESPACE/SERVICE:PORT, followed by the options for the PROXY protocol.</param>
internal sealed record NginxPort(string Path, string Protocol, string Port, string Target)
{
    public static IEnumerable<NginxPort> ReadAll(JsonObject? ports, string path, string protocol) =>
        (ports ?? []).Select(entry => new NginxPort($"{path}.{entry.Key}", protocol, entry.Key, $"{entry.Value}"));

    /// <summary>Reports that the port closes, and returns the report with the new Service if there is one.</summary>
    public ObjectReport? Convert(MigrationContext context, ClassPlan plan, NginxInstallation installation)
    {
        var parts = Target.Split(':');
        var backend = context.Input.Objects.FirstOrDefault(item => item.Title == $"Service/{parts[0]}");
        var backendPort = backend?.Spec.GetArray("ports").EnumerateObjects()
            .FirstOrDefault(port => parts.Length > 1 && IsPort(port, parts[1]));
        if (parts.Contains("PROXY"))
        {
            // The first option decodes the protocol and the second one encodes it. The output has no Service, because
            // any client could forge its IP while the server still accepts the header.
            string?[] peers =
            [
                parts is [_, _, "PROXY", ..] ? "the load balancer in front" : null,
                parts is [_, _, _, "PROXY", ..] ? "the server" : null,
            ];
            Report("Clarion cannot send the PROXY protocol to a backend. Turn it off in "
                + $"{string.Join(" and ", peers.OfType<string>())}, expose the server with a LoadBalancer Service that "
                + "has externalTrafficPolicy: Local to keep the source IPs, and remove the entry.");
            return null;
        }

        if (backend?.Spec["selector"] is null || backendPort is null
            || !int.TryParse(Port, CultureInfo.InvariantCulture, out var number))
        {
            Report("Add that Service with its selector and port to the input, so that the output gets a replacement, "
                + $"or create a {Protocol}Route on a Gateway and remove the entry.");
            return null;
        }

        if (plan.PodPolicies.Exists(policy => policy.MayLoseAccessControl))
        {
            Report("Resolve the policies for the controller's pods, so that the output gets a replacement.");
            return null;
        }

        var json = CreateService(context, installation.Services?.FirstOrDefault(IsPublishedBy));
        var name = $"{plan.Name}-{Protocol.ToLowerInvariant()}-{number}";
        json["metadata"]!["name"] = name;
        json["metadata"]!["namespace"] = backend.Namespace;
        var service = new InputObject(json);
        var newPort = new JsonObject { ["protocol"] = Protocol, ["port"] = number };
        newPort.SetCopy("targetPort", backendPort["targetPort"] ?? backendPort["port"]);
        service.Spec.SetCopy("selector", backend.Spec["selector"]);
        service.Spec["ports"] = new JsonArray(newPort);
        Report($"{service.Title} replaces it at another address. Move the clients there, admit them in the backend's "
            + "network policies, and remove the entry.");
        if (context.Input.Objects.Any(item => item.Title == service.Title))
            return null;
        var report = new ObjectReport(service);
        if (service.Spec.GetString("type") == "LoadBalancer"
            && IngressSimulation.Read(json, Kinds.Service).Value is { } loadBalancer)
            report.NewServices.Add(loadBalancer);
        report.Output.Add(new MigratedObject(json, []));
        return report;

        void Report(string fix) => installation.Report.Lose(Path,
            $"An IngressClass does not forward {Protocol} port {Port} to {Target}.", fix, LossImpact.StopsWorking);
    }

    /// <summary>Creates a Service that no more clients can reach than the old one.</summary>
    /// <param name="old">The Service that exposes the port, or null.</param>
    private static JsonObject CreateService(MigrationContext context, ControllerService? old)
    {
        var json = context.CreateObject("v1", "Service", "");
        var spec = json.GetOrAddObject("spec");
        spec["type"] = old?.Type ?? "ClusterIP";
        if (old is null)
            return json;
        spec.SetCopy("loadBalancerClass", old.Spec?["loadBalancerClass"]);
        spec.SetCopy("loadBalancerSourceRanges", old.Spec?["loadBalancerSourceRanges"]);
        var annotations = json.GetOrAddObject("metadata").GetOrAddObject("annotations");
        annotations.SetCopy(Service.SourceRangesAnnotation, old.Annotations?[Service.SourceRangesAnnotation]);
        annotations.SetCopy(ControllerService.PoolAnnotation, old.FindPool(context));
        if (IpAddress.ParseDistinct(old.GetAddresses()).Any(address => address.BitCount > 32))
            spec["ipFamilyPolicy"] = "PreferDualStack";
        return json;
    }

    /// <summary>Returns whether a Service exposes the port. The chart adds each port to all its Services.</summary>
    private bool IsPublishedBy(ControllerService service) => service.Type is "LoadBalancer" or "NodePort"
        && (service.Item is null || service.Spec.GetArray("ports").EnumerateObjects().Any(port => IsPort(port, Port)));

    private bool IsPort(JsonObject port, string nameOrNumber) => (port.GetString("protocol") ?? "TCP") == Protocol
        && ($"{port["port"]}" == nameOrNumber || port.GetString("name") == nameOrNumber);
}
