using System.Net;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Routing.Addresses;
using Clarion.Translation.Backends;

namespace Clarion.Translation.Policies.Reading;

/// <summary>
/// Decides which private addresses the URL of a key set or an identity provider may lead to. The proxies enforce that
/// after resolving the name. A host that is private without any DNS query is also rejected here, so that the policy's
/// status shows the reason.
/// </summary>
internal static class ServerUrlReader
{
    private static readonly IReadOnlyList<Prefix> AllAddresses =
        [Prefix.Create(new IpAddress(IpFamily.IPv4, 0), 0), Prefix.Create(new IpAddress(IpFamily.IPv6, 0), 0)];

    /// <summary>Validates a URL, and returns the ranges of the permitted private addresses, or null for none.</summary>
    public static IReadOnlyList<Prefix>? Read(PolicyContext context, string text, string field)
    {
        if (!ValueReader.IsUrl(text, "https"))
        {
            context.RejectUrl(field, text, "Use an https:// URL without credentials or a fragment.");
            return null;
        }

        var url = new Uri(text);
        var host = ExternalNames.Normalize(url.Host);
        var kind = IPAddress.TryParse(host, out var address) ? Destinations.Classify(address) : DestinationKind.Public;
        if (kind == DestinationKind.Forbidden)
        {
            context.Reject(
                field, $"has the host {UserText.Quote(host)}, a loopback, link-local, multicast or metadata address",
                "Use the name or address of another server.");
        }

        if (context.ControlPlane.Blocks(host, url.Port))
        {
            context.Reject(
                field, $"has the host {UserText.Quote(url.Authority)}, which is {ControlPlane.Description}",
                Destinations.ControlPlaneRemedy);
        }

        if (context.Objects.TrustsDestinations)
            return AllAddresses;
        var labels = host.Split('.');
        if (labels is [var name, var ns, "svc", ..] && ns == context.Owner.Namespace
            && FindClusterIPs(context, new ObjectKey(ns, name), url.Port) is { Count: > 0 } clusterIPs)
            return clusterIPs;
        if (kind == DestinationKind.Private || labels is [.., "svc"] or [.., "cluster", "local"])
        {
            context.Reject(
                field, $"has the private host {UserText.Quote(url.Authority)}",
                $"{Destinations.ConsentRemedy}, or use a port of a Service that is in the policy's namespace and has "
                    + "a cluster IP. A key set can also be in a ConfigMap.");
        }

        return null;
    }

    /// <summary>Returns the CAs that a URL's server must have in PEM format, or null for the public CAs.</summary>
    /// <param name="parent">The field that contains <c>caCertificateRef</c>.</param>
    public static string? ReadCaCertificates(PolicyContext context, PolicyConfigMapReference? reference, string parent)
    {
        if (reference is null || context.ReadConfigMap(reference, $"{parent}.caCertificateRef") is not { } text)
            return null;
        var bundle = context.Objects.ParseCaBundle(text);
        if (bundle.Problem is { } problem)
        {
            var configMap = context.GetKey(reference.Namespace, reference.Name);
            context.RejectReference(problem.Describe("ConfigMap", configMap), problem.Fix);
        }

        return bundle.Pem;
    }

    /// <summary>The Service must have the port, because with IPVS the other ports of its IP reach the node.</summary>
    private static List<Prefix> FindClusterIPs(PolicyContext context, ObjectKey service, int port)
    {
        var spec = context.Objects.FindService(service)?.Spec;
        return spec?.Ports?.Any(entry => entry.Port == port && entry.Protocol is null or "TCP") == true
            ? [.. IpAddress.ParseDistinct(spec.ClusterIPs ?? []).Select(ip => Prefix.Create(ip, ip.BitCount))]
            : [];
    }
}
