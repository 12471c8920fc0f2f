using Clarion.Api.Reports;
using Clarion.Health;
using Clarion.Model.Services;

namespace Clarion.Inputs;

/// <summary>
/// Keeps the verdicts up to date while Services, endpoints and announcements change, by evaluating only the affected
/// Services. Any other change can affect every verdict and requires a new tracker. It is owned by one loop.
/// </summary>
/// <param name="input">The state of the cluster. Of the Services, it needs only those with stable flows.</param>
/// <param name="findService">Returns the latest version of a Service, or null if Clarion does not manage it.</param>
public sealed class HealthTracker(HealthInput input, Func<ServiceName, ManagedService?> findService)
{
    /// <summary>The intermediate data of a small batch is collected before it reaches the older generations.</summary>
    private const int BatchSize = 200;

    private readonly HealthEvaluator evaluator = new(input);
    private ImmutableDictionary<IpAddress, AddressHealth> addresses = [];
    private ImmutableDictionary<ServiceName, ServiceHealth> services = [];

    /// <summary>Replaces a report, unless more than its announced IPs have changed.</summary>
    /// <param name="changed">Receives the Services that must be evaluated again.</param>
    /// <returns>False if the change requires a new tracker.</returns>
    public bool TryUpdateReport(SpeakerReport report, ISet<ServiceName> changed)
    {
        if (evaluator.TryUpdateAnnouncements(report) is not { } changedAddresses)
            return false;
        changed.UnionWith(changedAddresses.SelectMany(GetUsers));
        return true;
    }

    /// <summary>Evaluates new, changed and deleted Services, and returns the verdicts of all Services.</summary>
    /// <param name="changed">The Services. Those that share or shared an IP with them are added.</param>
    public ClusterHealth Evaluate(ISet<ServiceName> changed)
    {
        ClusterHealth? health = null;
        foreach (var names in changed.ToList().Chunk(BatchSize))
        {
            var affected = names.ToHashSet();
            health = EvaluateBatch(affected);
            changed.UnionWith(affected);
        }

        return health ?? EvaluateBatch([]);
    }

    private ClusterHealth EvaluateBatch(HashSet<ServiceName> changed)
    {
        var batch = new List<ManagedService>();
        var affectedAddresses = new HashSet<IpAddress>();
        var pending = new Queue<ServiceName>(changed);
        while (pending.TryDequeue(out var name))
        {
            foreach (var previous in services.GetValueOrDefault(name)?.Addresses ?? [])
                AddUsers(previous.Address);
            if (findService(name) is not { } service)
                continue;
            batch.Add(service);
            foreach (var address in service.Request.AssignedAddresses)
                AddUsers(address);
        }

        var result = evaluator.EvaluateServices(batch, input.Cluster.With(HealthInputReader.GetPlacementInputs(batch)));
        addresses = addresses.RemoveRange(affectedAddresses).SetItems(result.Addresses);
        services = services.RemoveRange(changed).SetItems(result.Services);
        return result with { Addresses = addresses, Services = services };

        void AddUsers(IpAddress address)
        {
            if (!affectedAddresses.Add(address))
                return;
            foreach (var user in GetUsers(address).Where(changed.Add))
                pending.Enqueue(user);
        }
    }

    private IEnumerable<ServiceName> GetUsers(IpAddress address) =>
        addresses.GetValueOrDefault(address)?.Services ?? [];
}
