using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Ingresses.Parsing;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>Holds one version of a served Ingress with its resolved references.</summary>
internal sealed class IngressState
{
    private readonly IngressReader spec;
    private readonly BackendResolver backends;
    private readonly AdmittedHosts admitted;
    private readonly List<Diagnostic> errors = [];
    private ResolvedBackends? resolved;
    private Dictionary<string, HostAlias>? aliasesByHost;
    private AnnotationSecrets? annotationSecrets;

    /// <param name="requestedClass">The class name that the Ingress requests, which can be <c>nginx</c>.</param>
    public IngressState(
        ParsedIngress parsed,
        IngressClassState ingressClass,
        string requestedClass,
        GatewayObjects objects,
        BackendResolver backends,
        PolicyBinder binder)
    {
        Parsed = parsed;
        Class = ingressClass;
        this.backends = backends;
        Name = IngressNames.GetName(Key);
        IsNginxClass = ingressClass.IsNginxCompatible || requestedClass == IngressClassSelector.NginxClassName;
        WritesStatus = requestedClass == ingressClass.Name || ingressClass.WritesStatusOfOtherClasses;
        Settings = parsed.Settings;
        if (ingressClass.ForcesSsl && Settings.Redirects.ForcesSsl is null)
            Settings = Settings with { Redirects = Settings.Redirects with { ForcesSsl = true } };

        // A mistyped value must not publish a canary without the access controls of its main Ingress.
        IsCanary = Settings.Canary is not null || FindProblem("canary")?.Kind == AnnotationProblemKind.InvalidValue;
        var features = IsCanary ? TargetFeatures.None : TargetFeatures.HttpRoute;
        TrafficPolicies = binder.Bind(IngressNames.Kind, Key, features, _ => null);
        Defaults = new ClassDefaults(this);

        // Until its Secret or server is resolved, a login admits no client.
        var hasLogin = Settings is not { BasicAuth: null, ExternalAuth: null, ClientValidation: null };
        SetProtection(hasLogin ? ProxyPolicy.DenyAll : Settings.Policy with { Overrides = Defaults.Overrides });
        DeclaresProtection = IsProtected;

        // A mistyped value must not keep a protected expression from matching its requests.
        if (DeclaresProtection && FindProblem("use-regex")?.Kind == AnnotationProblemKind.InvalidValue)
            Settings = Settings with { UsesRegex = true, DeclaresRegex = true };
        HasForeignAccessControl = Settings.Problems.Any(problem =>
            problem.FailsClosed && IngressAnnotationPrefixes.FindUnsupportedProduct(problem.Annotation) is not null);
        ValidatesClients = Settings.ClientValidation is not null
            || (!Settings.IsPassthrough && FindProblem("auth-tls-secret")?.FailsClosed == true);

        spec = parsed.GetSpec(new IngressReaderOptions(IsNginxClass, Settings.UsesRegex, Class.Tenancy));
        admitted = new AdmittedHosts(
            Class.Tenancy, Key.Namespace, spec.Hosts.Values, IsCanary ? NginxSettings.Empty : Settings);
        Secrets = [.. Hosts.SelectMany(host => host.Secrets.Concat(host.CandidateSecrets)).Distinct()];
        if ((objects.FindRejection(IngressNames.Kind, Key) ?? FindUnreadableField()) is { } rejection)
        {
            Mode = rejection.AllowsGuard && NeedsGuard ? IngressMode.Guard : IngressMode.Omitted;
            errors.Add(rejection.Error);
        }
        else
        {
            Mode = IngressMode.Served;
            Resolve(objects);
        }

        if (!IsCanary)
            SetProtection(Policies?.AccessControls ?? ProxyPolicy.DenyAll);
    }

    public ParsedIngress Parsed { get; }

    public Ingress Ingress => Parsed.Ingress;

    public ObjectKey Key => Ingress.Metadata.Key;

    /// <summary>The creation time, or null for a manifest.</summary>
    public DateTimeOffset? CreatedAt => Ingress.Metadata.CreationTimestamp;

    public RouteId Id => new(IngressNames.Kind, Key);

    /// <summary>The route name of the Ingress's rules, and the start of the names of its policies.</summary>
    public string Name { get; }

    public IngressClassState Class { get; }

    /// <summary>Whether the Ingress has the class <c>nginx</c> or a class that is compatible with it.</summary>
    public bool IsNginxClass { get; }

    /// <summary>False if the status is left to ingress-nginx.</summary>
    public bool WritesStatus { get; }

    /// <summary>
    /// Whether the Ingress keeps its paths if it is rejected. The protected expressions of other Ingresses can depend
    /// on its <c>use-regex</c>.
    /// </summary>
    public bool NeedsGuard => DeclaresProtection || Settings.UsesRegex;

    public NginxSettings Settings { get; }

    /// <summary>Whether the Ingress only receives requests of another Ingress, and has no rules itself.</summary>
    public bool IsCanary { get; }

    /// <summary>Whether the rules have neither a backend nor the login of the annotations.</summary>
    public bool OnlyRedirects => IsNginxClass && Settings.RedirectsAll && !RootLocation.IsCatchAll(this);

    public TargetPolicies TrafficPolicies { get; }

    public ClassDefaults Defaults { get; }

    /// <summary>The hosts that the namespace may use.</summary>
    public IReadOnlyList<HostSpec> Hosts => admitted.Hosts;

    /// <summary>The aliases that the namespace may use.</summary>
    public IReadOnlyList<HostAlias> Aliases => admitted.Aliases;

    /// <summary>Whether the Ingress has a rule for a host that is not assigned to its namespace.</summary>
    public bool HasRejectedRule => admitted.HasRejectedRule;

    /// <summary>The problems that do not depend on other Ingresses.</summary>
    public IEnumerable<Diagnostic> Errors => admitted.Errors.Concat(errors);

    /// <inheritdoc cref="IngressReader.DefaultBackend"/>
    public PathSpec? DefaultBackend => spec.DefaultBackend;

    /// <inheritdoc cref="IngressReader.Root"/>
    public PathSpec Root => spec.Root;

    /// <summary>The backend of the annotation <c>default-backend</c>, or null.</summary>
    public Backend? Fallback { get; private set; }

    public IngressAuthUrl? AuthUrl { get; private set; }

    /// <summary>The distinct referenced Services, including those that do not exist.</summary>
    public IEnumerable<ObjectKey> Services => spec.Backends.Select(backend => backend.Service)
        .Append(Settings.DefaultBackend).Append(Settings.ExternalAuth?.Url.Service).OfType<ObjectKey>().Distinct();

    /// <summary>The Secrets in <c>spec.tls</c>, including those that do not exist.</summary>
    public IReadOnlyList<ObjectKey> Secrets { get; }

    /// <summary>Whether annotations name Secrets, which the controller tracks until a full translation.</summary>
    public bool NamesSecrets => !IsCanary && AnnotationSecrets.Count(Settings) > 0;

    /// <summary>The clients that the annotations and the TrafficPolicies of the Ingress admit.</summary>
    public Protection OwnProtection { get; private set; } = Protection.Closed;

    /// <summary>The clients that the Ingress and its class admit.</summary>
    public Protection Protection { get; private set; } = Protection.Closed;

    /// <summary>Whether another Ingress of the class could admit a client that this one rejects.</summary>
    public bool IsProtected => !Class.MinimumProtection.Covers(Protection);

    /// <summary>The value of <see cref="IsProtected"/> before any reference is resolved.</summary>
    public bool DeclaresProtection { get; }

    /// <summary>Whether the Ingress fails closed because of another proxy's annotation.</summary>
    public bool HasForeignAccessControl { get; }

    /// <summary>Whether the Ingress requests client certificates, even if its settings are unusable.</summary>
    public bool ValidatesClients { get; }

    /// <summary>The settings for client certificates, or null if there are none or they are unusable.</summary>
    public ClientValidation? ClientValidation => Settings.Problems.Any(problem =>
        problem.FailsClosed && problem.Annotation.Contains("/auth-tls-", StringComparison.Ordinal))
        ? null
        : annotationSecrets?.ClientValidation;

    public IngressMode Mode { get; }

    /// <summary>Whether the Ingress is admitted and its annotations can be enforced.</summary>
    public bool IsUsable { get; private set; }

    /// <summary>The policies for the annotations. Null if the Ingress is unusable or a canary.</summary>
    public IngressPolicies? Policies { get; private set; }

    /// <summary>The parts that only this Ingress uses.</summary>
    public IReadOnlyList<SnapshotPart> Parts { get; private set; } = [];

    /// <summary>The TrafficPolicies that must be in the snapshot, from the lowest precedence to the highest.</summary>
    public IEnumerable<PolicyPart> PolicyParts =>
        IsUsable && !IsCanary ? TrafficPolicies.ForObject.Select(binding => binding.Part!) : [];

    /// <summary>The backends that the snapshot needs. The hosts add those of canaries and DNS logins.</summary>
    public IReadOnlyList<Backend> Backends { get; private set; } = [];

    /// <summary>The usable certificates, by Secret. Empty unless the Ingress is served.</summary>
    public Dictionary<ObjectKey, ListenerCertificate> Certificates { get; } = [];

    public HostSpec GetSpec(string host) => spec.Hosts[host];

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

    /// <summary>Returns a backend with the TLS settings of this Ingress.</summary>
    public Backend ApplyTls(Backend backend) =>
        IngressBackendTls.Apply(backend, Key, Settings.Backend, annotationSecrets?.BackendTls, backends);

    /// <summary>Returns a path's backend without the annotations' TLS settings, or null if it is invalid.</summary>
    public Backend? FindBackend(PathSpec path) => resolved!.Find(path.Backend);

    /// <summary>Returns whether a path or the default backend leads to a Service port.</summary>
    public bool UsesBackend(Backend backend) => resolved!.All.Contains(backend);

    /// <summary>Returns the backend of one of this Ingress's paths, with this Ingress's protocol.</summary>
    public WeightedBackend CreateBackend(PathSpec path, int weight = 1) => CreateBackend(FindBackend(path), weight);

    /// <summary>Returns a backend of this Ingress or its canary, with this Ingress's protocol.</summary>
    public WeightedBackend CreateBackend(Backend? backend, int weight = 1) => backend is not null
        ? new WeightedBackend(ApplyTls(backend).Name, weight, [], backend.UsesH2c || Settings.Backend.UsesHttp2)
        : new WeightedBackend(null, weight, []);

    public IEnumerable<Diagnostic> GetAnnotationErrors() =>
        Mode == IngressMode.Served ? Settings.Problems.Select(CreateError) : [];

    private void Resolve(GatewayObjects objects)
    {
        var references = objects.Ingress.References ?? objects;
        resolved = new ResolvedBackends(Ingress, references, backends);
        spec.Backends.ForEach(resolved.Add);
        if (!IsCanary && Settings.DefaultBackend is { } service)
            Fallback = resolved.ResolveFirstPort(service, $"{NginxAnnotations.Prefix}default-backend");
        if (!IsCanary && Settings.ExternalAuth is { } auth)
            AuthUrl = new IngressAuthUrl(auth, this, resolved, objects, backends);
        errors.AddRange(GetAnnotationErrors());
        ResolveAnnotations(objects);
        errors.AddRange(spec.Errors.Concat(resolved.Errors));
        if (IsCanary)
            return;
        ResolveCertificates(references, objects.Now);
        if (!IsUsable)
            return;

        Policies = new IngressPolicies(this, annotationSecrets!);
        errors.AddRange(Policies.Errors);
        Parts = [.. Policies.Parts];
        if (annotationSecrets!.BackendCertificate is { } certificate)
            Parts = [.. Parts, certificate];
        var authService = AuthUrl is { NamesService: true } ? AuthUrl.Backend : null;
        Backends = [.. resolved.All.Select(ApplyTls).Append(Fallback).Append(authService).OfType<Backend>()];
    }

    private void SetProtection(ProxyPolicy annotations)
    {
        List<ProxyPolicy> own = [annotations, .. TrafficPolicies.ForObject.Select(binding => binding.Part!.Policy)];
        var clients = Protection.Create(ClientValidation);
        OwnProtection = Protection.Create(own).And(clients);
        Protection = Protection.Create([.. Class.DefaultPolicies, .. own]).And(clients);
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

    private void ResolveAnnotations(GatewayObjects objects)
    {
        IsUsable = !Settings.FailsClosed;
        errors.InsertRange(0, TrafficPolicies.Denials);
        if (IsCanary)
            return;
        annotationSecrets = new AnnotationSecrets(Settings, Ingress.Metadata, objects, backends);
        IsUsable &= annotationSecrets.AreUsable;
        errors.InsertRange(0, annotationSecrets.Errors);
        if (AuthUrl is { NamesService: true, Error: { } error })
        {
            IsUsable = false;
            errors.Insert(0, IngressErrors.AddDenial(error).AtAnnotation(IngressAuthUrl.Annotation));
        }

        errors.AddRange(Defaults.FindWarnings());
        var hasNamedHost = spec.Hosts.Values.Any(host => host is { HasRule: true, Host.Length: > 0 });
        if (!hasNamedHost && (Settings.ServerAliases.Count > 0 || Settings.Redirects.RedirectsWww))
        {
            errors.Add(RoutingReason.SettingIgnored.ToDiagnostic(
                "The annotations server-alias and from-to-www-redirect have no effect, because no rule has a host.",
                "Set the host of a rule."));
        }
    }

    private void ResolveCertificates(GatewayObjects references, DateTimeOffset now)
    {
        foreach (var secret in Secrets)
        {
            var (certificate, error) = ListenerCertificate.Resolve(
                (IngressNames.Kind, Key.Namespace), new SecretObjectReference(secret.Name), "spec.tls[].secretName",
                RoutingReason.InvalidCertificateRef, references);
            if (certificate is not null)
                Certificates.Add(secret, certificate);

            // A pending Secret is loaded within moments, so it is not worth an Event.
            var problem = error ?? certificate?.FindValidityProblem(now);
            if (problem is not null && !references.IsTlsSecretPending(secret))
                errors.Add(problem.AtField("spec.tls"));
        }
    }

    private Rejection? FindUnreadableField()
    {
        if (Ingress.Metadata.Unreadable is not { } field)
            return null;
        var error = RoutingReason.UnsupportedValue.ToDiagnostic(
            $"Ingress {Key} is not served because {field} cannot be read.",
            "Correct the type of that field's value.");
        return new Rejection(error);
    }
}

/// <summary>The ways in which an Ingress takes part in the snapshot.</summary>
internal enum IngressMode
{
    /// <summary>The Ingress is rejected and adds nothing to the snapshot.</summary>
    Omitted,

    /// <summary>
    /// The Ingress is rejected, but may have access controls. It keeps its paths and denies their requests, so that
    /// they do not reach a less specific, unprotected path.
    /// </summary>
    Guard,

    Served,
}
