using System.Collections.Concurrent;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Kubernetes.Client;
using Clarion.Translation.Ingresses;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.GatewayController.Ingresses;

/// <summary>
/// Computes the writes that record the owners of hosts and release unused hosts. The translation only reads the
/// records, so the replicas agree without comparing clocks. An instance belongs to one leadership term.
/// </summary>
internal sealed class HostOwnershipReconciler(KubernetesClient client)
{
    /// <summary>The limit for one namespace's hosts that are not served. The budgets limit its other hosts.</summary>
    internal const int MaxUnusedPerNamespace = 1_000;

    /// <summary>How often to check whether a grace period has ended.</summary>
    public static readonly TimeSpan ResyncInterval = TimeSpan.FromSeconds(1);

    internal static readonly TimeSpan DefaultGracePeriod = TimeSpan.FromHours(1);

    /// <summary>The limit for one namespace in one pass, because each pass prepares its writes again.</summary>
    private const int MaxSavesPerPass = 500;

    /// <summary>The number of the pass since which each host has needed a write.</summary>
    private Dictionary<HostKey, long> firstPasses = [];

    private long passCount;

    /// <summary>The API server's last error for each failing write.</summary>
    public ConcurrentDictionary<(string Kind, string Name), string> WriteErrors { get; } = [];

    public IEnumerable<ApiWrite> GetWrites(IngressResults desired, DateTimeOffset now)
    {
        var (saves, releases) = Plan(desired, now);
        foreach (var record in releases)
            yield return AssignToOwner(ApiWrite.Delete(client, Kinds.HostOwnership, record), record);
        foreach (var record in saves)
        {
            var write = record.Metadata.ResourceVersion is null
                ? ApiWrite.Create(client, Kinds.HostOwnership, record)
                : ApiWrite.Replace(client, Kinds.HostOwnership, record);
            yield return AssignToOwner(write, record);
        }
    }

    /// <summary>Returns a problem for each class while writes fail. Safe to call from any thread.</summary>
    public IEnumerable<(ObjectReference Target, Diagnostic Problem)> FindProblems(IngressResults results) =>
        from error in WriteErrors.Values.Order(StringComparer.Ordinal).Take(1)
        from result in results.Classes.Values
        select (
            ObjectReference.Create(Kinds.IngressClass, result.Service.Class) with { ResourceVersion = null },
            RoutingReason.HostOwnerNotRecorded.ToDiagnostic($"Cannot write a HostOwnership: {error.TrimEnd('.')}."));

    /// <summary>Returns the records to create or replace, and the records to delete.</summary>
    internal (List<HostOwnership> Saves, List<HostOwnership> Releases) Plan(IngressResults desired, DateTimeOffset now)
    {
        var kept = new Dictionary<HostKey, HostOwner>();
        var releases = new List<HostOwnership>();
        foreach (var hosts in desired.PendingOwners.GroupBy(entry => entry.Value.Spec.Owner))
        {
            // A namespace gets no new record while it has too many, so that creating cannot outpace deleting.
            var unused = hosts.Where(entry => !entry.Value.IsInUse)
                .OrderByDescending(entry => GetUnusedSince(entry.Value, now))
                .ThenBy(entry => entry.Key.Host, StringComparer.Ordinal).ToList();
            var unservedCount = unused.Count + hosts.Count(entry => entry.Value.IsOverBudget);
            foreach (var (key, host) in hosts.Where(entry => entry.Value is { IsInUse: true, IsSaved: false }))
            {
                if (host.Record is not null || unservedCount <= MaxUnusedPerNamespace)
                    kept.Add(key, host);
            }

            foreach (var (index, (key, host)) in unused.Index())
            {
                var hasExpired = now - GetUnusedSince(host, now) >= (host.GracePeriod ?? DefaultGracePeriod);
                if (hasExpired || index >= MaxUnusedPerNamespace)
                    releases.Add(host.Record!);
                else if (!host.IsSaved)
                    kept.Add(key, host);
            }
        }

        return ([.. CreateRecords(kept, now)], releases);
    }

    private static DateTimeOffset GetUnusedSince(HostOwner host, DateTimeOffset now) =>
        host.Record?.Spec.UnusedSince ?? now;

    /// <summary>Puts a write into the owner's queue of the <see cref="WriteScheduler"/>.</summary>
    private static ApiWrite AssignToOwner(ApiWrite write, HostOwnership record) =>
        write with { Name = $"{record.Spec.Owner}/{write.Name}" };

    private IEnumerable<HostOwnership> CreateRecords(Dictionary<HostKey, HostOwner> hosts, DateTimeOffset now)
    {
        passCount++;
        firstPasses = hosts.Keys.ToDictionary(key => key, key => firstPasses.GetValueOrDefault(key, passCount));
        var unrecordedByWildcard = hosts.Keys.Where(key => hosts[key].Record is null)
            .ToLookup(key => key.FindWildcard(), key => firstPasses[key]);
        var counts = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var (key, host) in hosts)
        {
            var count = counts.GetValueOrDefault(host.Spec.Owner);
            if (count == MaxSavesPerPass)
                continue;
            var spec = host.Spec with { UnusedSince = host.IsInUse ? null : GetUnusedSince(host, now) };

            // A reservation would displace the earlier hosts below the wildcard that have no record yet.
            var hasEarlierHost = unrecordedByWildcard[key].Any(pass => pass <= firstPasses[key]);
            if (hasEarlierHost && host.Record?.Spec.ReservesNames != true)
                spec = spec with { ReservesNames = false };
            if ((host with { Spec = spec }).IsSaved)
                continue;
            counts[host.Spec.Owner] = count + 1;
            var metadata = host.Record?.Metadata ?? new ObjectMeta { Name = key.GetRecordName() };
            yield return new HostOwnership { Metadata = metadata, Spec = spec };
        }
    }
}
