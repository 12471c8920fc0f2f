using Clarion.Api.Core;

namespace Clarion.Inputs;

/// <summary>What the speakers were told of the nodes that may announce; the same on all of them.</summary>
/// <param name="IgnoresExcludeLabel"><c>--ignore-exclude-lb</c>: nodes that are excluded by label count too.</param>
/// <param name="DrainsOnCordon"><c>--drain-on-cordon</c>: nodes that are cordoned do not.</param>
public readonly record struct EligibilityOptions(bool IgnoresExcludeLabel = false, bool DrainsOnCordon = false)
{
    /// <summary>Read from the speakers' pods.</summary>
    public static EligibilityOptions Of(IEnumerable<Pod> pods)
    {
        var all = pods.ToList();
        return new(
            all.Exists(pod => RoleContainer.HasFlag(pod, "--ignore-exclude-lb")),
            all.Exists(pod => RoleContainer.HasFlag(pod, "--drain-on-cordon")));
    }
}
