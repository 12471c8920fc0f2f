using System.Globalization;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Inputs;

namespace Clarion.Inspection;

/// <summary>Wraps the pod of a Clarion component and exposes the properties that the CLI displays.</summary>
internal sealed record ComponentPod(Pod Object)
{
    /// <summary>The default port of the speakers' health and status endpoints.</summary>
    private const int DefaultStatusPort = 17472;

    public string Name => Object.Metadata.Name;

    /// <summary>The name of the node, or null if the pod has not been scheduled.</summary>
    public string? Node => Object.Spec.NodeName;

    /// <summary>The component that the pod runs, such as <c>speaker</c>.</summary>
    public string? Component => Object.Metadata.Labels?.GetValueOrDefault(Labels.Component);

    /// <summary>The hash of the DaemonSet's or Deployment's template from which the pod was created.</summary>
    public string? Revision => Object.Metadata.Labels?.GetValueOrDefault("controller-revision-hash")
        ?? Object.Metadata.Labels?.GetValueOrDefault("pod-template-hash");

    public bool IsSpeaker => Component == "speaker";

    /// <summary>The port on which a speaker serves its status and probe endpoints.</summary>
    public int StatusPort => int.TryParse(
        ComponentContainer.GetOption(Object, "--health-probe-port"), CultureInfo.InvariantCulture, out var port)
        ? port
        : DefaultStatusPort;

    public bool IsReady => ReadyCondition?.Status == ConditionTypes.True;

    /// <summary>The time at which <see cref="IsReady"/> last changed, or null if it is unknown.</summary>
    public DateTimeOffset? ReadinessChangedAt => ReadyCondition?.LastTransitionTime;

    /// <summary>The scheduler's explanation of why no node can run the pod, or null if there is none.</summary>
    public string? SchedulingError => Object.Status.Conditions?
        .FirstOrDefault(condition => condition is { Type: "PodScheduled", Status: "False" })?.Message;

    /// <summary>A short reason why the pod is not Ready, or null if it is Ready.</summary>
    public string? NotReadyReason
    {
        get
        {
            if (IsReady)
                return null;
            var waitingReason = (Object.Status.ContainerStatuses ?? [])
                .Select(status => status.State?.Waiting?.Reason).FirstOrDefault(reason => reason is not null);
            var phase = Object.Status.Phase is "Running" ? null : Object.Status.Phase;
            return waitingReason ?? phase ?? ReadyCondition?.Reason ?? "not Ready";
        }
    }

    /// <summary>
    /// The tag of the Clarion image. For an untagged image, this is the last segment of the image reference. It is
    /// empty if the image is unknown.
    /// </summary>
    public string Version
    {
        get
        {
            var image = ComponentContainer.Find(Object)?.Image ?? "";
            var name = image[(image.LastIndexOf('/') + 1)..];
            return name.Split('@')[0].Split(':') is [_, var tag] ? tag : name;
        }
    }

    private Condition? ReadyCondition =>
        Object.Status.Conditions?.FirstOrDefault(condition => condition.Type == ConditionTypes.Ready);

    /// <summary>Returns the distinct versions of the pods, sorted.</summary>
    public static List<string> GetVersions(IEnumerable<ComponentPod> pods) => pods.Select(pod => pod.Version)
        .Where(version => version.Length > 0).Distinct().Order(StringComparer.Ordinal).ToList();
}
