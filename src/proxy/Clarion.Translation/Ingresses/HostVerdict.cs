using Clarion.Api.Networking;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Ingresses;

/// <summary>Decides which namespace owns one host, and which other namespaces may use it as guests.</summary>
/// <remarks>
/// The owner is the first of these: the namespace that the operator assigned, the recorded one, the one for which the
/// host is being served, and the one with the oldest Ingress. The last two need the consent of a reserving wildcard.
/// </remarks>
internal sealed class HostVerdict
{
    /// <summary>How many labels above a wildcard the wildcard of its certificate can be.</summary>
    private const int MaxParentLevels = 3;

    private readonly OwnershipSettings? settings;
    private readonly HashSet<string> consent = new(StringComparer.Ordinal);
    private readonly HashSet<string> keptGuests = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> ranks = new(StringComparer.Ordinal);
    private readonly bool hasNginxDefault;
    private readonly bool reservesNames;

    /// <param name="settings">The settings of the class, or null if the class no longer exists.</param>
    /// <param name="wildcard">The verdict on the wildcard that matches the host, or null.</param>
    /// <param name="previous">See <see cref="IngressObjects.FindServingNamespace"/>.</param>
    /// <param name="hasOmittedIngress">Returns whether a namespace has an omitted Ingress for the host.</param>
    public HostVerdict(
        HostKey key,
        IEnumerable<HostRequest> requests,
        OwnershipSettings? settings,
        HostOwnership? record,
        HostVerdict? wildcard,
        string? previous,
        Func<string, bool> hasOmittedIngress)
    {
        Key = key;
        this.settings = settings;
        Requests =
        [
            .. requests.OrderBy(request => request.Ingress.Ingress.Metadata.CreationTimestamp)
                .ThenByDescending(request => GetNginxTiebreaker(request.Ingress), StringComparer.Ordinal)
                .ThenBy(request => request.Ingress.Key),
        ];
        var assigned = settings?.Assignments.GetValueOrDefault(key.Host);
        Owner = assigned?[0] ?? record?.Spec.Owner;
        Reservation = Owner is null && wildcard is { reservesNames: true } ? wildcard : null;
        Owner ??= SelectNewOwner(Requests, Reservation, previous);
        if (Owner is null)
            return;

        var saved = record?.Spec.Owner == Owner ? record.Spec : null;
        var sites = Requests.FindAll(request => request.Namespace == Owner && request.IsSite);
        OwnerIngress = sites.FirstOrDefault()?.Ingress;
        IsSettled = saved is not null && sites.Exists(site => !site.IsAlias);
        var ownerTime = OwnerIngress?.Ingress.Metadata.CreationTimestamp;
        var isTie = assigned is null && saved is null && Requests.Exists(
            other => other.Namespace != Owner && other.IsSite
                && other.Ingress.Ingress.Metadata.CreationTimestamp == ownerTime);
        ClearOwner = isTie ? null : Owner;

        // Only a recorded wildcard reserves names, so the hosts that existed before it have their records by then.
        reservesNames = record?.Spec.ReservesNames == true;
        var isWildcard = key.Host is ['*', '.', ..];

        // The class of the owner decides, because any tenant can choose the class nginx.
        hasNginxDefault = settings?.SharesHosts is null && sites.Count > 0
            && sites.TrueForAll(site => site.Ingress.IsNginxClass);
        consent.UnionWith(assigned ?? [Owner]);
        consent.UnionWith(sites.SelectMany(site => site.Consent));

        // The guests keep their paths while the owner has no Ingress. The record does not show that they had consent.
        if (sites.Count == 0)
            keptGuests.UnionWith(saved?.Guests ?? []);
        var spec = new HostOwnershipSpec
        {
            IngressClassName = key.ClassName,
            Host = key.Host,
            Owner = Owner,
            Guests = SelectGuests(saved),
            ReservesNames = isWildcard && (assigned is not null || HasCertificate()),
        };
        var withSites = Requests.Where(request => request.IsSite).Select(request => request.Namespace).ToHashSet();
        Ranking = [.. spec.Guests.Prepend(Owner).OrderByDescending(withSites.Contains)];
        foreach (var (rank, ns) in Ranking.Index())
            ranks.Add(ns, rank);
        var uses = Requests.FindAll(request => request.Namespace == Owner && request.IsRouting);
        var isActive = uses.Exists(use => use.IsServed) || (isWildcard && assigned is not null);
        var isInUse = isActive || uses.Count > 0 || (saved is not null && hasOmittedIngress(Owner));
        if (!isInUse && record is null)
            return;
        Result = new HostOwner(spec, record, isInUse, Ranking[0], settings?.GracePeriod)
        {
            IsOverBudget = isInUse && !isActive,
        };
    }

    public HostKey Key { get; }

    /// <summary>All requests for the host, starting with the oldest Ingress.</summary>
    public List<HostRequest> Requests { get; }

    /// <summary>The namespace that owns the host, or null if no request can acquire it.</summary>
    public string? Owner { get; }

    /// <summary>The owner, or null if only its name was decisive. Manifests have no creation time.</summary>
    public string? ClearOwner { get; }

    /// <summary>The Ingress that receives the owner's Events, or null.</summary>
    public IngressState? OwnerIngress { get; }

    /// <summary>The wildcard whose consent a new host needs, or null.</summary>
    public HostVerdict? Reservation { get; }

    /// <summary>Whether the recorded owner has a rule for the host, so that no other host affects it.</summary>
    public bool IsSettled { get; }

    /// <summary>The owner and the guests by precedence. A guest comes first only while the owner has no site.</summary>
    public IReadOnlyList<string> Ranking { get; } = [];

    /// <summary>The desired record, or null if the host needs no record.</summary>
    public HostOwner? Result { get; }

    /// <summary>Returns the position of a namespace in <see cref="Ranking"/>. All other namespaces come last.</summary>
    public int GetRank(string ns) => ranks.GetValueOrDefault(ns, int.MaxValue);

    /// <summary>Returns whether a namespace is the owner, or has the consent of the owner or the operator.</summary>
    public bool HasConsent(string ns) => settings?.SharesHosts == true || consent.Contains(ns) || consent.Contains("*");

    /// <summary>Returns whether a request takes effect. An alias is a whole host, so a guest cannot add one.</summary>
    public bool Admits(HostRequest request)
    {
        if (Owner is null)
            return Reservation?.HasConsent(request.Namespace) != false;
        return request.IsAlias
            ? request.Namespace == Ranking[0] && HasConsent(request.Namespace)
            : AllowsPaths(request.Namespace);
    }

    /// <summary>Among Ingresses that were created in the same second, ingress-nginx prefers the last name.</summary>
    private static string GetNginxTiebreaker(IngressState state) =>
        state is { IsNginxClass: true, Ingress.Metadata.CreationTimestamp: not null } ? state.Key.ToString() : "";

    private static string? SelectNewOwner(List<HostRequest> requests, HostVerdict? reservation, string? previous) =>
        requests.Where(request => request.IsSite && request.IsServed)
            .Where(request => reservation?.HasConsent(request.Namespace) != false)
            .OrderByDescending(request => request.Namespace == previous)
            .ThenByDescending(request => request.HasBackend)
            .FirstOrDefault()?.Namespace;

    /// <summary>A reservation outlasts a missing Secret, because deleting a Secret is a way to renew it.</summary>
    private bool HasCertificate()
    {
        if (OwnerIngress is null)
            return reservesNames;
        List<string> names = [Key.Host];
        while (names.Count <= MaxParentLevels && HostKey.GetWildcard(names[^1][2..]) is ['*', '.', ..] parent)
            names.Add(parent);
        var certificates =
            from request in Requests
            where request.Namespace == Owner
            from secret in request.Secrets
            select request.Ingress.Certificates.GetValueOrDefault(secret)?.Value;
        return certificates.Any(certificate => certificate?.Names is { } covered
            ? names.Exists(name => covered.AsSpan().BinarySearch(name, StringComparer.Ordinal) >= 0)
            : reservesNames);
    }

    private bool AllowsPaths(string ns) => hasNginxDefault || HasConsent(ns) || keptGuests.Contains(ns);

    /// <summary>The recorded guests come first, so that the edit of an older Ingress cannot take their paths.</summary>
    private List<string> SelectGuests(HostOwnershipSpec? saved)
    {
        var present = Requests.Where(request => request.Spec is { HasRule: true }).Select(request => request.Namespace)
            .Where(ns => ns != Owner && AllowsPaths(ns)).ToList();
        return [.. (saved?.Guests ?? []).Intersect(present).Union(present)];
    }
}
