using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Schemas;
using Clarion.Translation.Ingresses.Classes;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Converts the entries of <c>tcp-services</c> and <c>udp-services</c> that clients can reach.</summary>
/// <param name="services">The Services through which the class serves after the cutover.</param>
internal sealed class NginxPortConverter(NginxInstallation installation, IReadOnlyList<ControllerService> services)
{
    private readonly ObjectReport report = installation.Report;

    public List<ClassPort> Convert()
    {
        var ports = new List<ClassPort>();
        foreach (var entry in installation.Ports)
        {
            var numbers = services.SelectMany(entry.FindPublishedPorts).Distinct().ToList();
            if (services.Count == 0 && entry.HostPort is { } hostPort)
                numbers.Add(hostPort);
            if (numbers.Count == 0)
                ReportOmission(entry);
            foreach (var number in numbers)
            {
                if (Convert(entry, number, isOverLimit: ports.Count == ClassPort.MaxCount) is { } port)
                    ports.Add(port);
            }
        }

        return ports;
    }

    private static bool HasOption(string[] parts, int index) =>
        "PROXY".Equals(parts.ElementAtOrDefault(index), StringComparison.OrdinalIgnoreCase);

    private void ReportOmission(NginxPort entry)
    {
        var isReachable = entry.HostPort is not null
            || (installation.Services ?? []).Any(service => entry.FindPublishedPorts(service).Any());
        if (!isReachable)
        {
            report.Notes.Add($"No Service in the input publishes {entry.Path}, so the class omits that port.");
            return;
        }

        report.Lose(entry.Path,
            $"The class does not forward {entry.Protocol} port {entry.Port} to {entry.Target}, because the Service "
                + "for HTTP does not publish it.",
            $"Add the port to that Service, or to the annotation {IngressClassAnnotations.Ports} of a class.",
            LossImpact.StopsWorking);
    }

    /// <param name="number">The port to which clients connect.</param>
    private ClassPort? Convert(NginxPort entry, string number, bool isOverLimit)
    {
        // The first option decodes the PROXY protocol, and the second one encodes it. UDP ignores both.
        var parts = entry.Target.Split(':');
        var reads = entry.Protocol == "TCP" && HasOption(parts, 2);
        var sends = entry.Protocol == "TCP" && HasOption(parts, 3);
        var trusted = reads ? GetTrustedProxies() : [];
        var options = string.Concat(trusted.Select(range => $" accept-proxy={range}"));
        var (port, fix) = ClassPort.Parse($"{number}/{entry.Protocol}={string.Join(':', parts.Take(2))}{options}");
        var trustsAll = trusted.Any(range => range.EndsWith("/0", StringComparison.Ordinal));
        var passesClientIP = AnnotationSyntax.ParseBoolean($"{installation.Config["enable-real-ip"]}") == true;
        if (isOverLimit)
            fix = $"A class has at most {ClassPort.MaxCount} such ports. Use a Gateway for the others.";
        else if (LeadsElsewhere(entry, number))
            fix = "Give the port another number, because another Service of the controller has it for another target.";
        else if (trustsAll && sends && !passesClientIP)
            fix = "Set proxy-real-ip-cidr to your load balancer, or any client could forge its IP for the server.";
        if (fix is not null)
        {
            report.Lose(entry.Path, $"The class does not forward {entry.Protocol} port {number} to {entry.Target}.",
                fix, LossImpact.StopsWorking);
            return null;
        }

        if (trustsAll)
        {
            report.Notes.Add($"As in ingress-nginx, port {number} accepts the PROXY protocol from every client. "
                + "Restrict accept-proxy to your load balancer.");
        }
        else if (reads)
        {
            report.Lose(entry.Path, $"Port {number} reads the PROXY protocol only from proxy-real-ip-cidr.",
                "Check that accept-proxy has your load balancer, or the server gets the header as data.");
        }

        return port! with { SentHeader = sends ? ProxyProtocolVersion.V1 : null };
    }

    /// <summary>A class has one backend for each number, whichever Service a client connects to.</summary>
    private bool LeadsElsewhere(NginxPort entry, string number) => services.Where(service => service.Item is not null)
        .SelectMany(service => service.Spec.GetArray("ports").EnumerateObjects())
        .Any(port => $"{port["port"]}" == number && entry.HasProtocol(port) && !entry.Receives(port));

    private string[] GetTrustedProxies() =>
        AnnotationSyntax.Split($"{installation.Config["proxy-real-ip-cidr"]}") is [_, ..] ranges
            ? ranges
            : ["0.0.0.0/0", "::/0"];
}
