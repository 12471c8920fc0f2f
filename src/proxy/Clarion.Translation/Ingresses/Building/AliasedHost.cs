using Clarion.Api.Gateways;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Ordering;
using Clarion.Translation.Ingresses.Parsing;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Building;

/// <summary>
/// Decides whether a hostname is served by its own rules or as an alias, which repeats the rules and settings of its
/// source. As in nginx, a rule takes precedence over an alias. Among aliases, that of the oldest Ingress wins.
/// </summary>
internal sealed class AliasedHost
{
    private readonly string name;
    private readonly Func<string, IngressHost?> findHost;

    /// <summary>The Ingresses that have a spec for the hostname itself, or null.</summary>
    private readonly IngressHost? own;

    /// <param name="ingresses">The Ingresses that have the hostname as an alias, oldest first.</param>
    /// <param name="findHost">Returns a host of the class, or null if no Ingress names it.</param>
    public AliasedHost(string name, List<IngressState> ingresses, Func<string, IngressHost?> findHost)
    {
        this.name = name;
        this.findHost = findHost;
        own = findHost(name);
        if (SelectAlias(ingresses) is { } winner)
        {
            Part = CreateAlias(winner);
            foreach (var canary in own?.Host.Canaries ?? [])
                Report(canary, $"Host {name} is not served, because it is an alias of Ingress {winner.Key}.");
            return;
        }

        Part = own?.Part;
        Problems.InsertRange(0, own?.Problems ?? []);

        // The requests for a protected alias that is not served must not reach a wildcard.
        if (Part is null && ingresses.Find(ingress => ingress.IsProtected) is { Class: var ingressClass })
        {
            var listener = new GatewayListener(name, name, [], ingressClass.DefaultCertificates);
            Part = new HostPart(ingressClass.Gateway, listener with { Tls = ingressClass.Tls });
        }
    }

    /// <inheritdoc cref="own"/>
    public IngressHost? Own => own;

    /// <summary>The listeners, or null if the hostname is not served.</summary>
    public HostPart? Part { get; }

    public List<IngressProblem> Problems { get; } = [];

    private ILookup<IngressState, Diagnostic> ProblemsByIngress =>
        field ??= Problems.ToLookup(problem => problem.Ingress, problem => problem.Diagnostic);

    public IEnumerable<Diagnostic> GetProblems(IngressState ingress) =>
        Problems.Count == 0 ? [] : ProblemsByIngress[ingress];

    /// <returns>The Ingress whose alias takes effect, or null.</returns>
    private IngressState? SelectAlias(List<IngressState> ingresses)
    {
        IngressState? winner = null;
        foreach (var ingress in ingresses.Where(ingress => ingress.Mode == IngressMode.Served))
        {
            var alias = ingress.GetAlias(name);
            if (winner?.GetAlias(name) == alias)
                continue;

            var cause = winner is null ? FindObstacle(alias) : $"Ingress {winner.Key} uses it";
            if (cause is null)
                winner = ingress;
            else
                Report(ingress, $"Annotation {alias.Annotation} does not add host {name}, because {cause}.");
        }

        return winner;
    }

    /// <returns>A clause with the reason why an alias cannot take effect, or null.</returns>
    private string? FindObstacle(HostAlias alias)
    {
        // A server alias would serve the guarded paths of a canary without their access controls.
        var guard = alias.IsRedirect ? null : own?.Host.Locations.FirstOrDefault();
        if ((own?.Host.Oldest ?? guard?.Ingress) is { } rival)
            return $"Ingress {rival.Key} has a rule for it";
        return alias.IsRedirect || findHost(alias.Source)!.FitsIntoAlias
            ? null
            : $"the rules for host {alias.Source} exceed the {IngressHost.MaxAliasBytes} bytes of an alias";
    }

    private HostPart CreateAlias(IngressState ingress)
    {
        var alias = ingress.GetAlias(name);
        var sourceHost = findHost(alias.Source)!;
        var source = sourceHost.Part!;
        var certificates = SelectCertificates(ingress, sourceHost);
        if (!alias.IsRedirect)
        {
            return new HostPart(source.Gateway, Rename(source.Listener))
            {
                TlsListener = source.TlsListener is { } tlsListener ? Rename(tlsListener) : null,
            };
        }

        var rule = new HttpRule(ingress.Name, [""], [new HttpRouteMatch(ingress.Root.Match)], [], [])
        {
            Policies =
                [ingress.IsUsable ? ingress.Policies!.GetHostRedirectName(alias.Source) : IngressNames.DenyAllPolicy],
            IsUnlogged = ingress.Settings.IsUnlogged,
        };
        return new HostPart(source.Gateway, Rename(new GatewayListener("", "", [rule]) { Tls = ingress.Class.Tls }));

        GatewayListener Rename(GatewayListener listener) => listener with
        {
            Name = name,
            Hostname = name,
            Certificates = certificates.Count > 0 && !listener.IsPassthrough ? certificates : null,
        };
    }

    /// <summary>Returns the certificates that are listed for the alias, followed by those of its source.</summary>
    private List<string> SelectCertificates(IngressState ingress, IngressHost source)
    {
        var listed =
            from supplier in own?.Host.Ingresses ?? []
            from secret in supplier.GetSpec(name).Secrets
            where supplier.Certificates.ContainsKey(secret)
            select IngressNames.GetCertificateKey(secret);
        var certificates = listed.Union(source.Certificates.Names ?? []).Take(HostSpec.MaxCertificates);
        var needsDefault = ingress.IsNginxClass && !listed.Any() && !source.Certificates.Covers(name);
        return [.. needsDefault ? (ingress.Class.DefaultCertificates ?? []).Union(certificates) : certificates];
    }

    private void Report(IngressState ingress, string detail) =>
        Problems.Add(new IngressProblem(ingress, RoutingReason.HostNotServed, detail, "Use another host."));
}
