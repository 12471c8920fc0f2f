using Clarion.Api.Discovery;
using Clarion.Checks.Evaluation;
using Clarion.Checks.Planning;
using Clarion.Inputs;
using Clarion.Model.Services;

namespace Clarion.Commands.Check;

/// <summary>Runs an <see cref="AddressCheck"/> for each IP of some Services.</summary>
/// <param name="connects">Whether step 5 runs.</param>
internal sealed class ServiceCheck(ClusterSession session, ClusterView cluster, bool connects)
{
    /// <summary>The number of IPs that are checked at the same time.</summary>
    private const int MaxConcurrentAddresses = 8;

    /// <summary>The only IP to check, or null for all.</summary>
    public IpAddress? Address { get; init; }

    /// <summary>Returns a Service's hostname for step 5, or null to send only the IP.</summary>
    public Func<ServiceName, string?> GetHostname { get; init; } = _ => null;

    /// <inheritdoc cref="CheckTarget.OmitsHttpRequests"/>
    public bool OmitsHttpRequests { get; init; }

    public async Task RunAsync(CheckReport report, List<ServiceView> services, CancellationToken cancellationToken)
    {
        var health = cluster.Health;
        var reader = new CheckInputReader(
            health, CheckInputReader.ReadPeerAddresses(cluster.Configuration.Peers, cluster.Snapshot.Nodes.Items));
        var targets = (
            from service in services
            from address in service.Request.AssignedAddresses
            where Address is null || Address == address
            select reader.ReadTarget(service.Object, service.Request, address, GetEndpoints(service, address.Family)))
            .Select(target => target with
            {
                Hostname = GetHostname(target.Service),
                OmitsHttpRequests = OmitsHttpRequests,
            })
            .ToList();
        var checkedAddresses = await CheckAllAsync(targets, reader.Nodes, cancellationToken);
        var pending = services.Where(service => !service.HasAddress)
            .Select(service => CheckedSubject.ForPendingService(health.Services[service.Name]));

        report.Subjects.AddRange(
            from subject in checkedAddresses.Concat(pending)
            orderby subject.Service
            let isIdle = subject.Address is not null && cluster.GetService(subject.Service!.Value).IsScaledToZero
            select isIdle ? subject.AsScaledToZero() : subject);
        report.Gaps.AddRange([.. health.Unchecked, .. targets.SelectMany(StepPreconditions.FindCoverageGaps)]);
        report.Gaps.AddRange(CoverageGap.Summarize(
            checkedAddresses.Where(subject => subject.Result.Outcome != CheckOutcome.Failed)
                .SelectMany(subject => subject.Result.Steps).SelectMany(step => step.Gaps)));
        if (services.Count == 0)
            report.Gaps.Add("No IP was probed, because no Service of Clarion's load balancer was found.");
    }

    private static IEnumerable<Endpoint>? GetEndpoints(ServiceView service, IpFamily family) => service.Slices?
        .Where(slice => slice.AddressType is null || slice.AddressType == family.ToString())
        .SelectMany(slice => slice.Endpoints ?? [])
        .Where(FactsReader.IsUsable);

    private async Task<CheckedSubject[]> CheckAllAsync(
        List<CheckTarget> targets, IReadOnlyList<CheckNode> nodes, CancellationToken cancellationToken)
    {
        var health = cluster.Health;
        var connector = connects
            ? await ClientConnector.CreateAsync(session, cluster.Snapshot.Nodes.Items, cancellationToken)
            : null;
        var speakers = health.Nodes.Values.Where(node => node.Pod is not null)
            .ToDictionary(node => node.Name.Value, node => new ComponentPod(node.Pod!));
        using var probes = new ProbeClient(session, speakers);
        var results = new CheckedSubject[targets.Count];
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = MaxConcurrentAddresses,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForAsync(0, targets.Count, options, async (index, token) =>
        {
            var target = targets[index];
            session.Progress.Report($"probing {target.Address} of {target.Service} ({index + 1} of {targets.Count})");
            var steps = await new AddressCheck(target, nodes, probes, connector).RunAsync(token);
            results[index] = CheckedSubject.ForAddress(target.Service, health.Addresses[target.Address], steps);
        });
        return results;
    }
}
