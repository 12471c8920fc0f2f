using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Inputs;

namespace Clarion.Inspection;

/// <summary>A pod of Clarion's own, as an operator asks about it.</summary>
internal sealed record RolePod(Pod Object)
{
    public string Name => Object.Metadata.Name;

    /// <summary>The node; null before it has one.</summary>
    public string? Node => Object.Spec.NodeName;

    /// <summary>Which role it runs, for example <c>speaker</c>.</summary>
    public string? Role => Object.Metadata.Labels?.GetValueOrDefault(Labels.Component);

    public bool IsSpeaker => Role == "speaker";

    public bool IsReady => ReadyCondition?.Status == ConditionTypes.True;

    /// <summary>Why it is not Ready, in a few words; null when it is.</summary>
    public string? Trouble
    {
        get
        {
            if (IsReady)
                return null;
            var waiting = (Object.Status.ContainerStatuses ?? [])
                .Select(status => status.State?.Waiting?.Reason).FirstOrDefault(reason => reason is not null);
            var phase = Object.Status.Phase is "Running" ? null : Object.Status.Phase;
            return waiting ?? phase ?? ReadyCondition?.Reason ?? "not Ready";
        }
    }

    /// <summary>Tag of the image that runs Clarion, or what is known of it; empty where nothing is.</summary>
    public string Version
    {
        get
        {
            var image = RoleContainer.Of(Object)?.Image ?? "";
            var name = image[(image.LastIndexOf('/') + 1)..];
            return name.Split('@')[0].Split(':') is [_, var tag] ? tag : name;
        }
    }

    private Condition? ReadyCondition =>
        Object.Status.Conditions?.FirstOrDefault(condition => condition.Type == ConditionTypes.Ready);

    /// <summary>The versions of some pods, each once.</summary>
    public static List<string> VersionsOf(IEnumerable<RolePod> pods) => pods.Select(pod => pod.Version)
        .Where(version => version.Length > 0).Distinct().Order(StringComparer.Ordinal).ToList();
}
