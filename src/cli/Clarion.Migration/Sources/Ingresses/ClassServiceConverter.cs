using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Migration.Sources.Proxies;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Lets a class serve through the Services of the old controller, which keep all of their settings.</summary>
internal sealed class ClassServiceConverter(MigrationContext context, ClassPlan plan, ObjectReport report)
{
    private IReadOnlyList<NginxPort> FurtherPorts => plan.Installation?.Ports ?? [];

    /// <param name="services">The Services of the old controller, starting with the one that it publishes.</param>
    public void Convert(IEnumerable<ControllerService> services)
    {
        var byHasWeb = services.ToLookup(service => service.WebPorts.Any());
        var withFurtherPorts = byHasWeb[false].Where(service =>
            byHasWeb.Contains(true) && FurtherPorts.Any(port => port.FindPublishedPorts(service).Any()));
        plan.KeptServices.AddRange(byHasWeb[true].Concat(withFurtherPorts).Select(CompleteNamespace));
        if (plan.Installation is { } installation)
            ConvertStatusArguments(installation.Arguments);
        if (plan.KeptServices is not [var main, ..])
        {
            ReportMissingService();
            return;
        }

        plan.Annotations[IngressClassAnnotations.ExistingServices] =
            string.Join(',', plan.KeptServices.Select(service => service.Key));
        if (main.Type == "LoadBalancer")
            SelectTemporaryPool(main);
        foreach (var service in plan.KeptServices)
        {
            if (service.Item is { } item)
                context.GetReport(item).IsKeptService = true;
            else if (service.Type == "LoadBalancer" && !context.HasService(service.Key))
                AddChartService(service);
            ReportPorts(service);
            ReportHttpsClients(service);
        }
    }

    private void ReportMissingService()
    {
        if (plan.Installation is { UsesHostPorts: true })
        {
            report.Notes.Add("If a firewall protects the ports of the nodes, extend its rules to the IP of the class.");
            return;
        }

        report.Lose("", "The input has no Service for ingress-nginx, so more clients may be able to reach the "
                + "load balancer IP of the new class.",
            "Add the Service to the input, or restrict the class with sourceRanges.", LossImpact.NotChecked);
    }

    private ControllerService CompleteNamespace(ControllerService service)
    {
        if (service.Key.Namespace.Length > 0)
            return service;
        var key = new ObjectKey(NginxChart.Name, service.Key.Name);
        report.Notes.Add($"The old controller's Service is assumed to be {key}. If it is not, correct the annotation "
            + $"{IngressClassAnnotations.ExistingServices}.");
        return service with { Key = key };
    }

    /// <summary>The temporary IP of an internal class must not come from a public pool.</summary>
    private void SelectTemporaryPool(ControllerService service)
    {
        if (service.FindPool(context) is { } pool)
        {
            plan.Annotations[IngressClassAnnotations.ServiceAnnotations] =
                new JsonObject { [ControllerService.PoolAnnotation] = pool }.ToJsonString();
        }
        else if (context.Input.IsProxyOnly)
        {
            report.Notes.Add($"Your load balancer must give Service {context.GatewayNamespace}/ingress-{plan.Name} a "
                + "temporary IP. If its pools select Services, admit that one. For internal sites, request an IP with "
                + $"the load balancer's annotation in {IngressClassAnnotations.ServiceAnnotations}.");
        }
        else
        {
            report.Notes.Add("The pool of the old IP is unknown, so the class gets its temporary IP from any pool. "
                + $"For internal sites, select a pool with {IngressClassAnnotations.ServiceAnnotations}.");
        }
    }

    /// <summary>Lets the allocator check the IPs that Helm values request.</summary>
    private void AddChartService(ControllerService service)
    {
        if (IpAddress.ParseDistinct(service.GetAddresses()).IsEmpty)
            return;
        var metadata = new JsonObject { ["namespace"] = service.Key.Namespace, ["name"] = service.Key.Name };
        foreach (var (name, value) in service.Annotations ?? [])
            metadata.GetOrAddObject("annotations")[name] = $"{value}";
        var spec = service.Spec!.CopyFields("loadBalancerIP", "loadBalancerClass", "ipFamilies", "ipFamilyPolicy");
        spec["type"] = service.Type;
        spec["ports"] = new JsonArray([.. service.WebPorts.Select(web => new JsonObject { ["port"] = web.ClassPort })]);
        var json = new JsonObject { ["metadata"] = metadata, ["spec"] = spec };
        if (IngressSimulation.Read(json, Kinds.Service).Value is { } rendered)
            report.NewServices.Add(rendered);
        else
            report.LoseUnprotective(service.Path, "A value has the wrong type.", "Correct the values.");
    }

    /// <summary>Keeps the cutover from changing the DNS records that are derived from the Ingresses' status.</summary>
    private void ConvertStatusArguments(NginxArguments arguments)
    {
        var writesStatus = arguments.Find("update-status") is null || arguments.IsTrue("update-status");
        var address = arguments.Find("publish-status-address");

        // MicroK8s publishes this address, which stands for the host ports.
        if (address == "127.0.0.1" && plan.KeptServices.Count == 0)
            address = null;
        if (writesStatus && address?.Contains('$', StringComparison.Ordinal) == false)
        {
            plan.Annotations[IngressClassAnnotations.StatusAddress] = address;
            return;
        }

        if (arguments.Find("publish-service") is null && plan.KeptServices is [{ Type: not "LoadBalancer" }, ..])
            address ??= "the IPs of its nodes";
        if (!writesStatus || address is not null)
            plan.Annotations[IngressClassAnnotations.WriteNginxStatus] = "false";
        if (writesStatus && address is not null)
        {
            report.Lose("", $"ingress-nginx writes {address} to the status of the Ingresses, and Clarion does not.",
                "If you use external-dns, set external-dns.alpha.kubernetes.io/target on the Ingresses.",
                LossImpact.StopsWorking);
        }
    }

    /// <summary>Reports the clients, such as tunnels, that may rely on the self-signed default certificate.</summary>
    private void ReportHttpsClients(ControllerService service)
    {
        var hasCertificate = plan.HasDefaultCertificate
            || plan.Installation?.Arguments.Find("default-ssl-certificate") is not null;
        if (hasCertificate)
            return;
        var client = context.Input.Objects.Concat(context.Input.AllConfigMaps).FirstOrDefault(item =>
            FlatField.FindAll(context, item).Exists(field => ServiceNameSource.NamesService(item, field, service.Key)
                && field.Value.Contains($"https://{service.Key.Name}", StringComparison.Ordinal)));
        if (client is null)
            return;
        report.Lose(service.Path,
            $"{client.Title} connects to Service {service.Key} over HTTPS, but Clarion has no certificate for "
                + "server names that no Ingress lists in spec.tls.",
            $"Set {IngressClassAnnotations.DefaultCertificate} to {IngressClassAnnotations.SelfSigned} on the class.",
            LossImpact.StopsWorking);
    }

    private void ReportPorts(ControllerService service)
    {
        foreach (var port in service.OtherPorts.Where(port => !FurtherPorts.Any(entry => entry.Receives(port))))
        {
            report.Lose(service.Path,
                $"Port {port["port"]} of Service {service.Key} has no endpoints after the cutover.",
                "Move the port to another Service.", LossImpact.StopsWorking);
        }

        // A device that terminates TLS can send plain HTTP to the HTTPS port.
        if (service.WebPorts.Any(port => port is (443, "http" or "80")))
        {
            report.Lose(service.Path, $"Clarion expects TLS on the HTTPS port of Service {service.Key}.",
                "Send the decrypted requests to the HTTP port instead.", LossImpact.StopsWorking);
        }
    }
}
