using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Keeps a <see cref="HostVerdict"/> for each host that is requested, recorded or assigned. Only the admitted requests
/// are merged, so a rejected Ingress contributes no rule, certificate or setting to the host.
/// </summary>
internal sealed class HostOwners
{
    private readonly IReadOnlyDictionary<string, IngressClassState> classes;
    private readonly Dictionary<IngressState, List<HostRequest>> requestsByIngress = [];
    private readonly MultiMap<HostKey, HostRequest> requests = new();
    private readonly Dictionary<HostKey, HostOwnership> records = [];
    private readonly Dictionary<HostKey, HostVerdict> verdicts = [];

    /// <summary>The hosts that are not settled, by their wildcard and by the empty host.</summary>
    private readonly MultiMap<HostKey, HostKey> dependents = new();

    /// <summary>The number of omitted Ingresses for each host. They are not metered, so they get no verdicts.</summary>
    private readonly Dictionary<(HostKey Key, string Namespace), int> omittedCounts = [];

    private readonly HostNotices notices = new();
    private HashSet<HostKey> changed = [];

    public HostOwners(IReadOnlyDictionary<string, IngressClassState> classes, IEnumerable<HostOwnership> ownerships)
    {
        this.classes = classes;
        foreach (var (name, state) in classes)
            changed.UnionWith(state.Ownership.Assignments.Keys.Select(host => new HostKey(name, host)));
        foreach (var record in ownerships)
        {
            if (HostKey.FromRecord(record) is { } key)
                SetRecord(key, record);
        }
    }

    /// <inheritdoc cref="IngressResults.Owners"/>
    public ImmutableDictionary<HostKey, HostOwner>.Builder All { get; } =
        ImmutableDictionary.CreateBuilder<HostKey, HostOwner>();

    /// <inheritdoc cref="IngressResults.PendingOwners"/>
    public ImmutableDictionary<HostKey, HostOwner>.Builder Pending { get; } =
        ImmutableDictionary.CreateBuilder<HostKey, HostOwner>();

    /// <summary>Adds an Ingress, which must not get another budget verdict before it is removed.</summary>
    public void Add(IngressState ingress)
    {
        CountOmitted(ingress, 1);
        requestsByIngress.Add(ingress, HostRequest.CreateAll(ingress));
        foreach (var request in requestsByIngress[ingress])
        {
            requests.Add([request.Key], request);
            changed.Add(request.Key);
        }
    }

    public void Remove(IngressState ingress)
    {
        if (!requestsByIngress.Remove(ingress, out var removed))
            return;
        CountOmitted(ingress, -1);
        foreach (var request in removed)
        {
            requests.Remove([request.Key], request);
            changed.Add(request.Key);
        }
    }

    /// <param name="record">The new version, or null if the record was deleted.</param>
    public void SetRecord(HostKey key, HostOwnership? record)
    {
        if (record is null)
            records.Remove(key);
        else
            records[key] = record;
        changed.Add(key);
    }

    /// <summary>Updates the verdicts that the changes since the last call affect.</summary>
    /// <param name="changedIngresses">Receives the Ingresses whose errors or notices may have changed.</param>
    /// <returns>The hosts that must be merged again.</returns>
    public List<HostKey> Decide(IngressObjects objects, HashSet<ObjectKey> changedIngresses)
    {
        var affectedHosts = new List<HostKey>();
        DecideAll(host => host.Length == 0);
        DecideAll(host => host is ['*', ..]);
        DecideAll(host => host is [not '*', ..]);
        changed = [];
        return affectedHosts;

        // A host depends only on wider hosts, so one pass from the widest to the narrowest is enough.
        void DecideAll(Func<string, bool> isSelected)
        {
            foreach (var key in changed.Where(key => isSelected(key.Host)).ToList())
            {
                var before = verdicts.GetValueOrDefault(key);
                var after = CreateVerdict(key, objects);
                Replace(key, before, after);
                notices.Replace(before, after, changedIngresses);
                changedIngresses.UnionWith(
                    FindRejected(before).Concat(FindRejected(after)).Select(request => request.Ingress.Key));
                if (key.Host.Length > 0 || before?.Owner != after?.Owner)
                    changed.UnionWith(dependents[key]);
                if (!HasSameEffect(before, after) && classes.ContainsKey(key.ClassName))
                    affectedHosts.Add(key);
            }
        }
    }

    /// <summary>Returns the admitted requests for a host, by the rank of their namespace and then by age.</summary>
    public IEnumerable<HostRequest> GetAdmitted(HostKey key) =>
        verdicts.TryGetValue(key, out var verdict) ? GetAdmitted(verdict) : [];

    /// <summary>Returns the Ingresses whose spec for a host is not admitted.</summary>
    public IEnumerable<IngressState> GetRejected(HostKey key) => FindRejected(verdicts.GetValueOrDefault(key))
        .Where(request => !request.IsAlias).Select(request => request.Ingress);

    /// <inheritdoc cref="HostVerdict.HasConsent"/>
    public bool HasConsent(HostKey key, string ns) => verdicts.GetValueOrDefault(key)?.HasConsent(ns) == true;

    /// <inheritdoc cref="HostVerdict.ClearOwner"/>
    public string? FindClearOwner(HostKey key) => verdicts.GetValueOrDefault(key)?.ClearOwner;

    /// <summary>Returns the owner if the first rule is that of a guest that may only add paths, or null.</summary>
    public string? FindAbsentOwner(HostKey key) =>
        GetAdmitted(key).FirstOrDefault(request => request is { Spec.HasRule: true, Ingress.IsCanary: false })
            is { } first && !verdicts[key].HasConsent(first.Namespace)
            ? verdicts[key].Owner
            : null;

    /// <summary>
    /// Returns whether a host's requests could bypass an access control or reach another namespace if the host had no
    /// listener.
    /// </summary>
    public bool NeedsListener(HostKey key)
    {
        if (GetAdmitted(key).Any(request => request.IsAlias && request.Ingress.ControlsAccess))
            return true;
        var wider = GetWiderHosts(key).Select(verdicts.GetValueOrDefault).OfType<HostVerdict>().FirstOrDefault();
        return key.Host.Length > 0 && verdicts.GetValueOrDefault(key)?.Owner is { } owner && wider?.Owner != owner;
    }

    /// <summary>Returns the errors of an Ingress that concern ownership.</summary>
    public IEnumerable<Diagnostic?> GetErrors(IngressState ingress) => requestsByIngress[ingress]
        .Select(request => HostNotices.FindError(verdicts[request.Key], request))
        .Append(HostRequest.ValidateConsent(ingress));

    /// <inheritdoc cref="HostNotices.Get"/>
    public IReadOnlyList<Diagnostic> GetNotices(ObjectKey ingress) => notices.Get(ingress);

    /// <summary>Returns whether an Ingress has rules, and none of them is admitted.</summary>
    public bool RejectsAllRules(IngressState ingress) =>
        requestsByIngress[ingress].FindAll(request => request.Spec is { HasRule: true }) is { Count: > 0 } rules
        && !rules.Exists(rule => verdicts[rule.Key].Admits(rule));

    private static IEnumerable<HostRequest> GetAdmitted(HostVerdict verdict) =>
        verdict.Requests.Where(verdict.Admits).OrderBy(request => verdict.GetRank(request.Namespace));

    private static IEnumerable<HostRequest> FindRejected(HostVerdict? verdict) =>
        verdict?.Requests.Where(request => !verdict.Admits(request)) ?? [];

    private static bool HasSameEffect(HostVerdict? before, HostVerdict? after) =>
        before is not null && after is { IsSettled: true } && before.ClearOwner == after.ClearOwner
        && before.Requests.SequenceEqual<HostRequest>(after.Requests, ReferenceEqualityComparer.Instance)
        && GetAdmitted(before).SequenceEqual(GetAdmitted(after));

    private static IEnumerable<HostKey> GetWiderHosts(HostKey key)
    {
        if (key.FindWildcard() is { } wildcard)
            yield return wildcard;
        if (key.Host.Length > 0)
            yield return key with { Host = "" };
    }

    private void CountOmitted(IngressState ingress, int change)
    {
        if (ingress.Mode != IngressMode.Omitted)
            return;
        foreach (var key in ingress.RoutedHosts.Select(host => new HostKey(ingress.Class.Name, host)))
        {
            omittedCounts.Remove((key, ingress.Key.Namespace), out var count);
            if (count + change > 0)
                omittedCounts.Add((key, ingress.Key.Namespace), count + change);
            if (records.GetValueOrDefault(key)?.Spec.Owner == ingress.Key.Namespace)
                changed.Add(key);
        }
    }

    private HostVerdict? CreateVerdict(HostKey key, IngressObjects objects)
    {
        var verdict = new HostVerdict(
            key, requests[key], classes.GetValueOrDefault(key.ClassName)?.Ownership, records.GetValueOrDefault(key),
            key.FindWildcard() is { } wildcard ? verdicts.GetValueOrDefault(wildcard) : null,
            objects.FindServingNamespace(key), ns => omittedCounts.ContainsKey((key, ns)));
        return verdict is { Owner: null, Requests.Count: 0 } ? null : verdict;
    }

    private void Replace(HostKey key, HostVerdict? before, HostVerdict? after)
    {
        verdicts.Remove(key);
        All.Remove(key);
        Pending.Remove(key);
        if (before is { IsSettled: false })
            dependents.Remove(GetWiderHosts(key), key);
        if (after is null)
            return;
        verdicts.Add(key, after);
        if (!after.IsSettled)
            dependents.Add(GetWiderHosts(key), key);
        if (after.Result is not { } result)
            return;
        All.Add(key, result);
        if (!result.IsSaved || !result.IsInUse || result.IsOverBudget)
            Pending.Add(key, result);
    }
}
