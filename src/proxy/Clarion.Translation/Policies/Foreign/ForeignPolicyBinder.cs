using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Policies.Foreign;

/// <summary>
/// Reports the policies of other products on the objects that Clarion serves. A target with an access control rejects
/// all traffic until its annotation <see cref="Annotations.AcknowledgeUnsupported"/> lists the policy.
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
        Bind(kind, metadata, listeners.Select(listener => listener.Name), [], own);

    /// <summary>Adds the effects on a route to its TrafficPolicies.</summary>
    /// <param name="otherParents">The route's parentRefs that are not Clarion's.</param>
    public TargetPolicies BindRoute(
        string kind, IRoute route, IEnumerable<string?> ruleNames, IEnumerable<ParentReference> otherParents,
        TargetPolicies own)
    {
        var bypassed = otherParents.Where(parent => parent.Group is null or Kinds.GatewayGroup)
            .SelectMany(parent => FindOtherControls(parent, route.Metadata.Key.Namespace)).Distinct();
        return Bind(kind, route.Metadata, ruleNames, [.. bypassed], own);
    }

    private static string Describe(ForeignAttachment attachment) =>
        $"{attachment.Kind.Product}'s {attachment.Kind.Resource.Kind} {attachment.Policy}";

    private static string GetHint(ForeignAttachment attachment, PolicyTarget target) =>
        $"add {attachment.Acknowledgment} to annotation {Annotations.AcknowledgeUnsupported} of the {target.Kind}.";

    private static Diagnostic ReportBlocked(ForeignAttachment attachment, PolicyTarget scope)
    {
        var fields = attachment.AccessControls.Take(MaxReportedFields).Select(path => $"spec.{path}").ToList();
        var suffix = fields.Count > 0 ? $" ({string.Join(", ", fields)})" : "";
        return RoutingReason.ForeignPolicyBlocksTraffic.ToDiagnostic(
            $"All traffic of {scope} is rejected because Clarion cannot enforce {Describe(attachment)}{suffix}.",
            $"Configure the same protection in Clarion, and then {GetHint(attachment, scope)}");
    }

    private static Diagnostic ReportIgnored(ForeignAttachment attachment, PolicyTarget scope) =>
        RoutingReason.ForeignPolicyIgnored.ToDiagnostic(
            $"{Describe(attachment)} has no effect on the traffic that Clarion serves for {scope}.",
            $"Configure the settings that you need in Clarion, and then {GetHint(attachment, scope)}");

    private static Diagnostic ReportBypassed(ForeignAttachment attachment, PolicyTarget parent, PolicyTarget route) =>
        RoutingReason.ForeignPolicyIgnored.ToDiagnostic(
            $"{Describe(attachment)} protects {route} on {parent}, but not on Clarion's Gateways.",
            $"Configure the same protection in Clarion, and then {GetHint(attachment, route)}");

    private static Diagnostic ReportAcknowledged(ForeignAttachment attachment) =>
        RoutingReason.SettingAcknowledged.ToDiagnostic(
            $"{Describe(attachment)} is acknowledged and is not enforced.");

    private static Diagnostic ReportTooManySelectors(PolicyTarget target) =>
        RoutingReason.ForeignPolicyBlocksTraffic.ToDiagnostic(
            $"All traffic of {target} is rejected because other products' policies in its namespace have more than "
                + $"{ForeignPolicyIndex.MaxSelectors} targetSelectors for {target.Kind}s.",
            "Delete some of the policies, or use targetRefs.");

    /// <summary>Returns the access controls that protect a route on a parent of another controller.</summary>
    private IEnumerable<(PolicyTarget Parent, ForeignAttachment Attachment)> FindOtherControls(
        ParentReference reference, string routeNamespace)
    {
        var key = new ObjectKey(reference.Namespace ?? routeNamespace, reference.Name);
        var set = reference.Kind == "ListenerSet" ? objects.ListenerSets.Find(key) : null;
        var gatewayKey = reference.Kind is null or "Gateway" ? key : set?.GetParentKey();
        var onGateway = FindControls("Gateway", gatewayKey is null ? null : objects.Gateways.Find(gatewayKey.Value));
        var onParent = (set is null ? onGateway : FindControls("ListenerSet", set)).Where(entry =>
            reference.SectionName is null
            || (entry.Attachment.Target.SectionName ?? reference.SectionName) == reference.SectionName);

        // A policy for a whole Gateway also covers the listeners of its ListenerSets.
        return set is null
            ? onParent
            : onParent.Concat(onGateway.Where(entry => entry.Attachment.Target.SectionName is null));
    }

    private IEnumerable<(PolicyTarget Parent, ForeignAttachment Attachment)> FindControls(string kind, IObject? parent)
    {
        if (parent?.Metadata is not { } metadata)
            return [];
        return getIndex(metadata.Key.Namespace).Find(kind, metadata).Where(attachment => attachment.ControlsAccess)
            .Take(ForeignPolicyIndex.MaxSelectors)
            .Select(attachment => (new PolicyTarget(kind, metadata.Key), attachment));
    }

    /// <param name="sections">The names of the object's listeners or rules.</param>
    /// <param name="bypassed">The access controls on a route's other parents. They never block traffic.</param>
    private TargetPolicies Bind(
        string kind, ObjectMeta metadata, IEnumerable<string?> sections,
        List<(PolicyTarget Parent, ForeignAttachment Attachment)> bypassed, TargetPolicies own)
    {
        var index = getIndex(metadata.Key.Namespace);
        var attachments = index.Find(kind, metadata);
        var isOverLimit = index.HasTooManySelectors(kind, metadata.Key.Namespace);
        if (attachments.Count + bypassed.Count == 0 && !isOverLimit)
            return own;

        var target = new PolicyTarget(kind, metadata.Key);
        var sectionNames = sections.ToList();
        var acknowledged = (metadata.Annotations?.GetValueOrDefault(Annotations.AcknowledgeUnsupported) ?? "")
            .Split(',', StringSplitOptions.TrimEntries).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var open = attachments.FindAll(entry => !acknowledged.Contains(entry.Acknowledgment));
        var blocking = open.FindAll(entry => entry.ControlsAccess);
        var warnings = blocking.Select(entry => ReportBlocked(entry, GetScope(entry)).AtField(GetField(entry)))
            .Concat(bypassed.Where(entry => !acknowledged.Contains(entry.Attachment.Acknowledgment))
                .Select(entry => ReportBypassed(entry.Attachment, entry.Parent, target)))
            .Concat(open.Where(entry => !entry.ControlsAccess)
                .Select(entry => ReportIgnored(entry, GetScope(entry)).AtField(GetField(entry))));
        var deniedScopes = blocking.Select(GetScope);
        if (isOverLimit)
        {
            warnings = warnings.Prepend(ReportTooManySelectors(target));
            deniedScopes = [target];
        }

        var all = attachments.Concat(bypassed.Select(entry => entry.Attachment));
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
