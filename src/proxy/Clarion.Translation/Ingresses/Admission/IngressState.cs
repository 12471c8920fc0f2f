using Clarion.Api.Meta;
using Clarion.Api.Networking;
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

/// <summary>A <see cref="DeclaredIngress"/> with its resolved references and its policies.</summary>
internal sealed class IngressState : DeclaredIngress
{
    /// <summary>The references, or null if the Ingress is rejected.</summary>
    private readonly IngressReferences? references;

    /// <summary>The reason why the Ingress is not served, or null.</summary>
    private readonly Rejection? rejection;

    /// <param name="requestedClass">The class name that the Ingress requests, which can be <c>nginx</c>.</param>
    /// <param name="limit">The rejection if the Ingress exceeds a limit, or null.</param>
    public IngressState(
        Ingress ingress, IngressClassState ingressClass, string requestedClass, Rejection? limit, PolicyBinder binder,
        TrackedObjects objects, BackendResolver backends)
        : base(ingress, ingressClass, requestedClass, binder, objects)
    {
        rejection = limit ?? FindUnreadableField(ingress);
        if (rejection is null)
            references = new IngressReferences(this, objects, backends);
        if (references is { IsUsable: true } && !IsCanary)
            Policies = new IngressPolicies(this, references);
        if (references is not null && !IsCanary)
        {
            SnippetPolicies = Settings.Snippets.ToImmutableDictionary(
                snippet => snippet, snippet => new SnippetPolicies(this, snippet));
        }

        var controls = IsCanary ? DeclaredControls : Policies?.AccessControls ?? ProxyPolicy.DenyAll;
        (OwnProtection, Protection) = GetProtection(controls, ClientValidation);
    }

    /// <remarks>The protected expressions of other Ingresses can depend on the <c>use-regex</c> of a guard.</remarks>
    public IngressMode Mode => rejection switch
    {
        null => IngressMode.Served,
        { AllowsGuard: true } when DeclaresProtection || Settings.UsesRegex || DeniesPaths => IngressMode.Guard,
        _ => IngressMode.Omitted,
    };

    /// <summary>The problems that do not depend on other Ingresses.</summary>
    public IEnumerable<Diagnostic> Errors =>
    [
        .. HostErrors, .. references?.Errors ?? [rejection!.Error], .. Policies?.Errors ?? [],
        .. RoutingDiagnostics.ToList(SignInProviders.FindError([.. Class.PolicyParts, .. PolicyParts])),
        .. RoutingDiagnostics.ToList(FindLoginConflict()),
    ];

    /// <inheritdoc cref="IngressReferences.AuthUrl"/>
    public IngressAuthUrl? AuthUrl => references?.AuthUrl;

    /// <inheritdoc cref="IngressReferences.Fallback"/>
    public Backend? Fallback => references?.Fallback;

    /// <summary>The clients that the annotations and the TrafficPolicies of the Ingress admit.</summary>
    public Protection OwnProtection { get; }

    /// <summary>The clients that the Ingress and its class admit.</summary>
    public Protection Protection { get; }

    /// <summary>Whether another Ingress of the class could admit a client that this one rejects.</summary>
    public bool IsProtected => !Class.MinimumProtection.Covers(Protection);

    /// <summary>The settings for client certificates, or null if there are none or they are unusable.</summary>
    public ClientValidation? ClientValidation => Settings.Problems.Any(problem =>
        problem.FailsClosed && problem.Annotation.Contains("/auth-tls-", StringComparison.Ordinal))
        ? null
        : references?.Secrets?.ClientValidation;

    /// <summary>Whether the Ingress is admitted and its annotations can be enforced.</summary>
    public bool IsUsable => references is { IsUsable: true };

    /// <summary>The policies for the annotations. Null if the Ingress is unusable or a canary.</summary>
    public IngressPolicies? Policies { get; }

    /// <summary>The policies of the snippets. An unusable Ingress has them too, because others inherit them.</summary>
    public ImmutableDictionary<NginxSnippet, SnippetPolicies> SnippetPolicies { get; } = [];

    /// <summary>Whether a snippet has a location that keeps clients from the backend.</summary>
    public bool DeniesPaths => Settings.Snippets.Any(snippet => snippet.DeniesPaths);

    /// <summary>The parts that belong to this Ingress.</summary>
    public IEnumerable<SnapshotPart> Parts => SnippetPolicies.Values.SelectMany(policies => policies.Parts)
        .Concat(Policies?.Parts ?? []).Append(references?.Secrets?.BackendCertificate).OfType<SnapshotPart>();

    /// <summary>The TrafficPolicies and the sign-in that must be in the snapshot, in their order.</summary>
    public IEnumerable<PolicyPart> PolicyParts => Policies is null ? [] : PartsAfterAnnotations;

    /// <summary>The backends that the snapshot needs. The hosts add those of canaries and DNS logins.</summary>
    public IEnumerable<Backend> Backends => Policies is null
        ? Hosts.SelectMany(host => host.Paths).Where(ServesChallenges).Select(FindBackend).OfType<Backend>()
            .Select(ApplyTls)
        : references!.Backends.All.Select(ApplyTls).Append(Fallback)
            .Append(AuthUrl is { NamesService: true } ? AuthUrl.Backend : null).OfType<Backend>();

    /// <summary>The usable certificates, by Secret. Empty unless the Ingress is served.</summary>
    public ImmutableDictionary<ObjectKey, ListenerCertificate> Certificates => references?.Certificates ?? [];

    /// <summary>Returns whether a path leads to cert-manager's solver, which an unusable Ingress serves too.</summary>
    public bool ServesChallenges(PathSpec path) => path.LeadsToSolver && references is not null && !IsCanary;

    /// <summary>Returns a backend with the TLS settings of this Ingress.</summary>
    public Backend ApplyTls(Backend backend) =>
        IngressBackendTls.Apply(backend, Key, Settings.Backend, references?.Secrets?.BackendTls);

    /// <summary>Returns a path's backend without the annotations' TLS settings, or null if it is invalid.</summary>
    public Backend? FindBackend(PathSpec path) => references!.Backends.Find(path.Backend);

    /// <summary>Returns whether a path or the default backend leads to a Service port.</summary>
    public bool UsesBackend(Backend backend) => references!.Backends.All.Contains(backend);

    /// <summary>Returns the backend of one of this Ingress's paths, with this Ingress's protocol.</summary>
    public WeightedBackend CreateBackend(PathSpec path, int weight = 1) => CreateBackend(FindBackend(path), weight);

    /// <summary>Returns a backend of this Ingress or its canary, with this Ingress's protocol.</summary>
    public WeightedBackend CreateBackend(Backend? backend, int weight = 1) => backend is not null
        ? new WeightedBackend(ApplyTls(backend).Name, weight, [], backend.UsesH2c || Settings.Backend.UsesHttp2)
        : new WeightedBackend(null, weight, []);

    private static Rejection? FindUnreadableField(Ingress ingress)
    {
        if (ingress.Metadata.Unreadable is not { } field)
            return null;
        var error = RoutingReason.UnsupportedValue.ToDiagnostic(
            $"Ingress {ingress.Metadata.Key} is not served because {field} cannot be read.",
            "Correct the type of that field's value.");
        return new Rejection(error);
    }

    private Diagnostic? FindLoginConflict() => Policies is { AccessControls: var annotations } && !OnlyRedirects
        ? LoginConflicts.Find([.. Class.PolicyParts, new PolicyPart(Name.Text, annotations, []), .. PolicyParts])
        : null;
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
