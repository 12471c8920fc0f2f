using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Merges the specs of all Ingresses on one host of one class into listeners. <see cref="HostRules"/> creates the
/// rules, and this class decides the settings of connections.
/// </summary>
internal sealed class IngressHost
{
    private const string Passthrough = $"Annotation {NginxAnnotations.Prefix}ssl-passthrough";

    private readonly IngressClassState ingressClass;

    /// <param name="findHost">Returns a host of the class with all its Ingresses.</param>
    public IngressHost(IngressClassState ingressClass, SharedHost shared, Func<string, SharedHost> findHost)
    {
        this.ingressClass = ingressClass;
        Shared = shared;
        var stream = SelectPassthrough();
        Certificates = new HostCertificates(ingressClass, shared, findHost, needsCertificate: stream is null);
        var rules = new HostRules(shared, findHost, Certificates.RequiresTls);
        ShadowedPaths.Report(shared, rules.Rules);
        Backends = rules.Canaries.Backends;
        Policies = rules.Parts;

        // A TLS entry alone creates no listener, because the listener would take the host away from a wildcard.
        if (shared.Owner is null && Host.Length > 0 && rules.Rules.Count == 0)
            return;
        var listener = new GatewayListener(Host, Host, rules.Rules, Certificates.Names)
        {
            Policies = rules.RedirectsToHttps ? [IngressNames.HttpsRedirectPolicy] : null,
            Tls = ingressClass.Tls,
            UsesNginxPaths = shared.Owner is { IsNginxClass: true },
        };
        Part = AddClientValidation(listener);
        if (stream is not null)
        {
            Part = Part with
            {
                TlsListener = new GatewayListener(Host, Host, []) { Streams = [stream], IsPassthrough = true },
            };
        }

        var aliasSource = AliasSource.Select(shared);
        if (aliasSource == shared)
        {
            AliasPart = Part;
        }
        else if (aliasSource is not null)
        {
            // Merely removing rules would expose a protected path that has lost a conflict with one of them.
            var reduced = new IngressHost(ingressClass, aliasSource, findHost);
            AliasPart = reduced.Part;
            Backends = [.. Backends, .. reduced.Backends];
            Policies = [.. Policies.UnionBy(reduced.Policies, part => part.Key)];
        }
    }

    public SharedHost Shared { get; }

    public HostCertificates Certificates { get; }

    /// <summary>The listeners, or null if the host has neither an owner nor the guard of a canary.</summary>
    public HostPart? Part { get; }

    /// <summary>The listeners that server aliases copy, or null if there is no alias or they are too large.</summary>
    public HostPart? AliasPart { get; }

    /// <inheritdoc cref="HostRules.Parts"/>
    public IReadOnlyList<SnapshotPart> Policies { get; }

    /// <inheritdoc cref="CanaryRouting.Backends"/>
    public IReadOnlyList<Backend> Backends { get; }

    private string Host => Shared.Host;

    private static PathSpec? FindRootPath(IngressState ingress, string host) =>
        ingress.GetSpec(host).Paths.Find(path => path.Stem.Length == 0) ?? ingress.DefaultBackend;

    private static bool IsAcmeRule(HttpRule rule) => PathSpec.IsAcmePath(rule.Matches[0].Path!.Value!);

    private HostPart AddClientValidation(GatewayListener listener)
    {
        if (Shared.ClientValidator is not { } validator)
            return new HostPart(ingressClass.Gateway, listener);
        if (validator.ClientValidation is not { } validation)
        {
            // The other Ingresses of the host rely on the validation too.
            foreach (var other in Shared.WithRules.Where(state => !state.ValidatesClients))
            {
                Shared.Report(
                    other, RoutingReason.IngressConflict,
                    $"All requests for {Shared.Description} are rejected while the auth-tls annotations of Ingress "
                        + $"{validator.Key} cannot be enforced.",
                    "Resolve the problems of that Ingress.");
            }

            return new HostPart(ingressClass.Gateway, listener with { Policies = [IngressNames.DenyAllPolicy] });
        }

        // Cleartext requests have no certificate. Without rules, they cannot reach a backend even if they skip the
        // redirect, as ACME challenges and the requests of trusted proxies do.
        var isOptional = validation.Options!.SubjectPattern is null
            && (validation.AllowsInsecureFallback || validation.Options.AllowsMissingCertificate);
        var cleartext = isOptional
            ? listener
            : listener with
            {
                Rules = [.. listener.Rules.Where(IsAcmeRule)],
                Policies = [IngressNames.HttpsRedirectPolicy],
            };
        return new HostPart(ingressClass.Gateway, cleartext)
        {
            TlsListener = listener with { ClientValidation = validation },
        };
    }

    /// <returns>The rule for the host's TLS connections, or null if the proxy terminates them.</returns>
    private StreamRule? SelectPassthrough()
    {
        IngressState? winner = null;
        foreach (var ingress in Shared.WithRules.Where(state => state.Settings.IsPassthrough))
        {
            if (!Shared.ControlsTls(ingress))
            {
                Shared.ReportOtherOwner(ingress, Passthrough);
            }
            else if (Host.Length == 0 || FindRootPath(ingress, Host) is null)
            {
                Shared.Report(
                    ingress, RoutingReason.SettingIgnored, $"{Passthrough} is not used for {Shared.Description}.",
                    "Add a rule with a host and the path \"/\".");
            }
            else
            {
                winner ??= ingress;
            }
        }

        return winner is null ? null : CreateStream(winner);
    }

    private StreamRule CreateStream(IngressState ingress)
    {
        var others = Shared.WithRules.Concat(Shared.Canaries.Select(entry => entry.Ingress))
            .Where(other => other != ingress && !Shared.IsSolver(other));
        foreach (var other in others)
        {
            Shared.Report(
                other, RoutingReason.IngressConflict,
                $"The Ingress receives no HTTPS requests for {Shared.Description}, because Ingress {ingress.Key} uses "
                    + "ssl-passthrough.",
                "Use another host.");
        }

        var control = FindUnenforceableControl(ingress);
        if (control is not null)
        {
            Shared.Report(
                ingress, RoutingReason.UnsupportedValue,
                $"TLS connections for {Shared.Description} are closed, because {control} cannot be enforced with "
                    + "ssl-passthrough.",
                "Remove ssl-passthrough or the access control.");
        }

        if (control is not null || !ingress.IsUsable)
            return new StreamRule(ingress.Name, [""], []) { Policies = [IngressNames.DenyAllPolicy] };
        var path = FindRootPath(ingress, Host)!;
        return new StreamRule(ingress.Name, [""], [ingress.CreateBackend(path)])
        {
            Policies = [.. ingress.Policies!.GetNames(path), .. ingress.PolicyParts.Select(part => part.Name)],
        };
    }

    /// <summary>The parser has already reported the annotations of the Ingress itself.</summary>
    private string? FindUnenforceableControl(IngressState ingress)
    {
        if (Shared.FindProtectedSibling(ingress) is { } sibling)
            return $"an access control of Ingress {sibling.Key}";
        var ownControls =
            from binding in ingress.TrafficPolicies.ForObject
            from entry in binding.Fields
            where (entry.IsAccessControl && entry.Needs.HasFlag(TargetFeatures.Http)) || entry.Name == "directResponse"
            select $"spec.{entry.Name} of TrafficPolicy {binding.Policy.Key}";
        var classControls =
            from binding in ingressClass.Policies.ForObject
            from entry in binding.Fields
            where entry.IsAuthentication
            select $"spec.{entry.Name} of the default policy of IngressClass {ingressClass.Name}";
        return ownControls.Concat(classControls).FirstOrDefault();
    }
}
