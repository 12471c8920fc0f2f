using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Decides whether a hostname is served by its own rules or as an alias. An alias repeats the rules and settings of its
/// source, as far as <see cref="AliasSource"/> selects them.
/// </summary>
internal sealed class AliasedHost
{
    private readonly string name;
    private readonly Func<string, IngressHost?> findHost;

    /// <summary>The rules that take precedence. Searching again for each Ingress would take quadratic time.</summary>
    private readonly Dictionary<(string Namespace, bool IsRedirect), IngressState?> siblings = [];

    /// <param name="ingresses">The owner's Ingresses that have the hostname as an alias, oldest first.</param>
    /// <param name="findHost">Returns a merged host of the class, or null if no Ingress names it.</param>
    public AliasedHost(string name, IEnumerable<IngressState> ingresses, Func<string, IngressHost?> findHost)
    {
        this.name = name;
        this.findHost = findHost;
        (IngressState Ingress, HostAlias Alias)? winner = null;
        foreach (var ingress in ingresses)
        {
            var alias = ingress.GetAlias(name);
            if (winner?.Alias == alias)
                continue;
            var cause = winner is { Ingress: var older }
                ? $"Ingress {older.Key} uses it"
                : FindObstacle(ingress, alias);
            if (cause is null)
                winner = (ingress, alias);
            else
                Report(ingress, $"Annotation {alias.Annotation} does not add host {name}, because {cause}.");
        }

        var host = findHost(name);
        if (winner is var (aliasOwner, selected))
        {
            Part = CreatePart(aliasOwner, selected, host);
            foreach (var ingress in FindRules(host))
                Report(ingress, $"Host {name} is not served, because it is an alias of Ingress {aliasOwner.Key}.");
            return;
        }

        Part = host?.Part;
        foreach (var (key, errors) in host?.Shared.Errors ?? [])
            Errors[key] = [.. errors, .. Errors.GetValueOrDefault(key) ?? []];
    }

    /// <summary>The listeners, or null if the hostname is not served.</summary>
    public HostPart? Part { get; }

    public Dictionary<ObjectKey, List<Diagnostic>> Errors { get; } = [];

    /// <summary>Returns the Ingresses with a rule for a host, including canaries.</summary>
    private static IEnumerable<IngressState> FindRules(IngressHost? host) =>
        from entry in host?.Shared.All.Concat(host.Shared.Canaries) ?? []
        where entry.Spec.HasRule
        select entry.Ingress;

    private void Report(IngressState ingress, string detail)
    {
        Errors.TryAdd(ingress.Key, []);
        Errors[ingress.Key].Add(RoutingReason.IngressConflict.ToDiagnostic(detail, "Use another host."));
    }

    /// <returns>A clause with the reason why an alias cannot take effect, or null.</returns>
    private string? FindObstacle(IngressState ingress, HostAlias alias)
    {
        if (findHost(alias.Source)?.Shared.IsOfOwner(ingress) != true)
            return $"another namespace owns host {alias.Source}";

        // As in nginx, a rule takes precedence. The alias would serve its paths without their access controls.
        var key = (ingress.Key.Namespace, alias.IsRedirect);
        if (!siblings.TryGetValue(key, out var sibling))
        {
            sibling = FindRules(findHost(name)).FirstOrDefault(other => other.Key.Namespace == key.Namespace
                && (!other.IsCanary || (other.ControlsAccess && !key.IsRedirect)));
            siblings.Add(key, sibling);
        }

        if (sibling is not null)
            return $"Ingress {sibling.Key} has a rule for it";
        return !alias.IsRedirect && findHost(alias.Source)!.AliasPart is null
            ? $"the rules of namespace {ingress.Key.Namespace} for host {alias.Source} exceed "
                + $"the {AliasSource.MaxSteps} translation steps of an alias"
            : null;
    }

    /// <param name="host">The Ingresses of the alias itself, which can supply certificates, or null.</param>
    private HostPart CreatePart(IngressState ingress, HostAlias alias, IngressHost? host)
    {
        var sourceHost = findHost(alias.Source)!;
        var source = alias.IsRedirect ? sourceHost.Part! : sourceHost.AliasPart!;
        var ownCertificates =
            from entry in host?.Shared.All ?? []
            where entry.Ingress.Key.Namespace == ingress.Key.Namespace
            from secret in entry.Spec.Secrets
            where entry.Ingress.Certificates.ContainsKey(secret)
            select IngressNames.GetName(secret);
        List<string> certificates =
            [.. ownCertificates.Union(source.Listener.Certificates ?? []).Take(HostCertificates.MaxCertificates)];
        if (ingress.IsNginxClass && !ownCertificates.Any() && !sourceHost.Certificates.Covers(name))
            certificates = [.. (ingress.Class.DefaultCertificates ?? []).Union(certificates)];
        if (!alias.IsRedirect)
        {
            return new HostPart(source.Gateway, Rename(source.Listener))
            {
                TlsListener = source.TlsListener is { } tlsListener ? Rename(tlsListener) : null,
            };
        }

        var rule = new HttpRule(ingress.Name, [""], [new HttpRouteMatch(new HttpPathMatch("PathPrefix", "/"))], [], [])
        {
            Policies = [ingress.IsUsable ? ingress.Policies!.GetHostRedirectName(alias.Source) : ingress.Name],
        };
        return new HostPart(source.Gateway, Rename(new GatewayListener("", "", [rule]) { Tls = ingress.Class.Tls }));

        GatewayListener Rename(GatewayListener listener) => listener with
        {
            Name = name,
            Hostname = name,
            Certificates = certificates.Count > 0 && !listener.IsPassthrough ? certificates : null,
        };
    }
}
