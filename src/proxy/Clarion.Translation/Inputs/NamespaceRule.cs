using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Primitives.Selectors;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Inputs;

/// <summary>Determines the namespaces from which routes or ListenerSets may attach.</summary>
internal sealed class NamespaceRule
{
    private readonly string from;
    private readonly string ownerNamespace;
    private readonly Selector? selector;

    /// <param name="rule">
    /// The <c>namespaces</c> field of <c>allowedRoutes</c> or <c>allowedListeners</c>, or null if it is not set.
    /// </param>
    /// <param name="ownerNamespace">The namespace of the object that contains the field.</param>
    /// <param name="defaultFrom">The default for <c>from</c>.</param>
    public NamespaceRule(RouteNamespaces? rule, string ownerNamespace, string defaultFrom)
    {
        from = rule?.From ?? defaultFrom;
        this.ownerNamespace = ownerNamespace;

        // An invalid selector matches nothing. Ignoring only its invalid parts could match every namespace.
        if (rule?.Selector is { } labels)
            selector = LabelSelectorParser.ParseOrNull(labels);
    }

    /// <summary>Returns a warning if a rule's selector is unused, missing or invalid, or null otherwise.</summary>
    /// <param name="field">The field that contains the rule, such as <c>allowedRoutes</c>.</param>
    public static Diagnostic? Validate(RouteNamespaces? rule, string field)
    {
        if (rule is { From: not "Selector", Selector: not null })
        {
            return RoutingReason.SettingIgnored.ToDiagnostic(
                $"{field}.namespaces.selector has no effect, because from is not Selector.",
                "Set from to Selector, or remove the selector.");
        }

        if (rule?.From != "Selector" || new NamespaceRule(rule, "", "").selector is not null)
            return null;
        return RoutingReason.SettingIgnored.ToDiagnostic(
            $"{field}.namespaces.selector is missing or invalid, so it allows no namespace.",
            "Use valid label names and values, and the operators In, NotIn, Exists or DoesNotExist.");
    }

    /// <param name="getNamespaceLabels">
    /// Returns the labels of a namespace, or null if the namespace does not exist.
    /// </param>
    public bool Allows(string ns, Func<string, LabelSet?> getNamespaceLabels) => from switch
    {
        "All" => true,
        "Same" => ns == ownerNamespace,
        "Selector" => selector is not null && getNamespaceLabels(ns) is { } labels && selector.Matches(labels),
        _ => false,
    };
}
