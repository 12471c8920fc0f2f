using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Policies.Foreign;

/// <summary>
/// Reports the policies of other products on the objects that Clarion serves. A target with an access control rejects
/// all traffic until its annotation <see cref="Annotations.AcknowledgeUnsupported"/> lists the policy. So does a
/// route that an access control protects on another controller's Gateway. An Ingress's annotation for a sign-in also
/// blocks the object.
/// </summary>
/// <param name="getIndex">Returns the policies of a namespace.</param>
internal sealed class ForeignPolicyBinder(Func<string, ForeignPolicyIndex> getIndex, TrackedObjects objects)
{
    /// <summary>The number of policies that one message describes.</summary>
    private const int MaxReportedPolicies = 8;

    /// <summary>The number of fields that a message names for one policy.</summary>
    private const int MaxReportedFields = 4;

    /// <summary>Adds the effects on a Gateway or ListenerSet to its TrafficPolicies.</summary>
    public TargetPolicies Bind(string kind, ObjectMeta metadata, IEnumerable<Listener> listeners, TargetPolicies own) =>
        Bind(kind, metadata, listeners.Select(listener => listener.Name), null, own);

    /// <summary>Adds the effects on a route to its TrafficPolicies.</summary>
    /// <param name="otherParents">The route's parentRefs that are not Clarion's.</param>
    public TargetPolicies BindRoute(
        string kind, IRoute route, IEnumerable<string?> ruleNames, IEnumerable<ParentReference> otherParents,
        TargetPolicies own)
    {
        var inherited = new OtherParentControls(kind, route, otherParents, getIndex, objects);
        return Bind(kind, route.Metadata, ruleNames, inherited, own);
    }

    private static string Describe(ForeignAttachment attachment) =>
        $"{attachment.Kind.Product}'s {attachment.Kind.Resource.Kind} {attachment.Policy}";

    private static string GetHint(ForeignAttachment attachment, PolicyTarget target) =>
        $"add {attachment.Acknowledgment} to annotation {Annotations.AcknowledgeUnsupported} of the {target.Kind}.";

    /// <param name="parent">The other controller's parent that the policy targets, or null.</param>
    private static Diagnostic ReportBlocked(
        ForeignAttachment attachment, PolicyTarget scope, PolicyTarget? parent = null)
    {
        var fields = attachment.AccessControls.Take(MaxReportedFields).Select(path => $"spec.{path}").ToList();
        var suffix = fields.Count > 0 ? $" ({string.Join(", ", fields)})" : "";
        if (parent is not null)
            suffix += $", which protects it on {parent}";
        return RoutingReason.ForeignPolicyBlocksTraffic.ToDiagnostic(
            $"All traffic of {scope} is rejected because Clarion cannot enforce {Describe(attachment)}{suffix}.",
            $"Configure the same protection in Clarion, and then {GetHint(attachment, scope)}");
    }

    private static Diagnostic ReportIgnored(ForeignAttachment attachment, PolicyTarget scope) =>
        RoutingReason.ForeignPolicyIgnored.ToDiagnostic(
            $"{Describe(attachment)} has no effect on the traffic that Clarion serves for {scope}.",
            $"Configure the settings that you need in Clarion, and then {GetHint(attachment, scope)}");

    private static Diagnostic ReportAcknowledged(ForeignAttachment attachment) =>
        RoutingReason.SettingAcknowledged.ToDiagnostic(
            $"{Describe(attachment)} is acknowledged and is not enforced.");

    /// <param name="selected">The target or its parent, for which there are too many selectors.</param>
    private static Diagnostic ReportTooManySelectors(PolicyTarget target, PolicyTarget selected) =>
        RoutingReason.ForeignPolicyBlocksTraffic.ToDiagnostic(
            $"All traffic of {target} is rejected because other products' policies in namespace "
                + $"{selected.Key.Namespace} have more than {ForeignPolicyIndex.MaxSelectors} targetSelectors for "
                + $"{selected.Kind}s.",
            "Delete some of the policies, or use targetRefs.");

    /// <param name="sections">The names of the object's listeners or rules.</param>
    /// <param name="otherParents">The access controls on a route's other parents, or null for another kind.</param>
    private TargetPolicies Bind(
        string kind, ObjectMeta metadata, IEnumerable<string?> sections, OtherParentControls? otherParents,
        TargetPolicies own)
    {
        var index = getIndex(metadata.Key.Namespace);
        var attachments = index.Find(kind, metadata);
        var inherited = otherParents?.Controls ?? [];
        var target = new PolicyTarget(kind, metadata.Key);
        var overLimit =
            index.HasTooManySelectors(kind, metadata.Key.Namespace) ? target : otherParents?.UncheckedParent;
        var misplaced = MistakenSignIns.FindMisplaced(kind, metadata);
        if (attachments.Count + inherited.Count == 0 && overLimit is null && misplaced is null)
            return own;

        var sectionNames = sections.ToList();
        var acknowledged = (metadata.Annotations?.GetValueOrDefault(Annotations.AcknowledgeUnsupported) ?? "")
            .Split(',', StringSplitOptions.TrimEntries).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var open = attachments.FindAll(entry => !acknowledged.Contains(entry.Acknowledgment));
        var blocking = open.FindAll(entry => entry.ControlsAccess);
        var blockingParents = inherited.FindAll(entry => !acknowledged.Contains(entry.Attachment.Acknowledgment));
        var warnings = blocking.Select(entry => ReportBlocked(entry, GetScope(entry)).AtField(GetField(entry)))
            .Concat(blockingParents.Distinct().Select(entry => ReportBlocked(entry.Attachment, target, entry.Parent)))
            .Concat(open.Where(entry => !entry.ControlsAccess)
                .Select(entry => ReportIgnored(entry, GetScope(entry)).AtField(GetField(entry))));
        var deniedScopes = blockingParents.Count > 0 ? [target] : blocking.Select(GetScope);
        if ((overLimit is { } selected ? ReportTooManySelectors(target, selected) : misplaced) is { } error)
        {
            warnings = warnings.Prepend(error);
            deniedScopes = [target];
        }

        var all = attachments.Concat(inherited.Select(entry => entry.Attachment));
        var reported = warnings.Any() ? warnings : all.Select(ReportAcknowledged);
        var diagnostics = RoutingDiagnostics.ForObject(kind, metadata.Key, reported.Take(MaxReportedPolicies));
        var denials = deniedScopes.Distinct().Select(PolicyBinding.CreateForeignDenial);
        return new TargetPolicies([.. own.Bindings, .. denials])
        {
            ForeignReport = new ForeignPolicyReport(metadata.Uid, diagnostics),
        };

        string GetField(ForeignAttachment entry)
        {
            if (GetScope(entry).Section is not { } section)
                return "";
            var position = sectionNames.IndexOf(section);
            return kind is "Gateway" or "ListenerSet"
                ? RoutingDiagnostics.GetListenerField(position)
                : RoutingDiagnostics.GetRuleField(position);
        }

        // As with a TrafficPolicy, a renamed listener or rule must not lose its protection.
        PolicyTarget GetScope(ForeignAttachment entry) => sectionNames.Contains(entry.Target.SectionName)
            ? target with { Section = entry.Target.SectionName }
            : target;
    }
}
