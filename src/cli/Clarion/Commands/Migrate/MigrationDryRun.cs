using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Commands.Planning;
using Clarion.Commands.Validate;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Yaml;
using Clarion.Migration;
using Clarion.Schemas;

namespace Clarion.Commands.Migrate;

/// <summary>
/// Runs the allocator and the planner on the cluster as it would be after the migration: with the converted objects,
/// and with Clarion's speakers in place of the current ones.
/// </summary>
internal static class MigrationDryRun
{
    private const string Subject = "IPs and announcements";
    private const string IgnoreExcludeOption = "--ignore-exclude-lb";

    /// <summary>Adds the changes to the reports of the Services, and returns what could not be checked.</summary>
    public static async Task<List<InputGap>> RunAsync(
        ClusterSession session, MigrationInput input, MigrationReport report, CancellationToken cancellationToken)
    {
        var serviceReports = report.Objects
            .Where(item => item.Input.Kind == "Service" && item.Input.Spec.GetString("type") == "LoadBalancer")
            .ToDictionary(item => new ObjectKey(item.Input.Namespace, item.Input.Name));
        if (serviceReports.Count == 0 && report.Objects.All(item => item.NewServices.Count == 0))
            return [];
        if (input.HasUnreadPools)
            return [CreateGap("Not all resources that can define pools were read", ExitCode.Inconclusive)];
        var reader = new ClusterSnapshotReader(session) { ListsAllServices = true };
        if (!(await reader.ReadAsync(cancellationToken)).TryGet(out var current, out var error))
            return [CreateGap(error.Message, ExitCode.Inconclusive)];

        // MetalLB's chart uses other pod labels, and some versions write status objects to the Services' namespaces.
        var pods = await reader.ListAsync(Kinds.Pod, new ListQuery(session.Namespace), cancellationToken);
        var layer2Statuses = await reader.ListOptionalAsync(Kinds.ServiceL2Status, cancellationToken);
        var bgpStatuses = await reader.ListOptionalAsync(Kinds.ServiceBgpStatus, cancellationToken);
        var snapshot = await reader.AddNamespacesAsync(
            Migrate(current with { ClarionPods = pods }, report), cancellationToken);
        if (!snapshot.IsComplete)
            return [.. snapshot.ReadErrors.Select(message => CreateGap(message, ExitCode.Inconclusive))];

        var installed = new ClusterView(snapshot);
        var outcomes = new DryRun(installed).Allocate();
        var allocated = new ClusterView(snapshot.WithAllocations(outcomes));
        var changes = new ServiceChanges(layer2Statuses.Items, bgpStatuses.Items, new DryRun(allocated));
        foreach (var service in installed.Services.Where(service => outcomes.ContainsKey(service.Name)))
        {
            if (serviceReports.TryGetValue(service.Object.Metadata.Key, out var serviceReport))
                changes.AddTo(serviceReport, service, outcomes[service.Name]);
        }

        NewServiceCheck.Run(report, allocated.Snapshot);
        return [.. GetLimits(snapshot, layer2Statuses, bgpStatuses)];
    }

    private static IEnumerable<InputGap> GetLimits(
        ClusterSnapshot snapshot, ListResult<ServiceL2Status> layer2Statuses, ListResult<ServiceBgpStatus> bgpStatuses)
    {
        if ((layer2Statuses.Error ?? bgpStatuses.Error) is { } error)
            yield return CreateGap(error.Message, ExitCode.Inconclusive);
        else if (layer2Statuses.Items.Count + bgpStatuses.Items.Count == 0)
            yield return CreateGap("No status objects show which nodes announce the IPs now", ExitCode.Success);
        if (snapshot.Reports.Items.Count == 0)
            yield return CreateGap("The nodes' interfaces and gateways are not known yet", ExitCode.Success);
        if (EligibilityOptions.FromPods(snapshot.ClarionPods.Items).IgnoresExcludeLabel)
        {
            yield return CreateGap(
                $"The report assumes that Clarion's speakers also run with {IgnoreExcludeOption}", ExitCode.Success);
        }
    }

    private static ClusterSnapshot Migrate(ClusterSnapshot current, MigrationReport report)
    {
        // The report already has a note or a loss for each load balancer class, so assume that Clarion takes it over.
        // The migration deletes Cilium's pools, so an IP from Cilium remains only if one of Clarion's pools has it.
        var services = current.Services.Items.Select(service => service with
        {
            Metadata = service.Metadata with { IngressManager = null },
            Spec = service.Spec with { LoadBalancerClass = null },
        });
        var installed = current with
        {
            Services = current.Services with { Items = [.. services] },
            ClarionPods = current.ClarionPods with { Items = CreateSpeakers(current) },
            Pools = InstallCrd(current.Pools),
            L2Advertisements = InstallCrd(current.L2Advertisements),
            BgpAdvertisements = InstallCrd(current.BgpAdvertisements),
            BgpPeers = InstallCrd(current.BgpPeers),
        };
        var outputs = report.Objects.SelectMany(item => item.Output)
            .Select(output => new ManifestObject("", new YamlLineMap(), "", output.Json));
        return installed.WithManifests([.. outputs]);
    }

    private static ListResult<T> InstallCrd<T>(ListResult<T> result) =>
        result.Error?.Reason == ApiErrorReason.KindNotServed ? ListResult<T>.Empty : result;

    /// <summary>Creates a Ready speaker for each node that has a speaker now, or for all nodes if none has.</summary>
    private static List<Pod> CreateSpeakers(ClusterSnapshot current)
    {
        var speakers = current.ClarionPods.Items.Where(IsSpeaker).ToList();
        var nodes = speakers.Count > 0
            ? speakers.Select(pod => pod.Spec.NodeName).OfType<string>().Distinct()
            : current.Nodes.Items.Select(node => node.Metadata.Name);
        var container = new Container(
            Args: EligibilityOptions.FromPods(speakers).IgnoresExcludeLabel ? [IgnoreExcludeOption] : []);
        var labels = new Dictionary<string, string> { [Labels.Component] = "speaker" };
        var ready = new Condition { Type = ConditionTypes.Ready, Status = ConditionTypes.True };
        return
        [
            .. nodes.Select(node => new Pod
            {
                Metadata = new ObjectMeta { Name = node, Labels = labels },
                Spec = new PodSpec(node, [container]),
                Status = new PodStatus(Conditions: [ready]),
            }),
        ];
    }

    private static bool IsSpeaker(Pod pod) => new ComponentPod(pod).IsSpeaker
        || pod.Metadata.Labels?.GetValueOrDefault("app.kubernetes.io/component") == "speaker";

    private static InputGap CreateGap(string message, int exitCode) =>
        InputGap.Create(Subject, CommandOutcome.ToSentence(message), exitCode);
}
