using Clarion.Api.Core;

namespace Clarion.Inputs;

/// <summary>
/// The speaker options that determine which nodes may announce. They must be the same on all speakers.
/// </summary>
/// <param name="IgnoresExcludeLabel">
/// Whether nodes with the exclude-from-external-load-balancers label are eligible (<c>--ignore-exclude-lb</c>).
/// </param>
/// <param name="DrainsOnCordon">Whether cordoned nodes are ineligible (<c>--drain-on-cordon</c>).</param>
public readonly record struct EligibilityOptions(bool IgnoresExcludeLabel = false, bool DrainsOnCordon = false)
{
    /// <summary>
    /// Reads the options from the arguments of the speaker pods. An option is enabled if any pod enables it.
    /// </summary>
    public static EligibilityOptions FromPods(IEnumerable<Pod> pods)
    {
        var speakers = pods.ToList();
        return new EligibilityOptions(
            speakers.Exists(pod => ComponentContainer.HasFlag(pod, "--ignore-exclude-lb")),
            speakers.Exists(pod => ComponentContainer.HasFlag(pod, "--drain-on-cordon")));
    }
}
