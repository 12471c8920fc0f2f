using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Building;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Ingresses.Linking;
using Clarion.Translation.Ingresses.Ordering;
using Clarion.Translation.Ingresses.Parsing;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;
using Clarion.Translation.Routes;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Translates Ingresses for a fixed set of IngressClasses. It shares the backends of a
/// <c>TranslationState</c> with the routes.
/// </summary>
/// <remarks>
/// Each stage has a folder, and uses only the results of the earlier stages:
/// <list type="number">
/// <item><c>Parsing</c> turns an Ingress into hosts, paths and settings (<see cref="ParsedIngress"/>).</item>
/// <item><c>Admission</c> applies multi-tenancy to it, and resolves its references
/// (<see cref="IngressState"/>).</item>
/// <item><c>Ordering</c> merges the Ingresses of a host into ordered locations (<see cref="LocationOrder"/>).</item>
/// <item><c>Linking</c> searches those for authorization servers and canaries (<see cref="HostLinks"/>).</item>
/// <item><c>Building</c> creates the rules and listeners of the host (<see cref="IngressHost"/>).</item>
/// </list>
/// The caller calls <see cref="AddAll"/> or <see cref="Apply"/>, attaches the routes, and then calls
/// <see cref="UpdateResult"/>.
/// The cost of a change depends on the Ingresses that share or refer to its hosts, and not on any others.
/// </remarks>
internal sealed class IngressTranslation
{
    private readonly BackendResolver backends;
    private readonly UsedBackends usedBackends;
    private readonly PolicyBinder binder;
    private readonly UsedPolicies usedPolicies;
    private readonly Dictionary<PartKey, SnapshotPart?> changedParts;
    private readonly IngressClassSelector selector;
    private readonly Dictionary<string, IngressClassState> classes;
    private readonly Dictionary<ObjectKey, IngressState> ingresses = [];
    private readonly IngressIndex<ObjectKey> serviceUsers = new();
    private readonly IngressIndex<ObjectKey> secretUsers = new();
    private readonly IngressIndex<ObjectKey> certificateUsers = new();
    private readonly IngressHosts hosts;

    // What has changed since the last result.
    private HashSet<ObjectKey> changedIngresses = [];

    /// <param name="changedParts">Receives the parts to set, and null for each part to remove.</param>
    public IngressTranslation(
        GatewayObjects objects,
        BackendResolver backends,
        UsedBackends usedBackends,
        PolicyBinder binder,
        UsedPolicies usedPolicies,
        Dictionary<PartKey, SnapshotPart?> changedParts)
    {
        this.backends = backends;
        this.usedBackends = usedBackends;
        this.binder = binder;
        this.usedPolicies = usedPolicies;
        this.changedParts = changedParts;
        selector = new IngressClassSelector(objects.Ingress.Classes);
        classes = IngressClassService.CreateAll(objects)
            .Select(service => new IngressClassState(service, selector, objects, binder))
            .ToDictionary(state => state.Name, StringComparer.Ordinal);
        hosts = new IngressHosts(classes, usedBackends, changedParts);
        Result = IngressResults.Empty with
        {
            Classes = classes.ToImmutableDictionary(entry => entry.Key, entry => entry.Value.Result),
            Changes = new RouteChangeLog(),
        };
        foreach (var part in classes.Values.SelectMany(state => state.CreateParts()))
            changedParts[part.Key] = part;
        foreach (var binding in classes.Values.SelectMany(state => state.Policies.ForObject))
            usedPolicies.AddUser(binding.Part!);
        foreach (var certificate in classes.Values.Select(state => state.DefaultCertificate))
            TrackValidity(certificate, objects.Now);
    }

    public IngressResults Result { get; private set; }

    /// <summary>Returns whether a change can start or end the tracking of a Secret or ConfigMap for a policy.</summary>
    /// <param name="ingress">The new version of the Ingress, or null if it was deleted.</param>
    public bool NeedsFullTranslation(ObjectKey key, Ingress? ingress)
    {
        var isServed = ingress is not null && selector.Find(selector.GetRequestedName(ingress)) is not null;
        return ingresses.GetValueOrDefault(key)?.NamesSecrets == true
            || binder.AffectsNamedObjects(IngressNames.Kind, key, isServed);
    }

    /// <summary>Returns whether a Secret holds the default certificate of a class, which affects all hosts.</summary>
    public bool IsDefaultSecret(ObjectKey secret) => classes.Values.Any(state => state.DefaultSecret == secret);

    /// <summary>Adds all Ingresses to a new instance.</summary>
    /// <param name="previous">The previous translation, or null. Its Ingresses are not parsed again.</param>
    public void AddAll(GatewayObjects objects, IngressTranslation? previous, HealthCheckCounter healthChecks)
    {
        // The number of Secrets that are read by name is limited, so the order must not depend on the source.
        var oldestFirst = objects.Ingress.Ingresses.OrderBy(ingress => ingress.Metadata.CreationTimestamp)
            .ThenBy(ingress => ingress.Metadata.Key);
        foreach (var ingress in oldestFirst)
            Add(ingress, previous?.ingresses.GetValueOrDefault(ingress.Metadata.Key), objects);
        changedIngresses.UnionWith(hosts.Update(healthChecks));
    }

    /// <summary>Replaces the Ingresses that have changed or whose references have changed.</summary>
    public void Apply(IngressChanges changes, GatewayObjects objects, HealthCheckCounter healthChecks)
    {
        var versions = new Dictionary<ObjectKey, Ingress?>(changes.Ingresses);
        var dependents = changes.Services.SelectMany(key => serviceUsers[key])
            .Concat(changes.Secrets.SelectMany(key => secretUsers[key]));
        foreach (var state in dependents)
            versions.TryAdd(state.Key, state.Ingress);
        var replaced = versions.Keys.ToDictionary(key => key, ingresses.GetValueOrDefault);
        foreach (var key in versions.Keys)
            Remove(key);
        foreach (var ingress in versions.Values.OfType<Ingress>())
            Add(ingress, replaced[ingress.Metadata.Key], objects);
        changedIngresses.UnionWith(hosts.Update(healthChecks));
    }

    /// <summary>Updates <see cref="Result"/>.</summary>
    /// <param name="changedWarnings">The Ingresses whose warning about health checks may have changed.</param>
    public void UpdateResult(IEnumerable<ObjectKey> changedWarnings, HealthCheckCounter healthChecks)
    {
        changedIngresses.UnionWith(changedWarnings);
        var served = Result.Served.ToBuilder();
        var withProblems = Result.WithProblems.ToBuilder();
        foreach (var key in changedIngresses)
        {
            served.Remove(key);
            withProblems.Remove(key);
            if (!ingresses.TryGetValue(key, out var state))
                continue;
            var result = CreateResult(state, hosts.GetProblems(state).Append(healthChecks.FindWarning(state.Id)));
            served.Add(key, result);
            if (result.Problems.Count > 0)
                withProblems.Add(key, result);
        }

        Result = Result with
        {
            Served = served.ToImmutable(),
            WithProblems = withProblems.ToImmutable(),
            Changes = Result.Changes.Append([.. changedIngresses.Select(key => new RouteId(IngressNames.Kind, key))]),
        };
        changedIngresses = [];
    }

    /// <param name="otherProblems">The problems that result from other Ingresses and routes.</param>
    private IngressResult CreateResult(IngressState state, IEnumerable<Diagnostic?> otherProblems)
    {
        var problems = RoutingDiagnostics.ForObject(IngressNames.Kind, state.Key, state.Errors.Concat(otherProblems));
        return new IngressResult(state.Ingress, state.Class.Name, state.WritesStatus, problems)
        {
            AnnotationProblems =
                RoutingDiagnostics.ForObject(IngressNames.Kind, state.Key, state.GetAnnotationErrors()),
            IsRejected = state.HasRejectedRule && !state.Hosts.Any(spec => spec.HasRule),
            Protection = state.OwnProtection,
            UnlistedAuthService = hosts.FindUnlistedAuthService(state),
        };
    }

    private static PartKey GetCertificateKey(ObjectKey secret) =>
        new(PartKind.Certificate, IngressNames.GetName(secret));

    /// <param name="previous">The state that the Ingress had before, or null.</param>
    private void Add(Ingress ingress, IngressState? previous, GatewayObjects objects)
    {
        var requestedClass = selector.GetRequestedName(ingress);
        if (selector.Find(requestedClass) is not { } ingressClass)
            return;
        var parsed = ReferenceEquals(previous?.Ingress, ingress) ? previous!.Parsed : new ParsedIngress(ingress);
        var state = new IngressState(
            parsed, classes[ingressClass.Metadata.Name], requestedClass!, objects, backends, binder);
        ingresses.Add(state.Key, state);
        changedIngresses.Add(state.Key);
        serviceUsers.Add(state.Services, state);
        secretUsers.Add(state.Secrets, state);
        AttachIngress(state, objects);
    }

    private void Remove(ObjectKey key)
    {
        if (!ingresses.Remove(key, out var state))
            return;
        DetachIngress(state);
        changedIngresses.Add(key);
        serviceUsers.Remove(state.Services, state);
        secretUsers.Remove(state.Secrets, state);
        binder.Unbind(IngressNames.Kind, key);
    }

    private void AttachIngress(IngressState state, GatewayObjects objects)
    {
        hosts.Add(state);
        foreach (var policy in state.PolicyParts)
            usedPolicies.AddUser(policy);
        foreach (var backend in state.Backends)
            usedBackends.AddUser(backend);
        certificateUsers.Add(state.Certificates.Keys, state);
        foreach (var (secret, certificate) in state.Certificates)
        {
            var key = GetCertificateKey(secret);
            changedParts[key] = new SnapshotPart(key, Certificate: certificate.Value);
            TrackValidity(certificate, objects.Now);
        }

        foreach (var part in state.Parts)
            changedParts[part.Key] = part;
    }

    private void DetachIngress(IngressState state)
    {
        hosts.Remove(state);
        foreach (var policy in state.PolicyParts)
            usedPolicies.RemoveUser(policy);
        foreach (var backend in state.Backends)
            usedBackends.RemoveUser(backend);
        certificateUsers.Remove(state.Certificates.Keys, state);
        foreach (var secret in state.Certificates.Keys.Where(secret => certificateUsers[secret].Count == 0))
            changedParts[GetCertificateKey(secret)] = null;
        foreach (var part in state.Parts)
            changedParts[part.Key] = null;
    }

    /// <summary>
    /// The time is not moved back when a certificate is removed. That costs one needless translation.
    /// </summary>
    private void TrackValidity(ListenerCertificate? certificate, DateTimeOffset now)
    {
        if (certificate?.FindNextValidityChange(now) is { } next && !(Result.ValidUntil <= next))
            Result = Result with { ValidUntil = next };
    }
}
