using Clarion.Translation.Ingresses;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Reports where Clarion deliberately selects or changes paths differently from ingress-nginx.</summary>
internal static class NginxPathDifferences
{
    /// <summary>Returns the differences that affect an Ingress.</summary>
    public static IEnumerable<LostSetting> Find(IngressResult served, NginxSettings settings)
    {
        foreach (var (host, path, otherIngress, otherPath, precedes) in served.PathOverrides)
        {
            yield return LostSetting.Create("spec.rules",
                $"Requests for the {path} on {host} would have to pass the access control of this Ingress. "
                    + $"ingress-nginx sends them to the {(precedes ? "open " : "")}{otherPath} of Ingress "
                    + $"{otherIngress}.",
                precedes
                    ? "Check that their clients have access, and that they need no annotation of that Ingress, such "
                        + "as rewrite-target."
                    : "Check that their clients have access.",
                LossImpact.StopsWorking);
        }

        if (settings.Rewrite?.Target.Contains('$', StringComparison.Ordinal) == true)
        {
            yield return LostSetting.Create("metadata.annotations",
                "In the captures of rewrite-target, characters such as %2F and %40 stay encoded. ingress-nginx decodes "
                    + "them.",
                "Check that the application decodes its paths.");
        }

        if (settings.Redirects.AppRoot is not null)
        {
            yield return LostSetting.Create("metadata.annotations",
                "The redirect of app-root omits the port of the Host header. ingress-nginx keeps it.",
                "If clients use a port other than 80 or 443, redirect in the application instead.");
        }

        if (served.Ingress.Spec.Rules.Count == 0 && settings.Policy.RegexRedirect is not null)
        {
            yield return LostSetting.Create("metadata.annotations",
                "Clarion applies the redirect of an Ingress without rules. ingress-nginx ignores it.",
                "Remove the redirect annotation.");
        }
    }
}
