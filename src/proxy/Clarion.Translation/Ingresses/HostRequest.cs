using System.Diagnostics.CodeAnalysis;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>One use of a host by an Ingress. Every way of receiving the traffic of a host is such a request.</summary>
/// <param name="Spec">The rules, TLS entries or default backend for the host, or null for an alias.</param>
/// <param name="Consent">The entries of the Ingress's annotation <see cref="Annotations.ShareHostsWith"/>.</param>
internal sealed record HostRequest(HostKey Key, IngressState Ingress, HostSpec? Spec, IReadOnlyList<string> Consent)
{
    private const int MaxConsentEntries = 64;

    public string Namespace => Ingress.Key.Namespace;

    /// <summary>Whether the host comes from an annotation.</summary>
    [MemberNotNullWhen(false, nameof(Spec))]
    public bool IsAlias => Spec is null;

    /// <summary>Whether the Ingress is served, and does not merely guard the host.</summary>
    public bool IsServed => Ingress.Mode == IngressMode.Served;

    /// <summary>The Ingress's TLS Secrets for the host. An alias has those of its source.</summary>
    public List<ObjectKey> Secrets => (Spec ?? Ingress.GetSpec(Ingress.GetAlias(Key.Host).Source)).Secrets;

    /// <summary>Whether the request is a rule or an alias, rather than only a TLS entry or a default backend.</summary>
    public bool IsRouting => Spec is not { HasRule: false };

    /// <summary>Whether the request is for a site. A canary and an HTTP-01 solver only accompany a site.</summary>
    public bool IsSite => IsRouting && !Ingress.IsCanary && (IsAlias || !SharedHost.IsSolver(Ingress, Spec));

    /// <summary>Whether the request can receive traffic. A rule can also consist of nothing but a host.</summary>
    public bool HasBackend => IsAlias || Spec.Paths.Count > 0 || Ingress.DefaultBackend is not null;

    /// <summary>Returns the requests of an Ingress that has its budget verdict.</summary>
    public static List<HostRequest> CreateAll(IngressState ingress)
    {
        if (ingress.Mode == IngressMode.Omitted)
            return [];
        var consent = ParseConsent(GetConsentText(ingress)) ?? [];
        return
        [
            .. ingress.Hosts.Select(spec => Create(spec.Host, spec)),
            .. ingress.Aliases.Select(alias => Create(alias.Host, null)),
        ];

        HostRequest Create(string host, HostSpec? spec) =>
            new(new HostKey(ingress.Class.Name, host), ingress, spec, consent);
    }

    /// <summary>Returns the warning about an invalid consent, which allows nothing, or null.</summary>
    public static Diagnostic? ValidateConsent(IngressState ingress) => ParseConsent(GetConsentText(ingress)) is null
        ? RoutingReason.SettingIgnored.ToDiagnostic(
            $"Annotation {Annotations.ShareHostsWith} is ignored because it has the invalid value "
                + $"{UserText.Quote(GetConsentText(ingress))}.",
            $"Use a comma-separated list of at most {MaxConsentEntries} namespaces, or \"*\".")
            .AtAnnotation(Annotations.ShareHostsWith)
        : null;

    private static string GetConsentText(IngressState ingress) =>
        ingress.Ingress.Metadata.Annotations?.GetValueOrDefault(Annotations.ShareHostsWith) ?? "";

    private static string[]? ParseConsent(string text)
    {
        if (text.AsSpan().Count(',') >= MaxConsentEntries)
            return null;
        var entries = AnnotationSyntax.Split(text);
        return entries.All(entry => entry == "*" || AnnotationSyntax.IsDnsName(entry)) ? entries : null;
    }
}
