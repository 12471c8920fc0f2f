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
    private readonly OwnershipSettings? settings;
    private readonly HashSet<string> consent = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> ranks = new(StringComparer.Ordinal);
    private readonly bool hasNginxDefault;
    private readonly bool reservesNames;

    /// <param name="settings">The settings of the class, or null if the class no longer exists.</param>
    /// <param name="wildcard">The verdict on the wildcard that matches the host, or null.</param>
    /// <param name="previous">See <see cref="IngressObjects.FindServingNamespace"/>.</param>
    public HostVerdict(
        HostKey key,
        IEnumerable<HostRequest> requests,
        OwnershipSettings? settings,
        HostOwnership? record,
        HostVerdict? wildcard,
        string? previous)
    {
        Key = key;
        this.settings = settings;
        Requests =
        [
            .. requests.OrderBy(request => request.Ingress.Ingress.Metadata.CreationTimestamp)
                .ThenBy(request => request.Ingress.Key),
        ];
        var assigned = settings?.Assignments.GetValueOrDefault(key.Host);
        Owner = assigned?[0] ?? record?.Spec.Owner;
        Reservation = Owner is null && wildcard is { reservesNames: true } ? wildcard : null;
        Owner ??= SelectNewOwner(previous);
        if (Owner is null)
            return;

        var saved = record?.Spec.Owner == Owner ? record.Spec : null;
        var sites = Requests.FindAll(request => request.Namespace == Owner && request.IsSite);
        OwnerIngress = sites.FirstOrDefault()?.Ingress;
        IsSettled = saved is not null && sites.Exists(site => site.Spec is not null);

        // Only a recorded wildcard reserves names, so the hosts that existed before it have their records by then.
        reservesNames = assigned is not null || saved?.ReservesNames == true;

        // The class of the owner decides, because any tenant can choose the class nginx.
        hasNginxDefault = settings?.SharesHosts is null && sites.Count > 0
            && sites.TrueForAll(site => site.Ingress.IsNginxClass);
        consent.UnionWith(assigned ?? [Owner]);

        // The guests keep working while the owner has no Ingress that could carry its consent.
        consent.UnionWith(sites.Count > 0 ? sites.SelectMany(site => site.Consent) : saved?.Guests ?? []);
        var spec = new HostOwnershipSpec
        {
            IngressClassName = key.ClassName,
            Host = key.Host,
            Owner = Owner,
            Guests = SelectGuests(saved),
            ReservesNames = key.Host.StartsWith('*') && HasCertificate(saved?.ReservesNames == true),
        };
        var withSites = Requests.Where(request => request.IsSite).Select(request => request.Namespace).ToHashSet();
        Ranking = [.. spec.Guests.Prepend(Owner).OrderByDescending(withSites.Contains)];
        foreach (var (rank, ns) in Ranking.Index())
            ranks.Add(ns, rank);
        var isInUse = Requests.Exists(request => request.Namespace == Owner && request.IsRouting);
        if (isInUse || record is not null)
            Result = new HostOwner(spec, record, isInUse, Ranking[0], settings?.GracePeriod);
    }

    public HostKey Key { get; }

    /// <summary>All requests for the host, starting with the oldest Ingress.</summary>
    public List<HostRequest> Requests { get; }

    /// <summary>The namespace that owns the host, or null if no request can acquire it.</summary>
    public string? Owner { get; }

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
        return request.Spec is null ? request.Namespace == Ranking[0] : AllowsPaths(request.Namespace);
    }

    /// <summary>A reservation outlasts a missing Secret, because deleting a Secret is a way to renew it.</summary>
    private bool HasCertificate(bool wasReserved) => OwnerIngress is null
        ? wasReserved
        : Requests.Exists(request => request.Namespace == Owner && request.Spec is { RequiresTls: true } spec
            && spec.Secrets.Exists(secret => wasReserved || request.Ingress.Certificates.ContainsKey(secret)));

    private bool AllowsPaths(string ns) => hasNginxDefault || HasConsent(ns);

    private string? SelectNewOwner(string? previous) => Requests
        .Where(request => request.IsSite && request.Ingress.Mode == IngressMode.Served && Admits(request))
        .Select(request => request.Namespace).OrderByDescending(ns => ns == previous).FirstOrDefault();

    /// <summary>The recorded guests come first, so that the edit of an older Ingress cannot take their paths.</summary>
    private List<string> SelectGuests(HostOwnershipSpec? saved)
    {
        var present = Requests.Where(request => request.Spec is { HasRule: true }).Select(request => request.Namespace)
            .Where(ns => ns != Owner && AllowsPaths(ns)).ToList();
        return [.. (saved?.Guests ?? []).Intersect(present).Union(present)];
    }
}
