using Clarion.Api.Vocabulary;
using Clarion.Health.Addresses;
using Clarion.Health.Facts;
using Clarion.Model.Services;
using Clarion.Model.Validation;
using Clarion.Placement.Reasons;

namespace Clarion.Health.General;

/// <summary>Checks that a Service has an IP, and reports the annotations that have no effect.</summary>
internal sealed class ServiceRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckService(ObservedService service, ObservedCluster cluster)
    {
        // AddressRules names a controller that removes the IP.
        var isExplained = AddressRules.IsClearedByOtherController(service)
            && !cluster.Input.AllocationFailures.ContainsKey(service.Name);
        if (service.Request.AssignedAddresses.IsEmpty && !isExplained)
            yield return DescribeMissingAddress(service, cluster) with { IsBlocking = true };

        var request = service.Request;
        if (request.Warning is { } warning)
            yield return DescribeWarning(warning);
        if (request.ForeignRequest?.DescribeMismatch(request, request.AssignedAddresses) is { } mismatch)
        {
            var reason = HealthReasons.Catalog[HealthReason.ForeignRequestNotApplied];
            yield return DescribeWarning(mismatch with { Reason = reason });
        }

        var metadata = service.Resource.Metadata;
        foreach (var ineffective in ForeignAnnotationParser.FindIneffective(request, metadata.Annotations))
            yield return DescribeWarning(ineffective);
        foreach (var name in Annotations.GetUnknownServiceAnnotations(metadata))
        {
            yield return CreateIgnored($"Unknown annotation \"{name}\" has no effect",
                "Correct the name. https://clarion-lb.dev/reference/annotations/ lists the supported annotations.");
        }

        foreach (var name in (metadata.Annotations?.Keys ?? []).Order(StringComparer.Ordinal))
        {
            if (ForeignAnnotations.FindProduct(name) is { } product && !ForeignAnnotations.IsSupported(name))
                yield return DescribeForeignAnnotation(name, product);
        }
    }

    private static HealthFinding CreateIgnored(string detail, string fix) =>
        DescribeWarning(ValidationReason.SettingIgnored.ToWarning(default, "", detail, fix));

    private static HealthFinding DescribeWarning(Diagnostic warning) => new(warning, CauseRank.Configuration);

    /// <summary>Repeats the controller's explanation of a missing IP, if there is one.</summary>
    private static HealthFinding DescribeMissingAddress(ObservedService service, ObservedCluster cluster)
    {
        if (cluster.Input.AllocationFailures.TryGetValue(service.Name, out var cause))
            return new HealthFinding(cause, CauseRank.Allocation) { Effect = DiagnosticEffect.Down };

        var reason = PlacementReasons.Catalog[PlacementReason.NoAddress];
        var diagnostic = new Diagnostic(reason, $"Service {service.Name} has no load balancer IP")
        {
            Cause = "No load balancer IP is assigned",
            Fix = "Wait a few seconds, and then check the controller log.",
        };
        return new HealthFinding(diagnostic, CauseRank.Allocation) { Effect = DiagnosticEffect.Down };
    }

    private static HealthFinding DescribeForeignAnnotation(string name, string product)
    {
        var fix = FindEquivalent(name) is { } equivalent ? $"Use {equivalent} instead." : "Remove the annotation.";
        return CreateIgnored($"Annotation \"{name}\" configures {product} and has no effect in Clarion", fix);
    }

    private static string? FindEquivalent(string name) => name switch
    {
        "purelb.io/addresses" or "projectcalico.org/loadBalancerIPs" or "eip.openelb.kubesphere.io/v1alpha1"
            => $"{Annotations.MetalLbPrefix}loadBalancerIPs",
        "kube-vip.io/ignore" => "spec.loadBalancerClass",
        "kube-vip.io/serviceInterface" or "kube-vip.io/serviceVLAN" => "spec.interfaces of an L2Advertisement",
        "purelb.io/allow-shared-ip" => $"{Annotations.MetalLbPrefix}allow-shared-ip",
        "purelb.io/service-group" or "eip.openelb.kubesphere.io/v1alpha2" or "projectcalico.org/ipv4pools"
            or "projectcalico.org/ipv6pools"
            => $"{Annotations.MetalLbPrefix}address-pool",
        _ => null,
    };
}
