using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Tracking;
using Microsoft.Extensions.Logging;

namespace Clarion.Inputs.Reporting;

/// <summary>
/// Maintains this pod's ConfigurationState object. As in MetalLB, the object reports whether the configuration is
/// valid. This class writes the object when the status changes and re-creates it if it is deleted.
/// </summary>
/// <param name="ownNamespace">Clarion's own namespace.</param>
/// <param name="pod">The name of this pod. The pod owns the object, so the object is garbage-collected with it.</param>
/// <param name="node">The speaker's node, or null for the controller.</param>
/// <param name="getConfiguration">
/// Returns the active configuration, or null while this pod has no status to report.
/// </param>
public sealed class ConfigurationStateWriter(
    KubernetesClient client,
    string ownNamespace,
    string pod,
    NodeName? node,
    Func<Configuration?> getConfiguration,
    TimeProvider time,
    ILogger logger)
{
    /// <summary>Keeps the error summary short enough to read in a table.</summary>
    private const int MaxSummaryLength = 1_000;

    /// <summary>The retry delays. The first delay also gives the watch time to deliver a successful write.</summary>
    private static readonly Backoff Backoff = new(TimeSpan.FromSeconds(2), TimeSpan.FromMinutes(1));

    private readonly ObjectKey key = new(ownNamespace, node is null ? "controller" : $"speaker-{node}");

    /// <summary>
    /// Gets a function that returns an additional condition without a timestamp, or null if there is none.
    /// </summary>
    public Func<Condition?> GetExtraCondition { get; init; } = () => null;

    public Task RunAsync(CancellationToken cancellationToken)
    {
        var scope = new InformerScope(key.Namespace, FieldSelector: $"metadata.name={key.Name}");
        var states = new Informer<ConfigurationState>(client, Kinds.ConfigurationState, scope, time, logger);
        return Supervisor.RunTogetherAsync(cancellationToken, states.RunAsync, token => WriteLoopAsync(states, token));
    }

    private async Task WriteLoopAsync(Informer<ConfigurationState> states, CancellationToken cancellationToken)
    {
        await states.WaitForSyncAsync(cancellationToken);
        var failureCount = 0;
        while (true)
        {
            var delay = LoopSignal.GetTimeUntilTick(time);
            var stored = states.Store.Objects.FirstOrDefault();
            if (getConfiguration() is { } configuration && CreateStatus(configuration) is var status
                && !IsUpToDate(stored, status))
            {
                var error = await WriteAsync(stored, status, cancellationToken);
                if (error is not null && failureCount == 0)
                    Log.ConfigurationStateWriteFailed(logger, key.Name, error.Message);
                if (error is null)
                {
                    delay = Backoff.InitialDelay;
                    failureCount = 0;
                }
                else
                {
                    delay = Backoff.GetDelay(failureCount);
                    failureCount++;
                }
            }

            await Task.Delay(delay, time, cancellationToken);
        }
    }

    private async Task<ApiError?> WriteAsync(
        ConfigurationState? stored, ConfigurationStateStatus status, CancellationToken cancellationToken)
    {
        if (stored is null)
        {
            var podResult = await client.GetAsync(Kinds.Pod, new ObjectKey(ownNamespace, pod), cancellationToken);
            var createResult = await client.CreateAsync(
                Kinds.ConfigurationState,
                CreateObject(podResult.TryGet(out var ownPod, out _) ? ownPod.Metadata.Uid : null),
                cancellationToken);
            if (createResult.Error is { Reason: not ApiErrorReason.AlreadyExists } failure)
                return failure;
        }

        var body = new JsonObject
        {
            ["status"] = JsonSerializer.SerializeToNode(status, ApiJson.Default.ConfigurationStateStatus),
        };
        return (await client.PatchAsync(
            Kinds.ConfigurationState, key, Patch.Merge(body) with { Subresource = "status" }, cancellationToken)).Error;
    }

    private ConfigurationState CreateObject(string? podUid)
    {
        var component = node is null ? "controller" : "speaker";
        var labels = new Dictionary<string, string> { [Labels.ComponentType] = component };
        if (node is { } nodeName)
            labels.Add(Labels.NodeName, nodeName.Value);
        return new ConfigurationState()
        {
            Metadata = new ObjectMeta()
            {
                Name = key.Name,
                Namespace = key.Namespace,
                Labels = labels,
                OwnerReferences = podUid is null
                    ? null : [new OwnerReference() { ApiVersion = "v1", Kind = "Pod", Name = pod, Uid = podUid }],
            },
        };
    }

    private ConfigurationStateStatus CreateStatus(Configuration configuration)
    {
        var isValid = configuration.Errors.IsEmpty;
        var summary = DiagnosticText.Format(configuration.Errors, DiagnosticPrefix.SubjectAndField);
        summary = summary.Length <= MaxSummaryLength ? summary : summary[..MaxSummaryLength];
        return new ConfigurationStateStatus()
        {
            Result = isValid ? "Valid" : "Invalid",
            ErrorSummary = summary,
            Conditions =
            [
                new Condition()
                {
                    Type = node is null ? "poolReconcilerValid" : "configReconcilerValid",
                    Status = isValid ? ConditionTypes.True : "False",
                    Reason = isValid ? "Reconciled" : "ConfigurationError",
                    Message = summary,
                    LastTransitionTime = time.GetUtcNow(),
                },
                .. GetExtraCondition() is { } extraCondition
                    ? [extraCondition with { LastTransitionTime = time.GetUtcNow() }]
                    : (Condition[])[],
            ],
        };
    }

    private static bool IsUpToDate(ConfigurationState? stored, ConfigurationStateStatus status) =>
        (stored?.Status?.Result, stored?.Status?.ErrorSummary ?? "") == (status.Result, status.ErrorSummary)
        && FormatExtraCondition(stored?.Status) == FormatExtraCondition(status);

    private static string? FormatExtraCondition(ConfigurationStateStatus? status) =>
        status?.Conditions is [_, var extraCondition] ? $"{extraCondition.Reason} {extraCondition.Message}" : null;
}
