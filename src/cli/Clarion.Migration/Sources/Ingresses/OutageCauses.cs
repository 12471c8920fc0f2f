using Clarion.Routing.Snapshots;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Traces the outage of a site to the Ingress that causes it, such as that of its login server.</summary>
/// <param name="verdicts">The verdicts on each site, without the causes in other Ingresses.</param>
/// <param name="reviewed">The IDs that the user has accepted.</param>
internal sealed class OutageCauses(
    IEnumerable<IngressCandidate> sites, ILookup<ObjectReport, LostSetting> verdicts, IReadOnlySet<string> reviewed)
{
    private readonly ILookup<ObjectId, ObjectReport> reports =
        sites.ToLookup(site => site.Key.ToObjectId(IngressNames.Kind), site => site.Report);

    /// <summary>Returns the verdict with its cause, if that is the outage of another Ingress.</summary>
    public LostSetting Attribute(ObjectReport site, LostSetting verdict)
    {
        // A site that the user leaves behind by its own name keeps its entry.
        if (!verdict.IsDown || reviewed.Contains(site.GetId(verdict)))
            return verdict;
        var origin = site;
        var cause = verdict;
        HashSet<ObjectReport> visited = [site];
        while (reports[cause.Diagnostic.Related].FirstOrDefault(visited.Add) is { } next
            && next.Lost.Concat(verdicts[next]).FirstOrDefault(loss => loss.IsDown) is { } outage)
        {
            origin = next;
            cause = outage;
        }

        // Of two sites that stop each other, the one that is reported later is the cause.
        if (origin == site || cause.Cause?.Input == site.Input)
            return verdict;
        return verdict with { Cause = new LossCause(origin.Input, origin.GetId(cause)) };
    }
}
