using Clarion.Schemas;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Reasons;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Reports the cases in which <c>satisfy: any</c> admits fewer clients than with ingress-nginx.</summary>
internal static class SatisfyReview
{
    private static readonly string Field = RoutingDiagnostics.GetAnnotationField($"{NginxAnnotations.Prefix}satisfy");

    /// <summary>Returns the losses of an Ingress. The differences that depend on the request become a note.</summary>
    public static List<LostSetting> FindLosses(IngressCandidate site, ClassPlan plan, SiteProbe probe)
    {
        if (!site.Settings.SatisfiesAny)
            return [];
        var hasAllowList = site.Settings.SkippedSources is not null;
        var port = probe.GetPort(site);

        // The policy Cluster is the default of both Kubernetes and ingress-nginx's chart.
        var hidesClientIP = plan.KeptServices.Exists(
            service => service.Type != "ClusterIP" && service.Spec.GetString("externalTrafficPolicy") != "Local");
        var losses = new List<LostSetting>();
        if (hasAllowList && (port with { HidesClientIP = hidesClientIP }).LoginSkipObstacle is { } obstacle)
        {
            losses.Add(LostSetting.Create(
                Field, $"The clients in the allow list must log in, because {obstacle}.",
                "Use externalTrafficPolicy Local, and list only your proxies in clientIP.trustedProxies.",
                LossImpact.StopsWorking));
        }

        if (probe.FindUnskippedProtection(site) is { } protection)
        {
            losses.Add(LostSetting.Create(
                Field, $"With satisfy: any, every client must still pass these controls: {protection}.",
                "Move those settings from the policy of the class to the Ingresses that need them.",
                LossImpact.StopsWorking));
        }

        if (hasAllowList)
        {
            site.Report.Notes.Add("With satisfy: any, a client in the allow list must still log in if it is a node, or "
                + "if it sends a header such as X-Forwarded-For and is not in clientIP.trustedProxies.");
        }

        if (site.Settings is { BasicAuth: not null, LoginCount: > 1 })
            site.Report.Notes.Add("With satisfy: any, a wrong password gets 401 even if another login would succeed.");
        return losses;
    }
}
