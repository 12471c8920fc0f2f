using Clarion.Checks.Planning;
using Clarion.Checks.Probes;
using Clarion.Model.Services;

namespace Clarion.Checks.Evaluation;

/// <summary>Evaluates step 1, and explains why other steps or parts of a Service are not probed.</summary>
public static class StepPreconditions
{
    /// <summary>Returns the result of step 1 for a Service that has no IP.</summary>
    public static StepResult DescribeMissingAddress(ServiceName service) =>
        new StepResult(
            CheckStep.Service, StepStatus.Failed, $"Service {service} has no IP.", CheckReason.NoProbeTarget);

    /// <summary>Evaluates step 1 for an IP.</summary>
    public static StepResult EvaluateService(CheckTarget target) => target.EndpointNodes switch
    {
        null => new StepResult(
            CheckStep.Service, StepStatus.Inconclusive,
            $"Service {target.Service} has the IP {target.Address}, but its EndpointSlices could not be read."),
        [] => new StepResult(
            CheckStep.Service, StepStatus.Failed,
            $"Service {target.Service} has no ready {target.Address.Family} endpoint.", CheckReason.NoProbeTarget),
        // If there is no TCP port at all, steps 3 to 5 state that they are skipped.
        _ when !target.TcpPorts.IsEmpty && target.UnprobedPorts is [_, ..] unprobed => new StepResult(
            CheckStep.Service, StepStatus.Inconclusive,
            $"Service {target.Service} has ready endpoints, but no step tests {CheckText.FormatPorts(unprobed)}, "
            + $"because {DescribeUnprobedPorts(target)}."),
        var endpoints => new StepResult(
            CheckStep.Service, StepStatus.Passed,
            $"Service {target.Service} has the IP {target.Address} and "
            + $"{CheckText.FormatCount(endpoints.Count, "ready endpoint")}."),
    };

    /// <summary>Returns why a step does not run for an IP, or null if the step applies.</summary>
    public static StepResult? FindSkipReason(CheckStep step, CheckTarget target)
    {
        var hasOwner = !target.Owners.IsEmpty;
        var hasRoutes = !target.BgpAnnouncements.IsEmpty;
        if (target.EndpointNodes is [])
            return new StepResult(step, StepStatus.NotApplicable, "There is no endpoint to reach.");
        if (step != CheckStep.Client && !hasOwner && !hasRoutes)
            return Skip(step, "No speaker reports that it announces the IP.");
        if (step is CheckStep.Neighbor or CheckStep.Layer2Tcp && !hasOwner)
            return new StepResult(step, StepStatus.NotApplicable, "The IP is not announced in layer 2 mode.");
        if (step == CheckStep.BgpTcp && !hasRoutes)
            return new StepResult(step, StepStatus.NotApplicable, "The IP is not advertised over BGP.");
        if (step != CheckStep.Neighbor && target.TcpPorts.IsEmpty)
            return Skip(step, "The Service has no TCP port, and other protocols have no handshake that can be probed.");
        return null;
    }

    /// <summary>Returns why step 2 sent no request.</summary>
    public static StepResult DescribeSkippedResolution(CheckTarget target, ProbePlanner planner)
    {
        const CheckStep Step = CheckStep.Neighbor;
        // The probes of step 4 are addressed to a node or a router, so they pass although local clients fail.
        if (target.Owners.IsEmpty && !target.BgpAnnouncements.IsEmpty && planner.IsOnNodeSubnet)
            return Skip(Step, "The IP is advertised only over BGP, but clients in its subnet need ARP or NDP.");
        return FindSkipReason(Step, target) ?? Skip(
            Step,
            planner.IsOnNodeSubnet
                ? "No other node has a running speaker and an interface in the IP's subnet."
                : "No other node has a running speaker and shares a network with the owner.");
    }

    /// <summary>Returns the result for a path on which no origin has a usable source address.</summary>
    public static StepResult DescribeMissingSource(CheckStep step, CheckTarget target, ProbePath path) => Skip(
        step,
        target.SourceRanges.IsEmpty
            ? $"No node that can probe {path.NextHopName} has an {target.Address.Family} address."
            : $"No node that can probe {path.NextHopName} has an address in loadBalancerSourceRanges.");

    /// <summary>Returns the result for a step that applies but cannot run.</summary>
    public static StepResult Skip(CheckStep step, string message) => new(step, StepStatus.Skipped, message);

    /// <summary>Returns a sentence for each part of a Service that the probes do not cover.</summary>
    public static IEnumerable<string> FindCoverageGaps(CheckTarget target)
    {
        if (target.UnprobedPorts is [_, ..] unprobed)
        {
            yield return $"No probe was sent to {CheckText.FormatPorts(unprobed)} of {target.Address}, because "
                + $"{DescribeUnprobedPorts(target)}.";
        }

        if (target.TcpPorts.IsEmpty || target.EndpointNodes is not { Count: > 1 } endpoints)
            yield break;
        if (target.HasSessionAffinity)
            yield return $"Session affinity sends all probes for {target.Address} from one source to one endpoint.";
        else if (endpoints.Count * CheckTarget.AttemptsPerPath > target.SynsPerPort)
            yield return $"The probes for {target.Address} may have missed some of the {endpoints.Count} endpoints.";
    }

    /// <summary>Returns why some ports are not probed, as a lowercase clause.</summary>
    private static string DescribeUnprobedPorts(CheckTarget target) =>
        target.UnprobedPorts.Any(port => port.Protocol == TransportProtocol.Tcp)
            ? $"only the first {TcpProbeRequest.MaxPorts} TCP ports are probed"
            : "only TCP ports are probed";
}
