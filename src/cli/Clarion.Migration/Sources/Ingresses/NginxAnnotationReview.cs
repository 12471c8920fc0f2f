using Clarion.Api.Networking;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Reasons;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Reports the annotations that Clarion accepts, but that behave differently or only tune nginx.</summary>
/// <param name="ingresses">The Ingresses of one class.</param>
internal sealed class NginxAnnotationReview(IEnumerable<(Ingress Ingress, NginxSettings Settings)> ingresses)
{
    /// <summary>The unsupported annotations whose loss clients do not notice.</summary>
    private static readonly string[] UnsupportedTuning =
    [
        "enable-opentelemetry", "opentelemetry-operation-name", "opentelemetry-trust-incoming-span", "load-balance",
    ];

    private readonly ILookup<string?, (Ingress Ingress, NginxSettings Settings)> byHost = ingresses
        .SelectMany(entry => entry.Ingress.Spec.Rules, (entry, rule) => (rule.Host, Entry: entry))
        .ToLookup(use => use.Host, use => use.Entry);

    /// <summary>Returns the impact of an annotation that is ignored and does not fail closed.</summary>
    public static LossImpact GetImpact(AnnotationProblem problem) =>
        UnsupportedTuning.Any(name => problem.Annotation == NginxAnnotations.Prefix + name)
            ? LossImpact.Tuning
            : LossImpact.Setting;

    /// <summary>Returns the differences of an Ingress. Minor ones become notes instead.</summary>
    public List<LostSetting> FindDifferences(IngressCandidate site)
    {
        var (report, ingress, settings) = site;
        var losses = new List<LostSetting>();
        var neighbors = ingress.Spec.Rules.SelectMany(rule => byHost[rule.Host])
            .Where(other => !ReferenceEquals(other.Ingress, ingress));
        var newer = neighbors.Where(
            other => other.Ingress.Metadata.CreationTimestamp > ingress.Metadata.CreationTimestamp);
        var use = new AnnotationUse("", ingress, settings, neighbors.Select(other => other.Settings))
        {
            OlderNeighbors = neighbors.Except(newer).Select(other => other.Settings),
        };
        var reported = new HashSet<string>(StringComparer.Ordinal);
        foreach (var difference in NginxDifferences.Annotations)
        {
            var name = difference.Names.Split(' ').FirstOrDefault(entry => site.GetAnnotation(entry).Length > 0);
            if (name is null || !difference.Affects(use with { Value = site.GetAnnotation(name) }))
                continue;
            reported.Add(name);
            var detail = $"Annotation {name} differs. {difference.Detail}";
            var field = GetField(name);
            var problem = RoutingReason.SettingIgnored.ToDiagnostic(detail, difference.Fix);
            if (difference.IsMinor)
                report.Notes.Add($"{difference.Detail} {difference.Fix}");
            else if (difference.ChangesResponses)
                losses.Add(new LostSetting(problem with { Field = field, Effect = DiagnosticEffect.Degraded }));
            else
                losses.Add(LostSetting.Create(field, detail, difference.Fix));
        }

        foreach (var info in NginxAnnotationCatalog.All.Where(info => info.Support == AnnotationSupport.NotNeeded))
        {
            if (site.GetAnnotation(info.Name).Length == 0 || reported.Contains(info.Name))
                continue;
            losses.Add(
                LostSetting.Create(GetField(info.Name), info.Description, "No action is needed.", LossImpact.Tuning));
        }

        return losses;
    }

    private static string GetField(string name) =>
        RoutingDiagnostics.GetAnnotationField(NginxAnnotations.Prefix + name);
}
