using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Ingresses.Parsing;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>The hosts and settings of one of Clarion's Ingresses, before any of its references is resolved.</summary>
internal class DeclaredIngress
{
    private readonly AdmittedHosts admitted;
    private Dictionary<string, HostAlias>? aliasesByHost;

    /// <param name="requestedClass">The class name that the Ingress requests, which can be <c>nginx</c>.</param>
    public DeclaredIngress(
        Ingress ingress, IngressClassState ingressClass, string requestedClass, PolicyBinder binder,
        TrackedObjects objects)
    {
        IsNginxClass = ingressClass.IsNginxCompatible || requestedClass == IngressClassSelector.NginxClassName;
        Parsed = new ParsedIngress(ingress, IsNginxClass, ingressClass.IgnoresPassthrough);
        Class = ingressClass;
        Name = IngressNames.GetName(Key);
        WritesStatus = requestedClass == ingressClass.Name || ingressClass.WritesStatusOfOtherClasses;
        Settings = Parsed.Settings;
        if (ingressClass.ForcesSsl && Settings.Redirects.ForcesSsl is null)
            Settings = Settings with { Redirects = Settings.Redirects with { ForcesSsl = true } };
        if (!ingressClass.RedirectsTlsHosts && Settings.Redirects.SslRedirect is null)
            Settings = Settings with { Redirects = Settings.Redirects with { SslRedirect = false } };

        // A mistyped value must not publish a canary without the access controls of its main Ingress.
        IsCanary = Settings.Canary is not null || FindProblem("canary")?.Kind == AnnotationProblemKind.InvalidValue;
        var features = IsCanary ? TargetFeatures.None : TargetFeatures.HttpRoute;
        TrafficPolicies = binder.Bind(IngressNames.Kind, Key, features, _ => null);
        LoginSkip = objects.CreateLoginSkip(Settings.SkippedSources);
        if (Settings.SignIn is { } users)
        {
            var policy = new ProxyPolicy { SignIn = new SignInRule(users, LoginSkip), LoginGroup = LoginGroup };
            SignIn = new PolicyPart($"{Name}/signin", policy, []);
        }

        Overrides = IsCanary ? default : ClassDefaults.FindOverrides(Class, Settings);
        DeclaresProtection = !Class.MinimumProtection.Covers(GetProtection(DeclaredControls, null).WithClass);

        // A mistyped value must not keep a protected expression from matching its requests.
        if (DeclaresProtection && FindProblem("use-regex")?.Kind == AnnotationProblemKind.InvalidValue)
            Settings = Settings with { UsesRegex = true, DeclaresRegex = true };
        Spec = new IngressReader(ingress, IsNginxClass, Settings.UsesRegex, Class.Tenancy);
        admitted = new AdmittedHosts(
            Class.Tenancy, Key.Namespace, Spec.Hosts.Values, IsCanary ? NginxSettings.Empty : Settings);
    }

    public ParsedIngress Parsed { get; }

    public Ingress Ingress => Parsed.Ingress;

    public ObjectKey Key => Ingress.Metadata.Key;

    /// <summary>The creation time, or null for a manifest.</summary>
    public DateTimeOffset? CreatedAt => Ingress.Metadata.CreationTimestamp;

    public ResourceId Id => new(IngressNames.Kind, Key);

    /// <summary>The route of the Ingress's rules, and the start of the names of its policies.</summary>
    public RouteId Name { get; }

    public IngressClassState Class { get; }

    /// <summary>Whether the Ingress has the class <c>nginx</c> or a class that is compatible with it.</summary>
    public bool IsNginxClass { get; }

    /// <summary>False if the status is left to ingress-nginx.</summary>
    public bool WritesStatus { get; }

    public NginxSettings Settings { get; }

    /// <summary>Whether the Ingress only receives requests of another Ingress, and has no rules itself.</summary>
    public bool IsCanary { get; }

    /// <summary>Whether the rules have neither a backend nor the login of the annotations.</summary>
    public bool OnlyRedirects => IsNginxClass && Settings.RedirectsAll && !RootLocation.IsCatchAll(this);

    public TargetPolicies TrafficPolicies { get; }

    /// <summary>The clients that skip the login of the annotations, or null.</summary>
    public LoginSkip? LoginSkip { get; }

    /// <summary>The <see cref="ProxyPolicy.LoginGroup"/> of the annotated logins.</summary>
    public string? LoginGroup => Settings is { SatisfiesAny: true, LoginCount: > 1 } ? Name.Text : null;

    /// <summary>The annotated sign-in, or null. It follows the TrafficPolicies, which can have its provider.</summary>
    public PolicyPart? SignIn { get; }

    /// <summary>The TrafficPolicies and <see cref="SignIn"/>, from the lowest precedence to the highest.</summary>
    protected IEnumerable<PolicyPart> PartsAfterAnnotations =>
        TrafficPolicies.ForObject.Select(binding => binding.Part).Append(SignIn).OfType<PolicyPart>();

    /// <summary>The controls of the class that the annotations replace on all paths of the Ingress.</summary>
    public OverridableControls Overrides { get; }

    /// <summary>All hosts and paths, including those that the namespace may not use.</summary>
    public IngressReader Spec { get; }

    /// <summary>The hosts that the namespace may use.</summary>
    public IReadOnlyList<HostSpec> Hosts => admitted.Hosts;

    /// <summary>The aliases that the namespace may use.</summary>
    public IReadOnlyList<HostAlias> Aliases => admitted.Aliases;

    /// <summary>Whether the Ingress has a rule for a host that is not assigned to its namespace.</summary>
    public bool HasRejectedRule => admitted.HasRejectedRule;

    /// <summary>The errors for the hosts and aliases that the namespace may not use.</summary>
    public IReadOnlyList<Diagnostic> HostErrors => admitted.Errors;

    /// <inheritdoc cref="IngressReader.DefaultBackend"/>
    public PathSpec? DefaultBackend => Spec.DefaultBackend;

    /// <inheritdoc cref="IngressReader.Root"/>
    public PathSpec Root => Spec.Root;

    /// <summary>Whether the Ingress is stricter than its class, even if all its references can be resolved.</summary>
    public bool DeclaresProtection { get; }

    /// <summary>Whether the Ingress fails closed because of another proxy's annotation.</summary>
    public bool HasForeignAccessControl => Settings.Problems.Any(problem =>
        problem.FailsClosed && IngressAnnotationPrefixes.FindUnsupportedProduct(problem.Annotation) is not null);

    /// <summary>Whether <c>server-snippet</c> has a part that could restrict access and is not in effect.</summary>
    public bool HasUnsupportedServerSnippet => FindProblem(NginxSnippet.Server)?.FailsClosed == true;

    /// <summary>Whether the Ingress requests client certificates, even if its settings are unusable.</summary>
    public bool ValidatesClients => Settings.ClientValidation is not null
        || (!Settings.IsPassthrough && FindProblem("auth-tls-secret")?.FailsClosed == true);

    /// <summary>The problems of the annotations, with the effect that each has on this Ingress.</summary>
    public IEnumerable<Diagnostic> AnnotationErrors => Settings.Problems.Select(CreateError);

    /// <summary>The access controls of the annotations. Until it is resolved, a login admits no client.</summary>
    protected ProxyPolicy DeclaredControls =>
        Settings is { BasicAuth: null, ExternalAuth: null, ClientValidation: null }
            ? Settings.Policy with { Overrides = Overrides }
            : ProxyPolicy.DenyAll;

    public HostSpec GetSpec(string host) => Spec.Hosts[host];

    /// <summary>Returns the paths on one of the Ingress's hosts, followed by the default backend.</summary>
    public IEnumerable<PathSpec> GetPaths(HostSpec host) =>
        DefaultBackend is { } fallback ? host.Paths.Append(fallback) : host.Paths;

    /// <summary>Returns whether the Ingress serves only HTTP-01 challenges on a host, as cert-manager's do.</summary>
    public bool IsSolver(string host) => DefaultBackend is null
        && GetSpec(host).Paths is { Count: > 0 } paths && paths.TrueForAll(path => PathSpec.IsAcmePath(path.Path));

    /// <summary>Returns the entry of <see cref="Aliases"/> for a hostname.</summary>
    public HostAlias GetAlias(string host)
    {
        aliasesByHost ??= Aliases.ToDictionary(alias => alias.Host, StringComparer.Ordinal);
        return aliasesByHost[host];
    }

    /// <summary>Returns the clients that the Ingress admits, without and with the requirements of its class.</summary>
    protected (Protection Own, Protection WithClass) GetProtection(ProxyPolicy annotations, ClientValidation? clients)
    {
        List<ProxyPolicy> own = [annotations, .. PartsAfterAnnotations.Select(part => part.Policy)];
        var certificates = Protection.Create(clients);
        return (
            Protection.Create(own).And(certificates),
            Protection.Create([.. Class.DefaultPolicies, .. own]).And(certificates));
    }

    /// <summary>Adds to the parser's warning the effect that the annotation has on this Ingress.</summary>
    private Diagnostic CreateError(AnnotationProblem problem)
    {
        var warning = problem.Diagnostic;
        var error = RoutingReason.UnsupportedValue.ToDiagnostic(warning.Message, warning.Fix).AtField(warning.Field);
        if (problem.FailsClosed)
            return IngressErrors.AddDenial(error);
        if (problem.IsAcknowledged)
        {
            return RoutingReason.SettingAcknowledged
                .ToDiagnostic($"{warning.Message} It is acknowledged and is not enforced.").AtField(warning.Field);
        }

        return FindEffect(problem) is { } effect
            ? IngressErrors.AddConsequence(error with { Effect = DiagnosticEffect.Degraded }, effect)
            : warning;
    }

    /// <returns>A clause with the effect that an annotation has despite its problem, or null if it has none.</returns>
    private string? FindEffect(AnnotationProblem problem) => problem.Annotation switch
    {
        NginxAnnotations.Prefix + "use-regex" when DeclaresProtection =>
            "the value counts as \"true\", because the Ingress has an access control",
        NginxAnnotations.Prefix + "canary" when IsCanary => "the Ingress counts as a canary that receives no requests",
        NginxAnnotations.Prefix + "rewrite-target" when !string.IsNullOrWhiteSpace(problem.Value) =>
            "the paths are not rewritten, but they are still regular expressions",
        _ => null,
    };

    private AnnotationProblem? FindProblem(string name) =>
        Settings.Problems.FirstOrDefault(problem => problem.Annotation == NginxAnnotations.Prefix + name);
}
