using System.Text.Json;
using Clarion.Routing.Distribution;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Ingresses.Linking;
using Clarion.Translation.Ingresses.Ordering;
using Clarion.Translation.Ingresses.Parsing;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Ingresses.Building;

/// <summary>Builds the listeners of one host of one class.</summary>
internal sealed class IngressHost
{
    /// <summary>The limit for what one server alias copies, about 500 paths.</summary>
    public const int MaxAliasBytes = 128 * 1024;

    private readonly IngressClassState ingressClass;
    private readonly HostLinks links;
    private bool? fitsIntoAlias;

    /// <param name="findWildcard">Returns the wildcard of the same class that matches the host, or null.</param>
    public IngressHost(IngressClassState ingressClass, MergedHost host, HostLinks links, Func<MergedHost?> findWildcard)
    {
        this.ingressClass = ingressClass;
        this.links = links;
        Host = host;
        var authBackends = links.AuthServers.Values.Select(auth => auth.DnsBackend).OfType<Backend>();
        Backends = [.. links.Canaries?.Backends ?? [], .. authBackends];
        Problems = [.. LocationProblems.Find(host), .. links.Problems];
        var stream = HostPassthrough.CreateRule(host, Problems);
        Certificates = new HostCertificates(ingressClass, host, findWildcard, needsCertificate: stream is null);
        Problems.AddRange(Certificates.Problems);

        // A TLS entry alone creates no listener, because the listener would take the host away from a wildcard.
        if (host is { Oldest: null, Name.Length: > 0, Locations.Count: 0 })
            return;

        var builder = new RuleBuilder(host, AddHostPolicies(), Certificates.RequiresTls);
        var rules = builder.Build(links.Canaries);
        var redirects = Certificates.RequiresTls && host.Oldest!.Settings.Redirects.RedirectsToHttps(hasTls: true);
        Part = AddClientValidation(new GatewayListener(host.Name, host.Name, rules, Certificates.Names)
        {
            Policies = GetListenerPolicies(redirects),
            Tls = ingressClass.Tls,
            Rewrites = builder.BuildRewrites(),
            UsesNginxPaths = host.Oldest is { IsNginxClass: true },
        });
        if (stream is not null)
        {
            var listener = new GatewayListener(host.Name, host.Name, []) { Streams = [stream], IsPassthrough = true };
            Part = Part with { TlsListener = listener };
        }
    }

    public MergedHost Host { get; }

    public HostCertificates Certificates { get; }

    /// <summary>The listeners, or null if the host has neither a rule nor the guard of a canary.</summary>
    public HostPart? Part { get; }

    /// <summary>The policies that only this host and its aliases use.</summary>
    public List<SnapshotPart> Policies { get; } = [];

    /// <summary>The backends of canaries and authorization servers that the snapshot needs for this host.</summary>
    public List<Backend> Backends { get; }

    public List<IngressProblem> Problems { get; }

    /// <summary>Whether a copy of the listeners takes at most <see cref="MaxAliasBytes"/>.</summary>
    public bool FitsIntoAlias => fitsIntoAlias ??= MeasureCopy() <= MaxAliasBytes;

    private ILookup<IngressState, PathOverride> Overrides => field ??= Host.Overrides
        .Select(conflict => (Protected: conflict.Winner, Other: conflict.Loser, Precedes: true))
        .Concat(links.Enforced.Select(conflict => (Protected: conflict.Loser, Other: conflict.Winner, Precedes: false)))
        .ToLookup(
            entry => entry.Protected.Ingress,
            entry => new PathOverride(
                Host.Description, entry.Protected.Description, entry.Other.Ingress.Key, entry.Other.Description,
                entry.Precedes));

    public AuthResolution? FindAuth(IngressState ingress) => links.AuthServers.GetValueOrDefault(ingress);

    public IEnumerable<PathOverride> GetOverrides(IngressState ingress) => Overrides[ingress];

    private static bool IsAcmeRule(HttpRule rule) => PathSpec.IsAcmePath(rule.Matches[0].Path!.Value!);

    private List<string>? GetListenerPolicies(bool redirectsToHttps)
    {
        var policies = new List<string>();
        if (Host.Snippets is { Owner.Mode: IngressMode.Served, Server: { } server }
            && server.HeaderNames.Override(ingressClass.AllowsUnderscores) is { } names)
            policies.Add(HeaderNamePolicies.GetKey(names));
        if (redirectsToHttps)
            policies.Add(IngressNames.HttpsRedirectPolicy);
        return policies.Count > 0 ? policies : null;
    }

    private long MeasureCopy()
    {
        var matches = (Part?.Listener.Rules ?? []).Concat(Part?.TlsListener?.Rules ?? [])
            .SelectMany(rule => rule.Matches).ToList();
        var paths = matches.Where(match => match.Path?.Type == MatchTypes.RegexPrefix)
            .Select(match => new PathExpression(match.Path!.Value!)).Where(path => !path.IsSimple);
        var expressions = matches.SelectMany(RuleValidator.GetPatterns).Select(ParsedExpression.Get)
            .Concat(paths.Select(path => path.Parsed));
        return JsonSerializer.SerializeToUtf8Bytes(Part, SnapshotJson.Default.HostPart).Length
            + expressions.Sum(expression => expression.Bytes)
            + Host.Snippets.Rules.Where(entry => entry.Rule.Step is not null).Sum(entry => entry.Rule.ExpressionBytes);
    }

    /// <summary>Adds the access controls that depend on other Ingresses.</summary>
    /// <returns>The name of the policy for each Ingress that needs one.</returns>
    private Dictionary<IngressState, string> AddHostPolicies()
    {
        var names = new Dictionary<IngressState, string>();
        var locations = Host.Locations.Concat(Host.Services.Duplicates.SelectMany(duplicates => duplicates));
        foreach (var ingress in locations.Select(location => location.Ingress).Distinct())
        {
            var auth = FindAuth(ingress);
            if (FindHostError(ingress) is { } error)
            {
                Problems.Add(new IngressProblem(ingress, IngressErrors.AddDenial(error)));
                names.Add(ingress, IngressNames.DenyAllPolicy);
            }
            else if (auth is not null)
            {
                var key = new PartKey(PartKind.Policy, $"{ingress.Name}/auth-url {ingressClass.Name} {Host.Name}");
                var policy = new ProxyPolicy { ExternalAuth = auth.Server, LoginGroup = ingress.LoginGroup };
                Policies.Add(new SnapshotPart(key, Policy: policy));
                names.Add(ingress, key.Name);
                if (auth.Warning is { } warning)
                    Problems.Add(new IngressProblem(ingress, warning));
            }
        }

        return names;
    }

    private Diagnostic? FindHostError(IngressState ingress) => CheckClientValidation(ingress)
        ?? CheckServerSnippet(ingress) ?? FindAuth(ingress)?.Error?.AtAnnotation(IngressAuthUrl.Annotation);

    private Diagnostic? CheckClientValidation(IngressState ingress)
    {
        if (Host.ClientValidator is not { } validator || ingress is not { IsUsable: true, IsCanary: false })
            return null;
        if (validator.ClientValidation is null)
        {
            return RoutingReason.RequestsDenied.ToDiagnostic(
                $"The auth-tls annotations of Ingress {validator.Key} cannot be enforced for {Host.Description}.",
                "Resolve the problems of that Ingress.").WithRelated(IngressNames.Kind, validator.Key);
        }

        if (!ingress.ValidatesClients || ingress.ClientValidation == validator.ClientValidation)
            return null;
        return RoutingReason.RequestsDenied.ToDiagnostic(
            $"The auth-tls annotations cannot apply to {Host.Description}, because Ingress {validator.Key} has other "
                + "settings for client certificates.",
            "Use the same auth-tls annotations on all Ingresses of the host, or use another host.");
    }

    private Diagnostic? CheckServerSnippet(IngressState ingress)
    {
        var snippets = Host.Snippets;
        var isSolver =
            ingress.IsSolver(Host.Name) && ingress.GetSpec(Host.Name).Paths.TrueForAll(path => path.LeadsToSolver);
        if (snippets.Owner is not { } owner || !ingress.IsUsable || ingress.IsCanary || isSolver)
            return null;
        var subject = $"The server-snippet of Ingress {owner.Key} applies to all paths of {Host.Description}";
        if (snippets.ClosesHost)
        {
            return RoutingReason.RequestsDenied
                .ToDiagnostic($"{subject}, and cannot be enforced.", "Resolve the problems of that Ingress.")
                .WithRelated(IngressNames.Kind, owner.Key);
        }

        var changesAuthRequest = snippets.FindInherited(ingress) is not null && snippets.Server!.Shared.ChangesInput
            && ingress.Settings.ExternalAuth is not null;
        return changesAuthRequest
            ? RoutingReason.RequestsDenied.ToDiagnostic(
                $"{subject}, but cannot change the headers for the auth-url of another Ingress.",
                "Set the same server-snippet on this Ingress.")
            : null;
    }

    private HostPart AddClientValidation(GatewayListener listener)
    {
        if (Host.ClientValidator is not { } validator)
            return new HostPart(ingressClass.Gateway, listener);
        if (validator.ClientValidation is not { } validation)
            return new HostPart(ingressClass.Gateway, listener with { Policies = [IngressNames.DenyAllPolicy] });

        // Cleartext requests have no certificate. Without rules, they cannot reach a backend even if they skip the
        // redirect, as ACME challenges and the requests of trusted proxies do.
        var cleartext = Protection.Create(validation).IsOpen ? listener : listener with
        {
            Rules = [.. listener.Rules.Where(IsAcmeRule)],
            Rewrites = null,
            Policies = [IngressNames.HttpsRedirectPolicy],
        };
        return new HostPart(ingressClass.Gateway, cleartext)
        {
            TlsListener = listener with { ClientValidation = validation },
        };
    }
}
