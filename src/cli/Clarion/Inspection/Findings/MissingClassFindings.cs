using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;

namespace Clarion.Inspection.Findings;

/// <summary>Finds the Gateways and Ingresses that no controller serves. Their status can still look good.</summary>
internal static class MissingClassFindings
{
    /// <summary>The name of the IngressClass that the chart and the manifests install.</summary>
    private const string DefaultClassName = "clarion";

    public static IEnumerable<Diagnostic> Find(ClusterView cluster, GatewayView view) =>
        view.AllGateways.SelectMany(gateway => FindForGateway(view, gateway))
            .Concat(FindForIngresses(cluster, view, view.AllIngresses));

    public static IEnumerable<Diagnostic> FindForGateway(GatewayView view, Api.Gateways.Gateway gateway)
    {
        var name = gateway.Spec.GatewayClassName;
        if (!view.IsListed("GatewayClass") || view.GatewayClasses.Any(item => item.Metadata.Name == name))
            yield break;
        yield return Finding.Create(
            DiagnosticSeverity.Error, FindingReason.ClassNotFound, gateway.Metadata.Key.ToObjectId("Gateway"),
            $"GatewayClass \"{name}\" does not exist, so no controller serves the Gateway or updates its status");
    }

    /// <summary>
    /// Checks the Ingresses that Clarion does not serve. Some controllers work without an IngressClass or write no
    /// address. Either is only a notice if there are signs of another controller, unless the class or a stale address
    /// points to Clarion.
    /// </summary>
    public static IEnumerable<Diagnostic> FindForIngresses(
        ClusterView cluster, GatewayView view, IEnumerable<Ingress> ingresses)
    {
        if (!view.IsListed("IngressClass"))
            yield break;
        var selector = view.IngressSelector;
        var heldAddresses = cluster.Snapshot.Services.Items.SelectMany(service => GetIps(service.Status.LoadBalancer))
            .ToHashSet();
        var hasOtherController = view.IngressClasses.Any(item => item.Spec.Controller != ControllerNames.Ingress)
            || view.AllIngresses.Any(item => selector.Find(selector.GetRequestedName(item)) is null
                && item.Status.LoadBalancer.Ingress is { Count: > 0 });
        foreach (var ingress in ingresses)
        {
            var name = selector.GetRequestedName(ingress);
            if (selector.Find(name) is not null)
                continue;
            var subject = ingress.Metadata.Key.ToObjectId("Ingress");
            var staleAddresses = GetIps(ingress.Status.LoadBalancer).Where(IsStale).ToList();
            var otherClass = view.IngressClasses.FirstOrDefault(
                item => item.Metadata.Name == name && item.Metadata.DeletionTimestamp is null);
            var hasAddress = ingress.Status.LoadBalancer.Ingress is { Count: > 0 };
            var wasClarions = name == DefaultClassName || staleAddresses.Count > 0;
            if (otherClass is null && (wasClarions || !hasAddress || ingress.Spec.IngressClassName is not null))
            {
                var finding = Finding.Create(
                    wasClarions || !hasOtherController ? DiagnosticSeverity.Error : DiagnosticSeverity.Warning,
                    FindingReason.ClassNotFound, subject,
                    name is null
                        ? "The Ingress names no class, and the cluster has no default IngressClass"
                        : $"IngressClass \"{name}\" does not exist, so Clarion does not serve the Ingress");
                if (name == DefaultClassName)
                    finding = finding with { Related = new ObjectId("IngressClass", name), Cause = finding.Detail };
                yield return view.IsIngressEnabled
                    ? finding with { Fix = DescribeHowToServe(view, selector, name) }
                    : finding;
            }
            else if (staleAddresses is [var address, ..])
            {
                yield return Finding.Create(
                    DiagnosticSeverity.Error, FindingReason.IngressNotServed, subject,
                    $"The Ingress of class \"{name}\" shows the address {address}, which no Service has");
            }
            else if (otherClass is not null && !hasAddress && view.IsIngressEnabled)
            {
                // Clarion clears the address when it stops serving a class, for example after a rollback.
                var finding = Finding.Create(
                    DiagnosticSeverity.Warning, FindingReason.IngressNotServed, subject,
                    $"IngressClass \"{name}\" belongs to another controller, {otherClass.Spec.Controller}, "
                    + "which has not assigned an address");
                yield return finding with { Fix = DescribeHowToServe(view, selector, name) };
            }
        }

        bool IsStale(IpAddress address) => !heldAddresses.Contains(address) && cluster.FindHost(address) is null
            && cluster.Configuration.Pools.Any(pool => pool.Contains(address));
    }

    /// <summary>Explains why Clarion does not serve an Ingress.</summary>
    /// <returns>A warning if another controller can be expected to serve the Ingress, or else an error.</returns>
    public static Diagnostic DescribeUnserved(ClusterView cluster, GatewayView view, Ingress ingress)
    {
        var subject = ingress.Metadata.Key.ToObjectId("Ingress");
        var selector = view.IngressSelector;
        var name = selector.GetRequestedName(ingress);
        var fix = DescribeHowToServe(view, selector, name);
        if (selector.Find(name) is not null)
            return Create(DiagnosticSeverity.Error, "The gateway controller runs without --ingress.");
        if (FindForIngresses(cluster, view, [ingress]).FirstOrDefault() is { } finding)
            return finding.Code == nameof(FindingReason.ClassNotFound) ? finding with { Fix = fix } : finding;
        return view.IngressClasses.FirstOrDefault(item => item.Metadata.Name == name) is { } other
            ? Create(
                DiagnosticSeverity.Warning,
                $"IngressClass \"{name}\" belongs to another controller, {other.Spec.Controller}.")
            : Create(DiagnosticSeverity.Warning, "Another controller has assigned an address to the Ingress.");

        Diagnostic Create(DiagnosticSeverity severity, string detail) =>
            Finding.Create(severity, FindingReason.IngressNotServed, subject, detail) with { Fix = fix };
    }

    /// <summary>Returns the fix for an Ingress that Clarion does not serve.</summary>
    /// <param name="className">The class that the Ingress requests, or null if there is no default class.</param>
    public static string DescribeHowToServe(GatewayView view, IngressClassSelector selector, string? className)
    {
        var fix = view.IsIngressEnabled
            ? $"To serve the Ingress with Clarion, set spec.ingressClassName to {selector.Managed[^1].Metadata.Name}."
            : "Ingress is disabled in Clarion. To enable it, set the Helm value ingress.enabled=true.";
        return className switch
        {
            null => $"{fix} The Helm value ingress.defaultClass makes Clarion's class the default.",
            IngressClassSelector.NginxClassName =>
                $"{fix} The Helm value ingress.nginx.enabled makes Clarion serve all Ingresses of class nginx.",
            _ => fix,
        };
    }

    private static ImmutableArray<IpAddress> GetIps(Api.Core.LoadBalancerStatus status) =>
        IpAddress.ParseDistinct((status.Ingress ?? []).Select(entry => entry.Ip ?? ""));
}
