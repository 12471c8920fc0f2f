using Clarion.Checks.Planning;

namespace Clarion.Checks.Evaluation;

/// <summary>Evaluates step 5, in which the CLI connects to the IP as a client would.</summary>
public static class ClientEvaluator
{
    /// <param name="localAddress">The machine's source address for the IP, or null if it has no route.</param>
    /// <param name="clusterLocation">
    /// Where the CLI runs if that is inside the cluster, such as <c>on node n1</c>, or null.
    /// </param>
    /// <param name="failures">The first failed connection of each port that had one.</param>
    public static StepResult Evaluate(
        CheckTarget target, IpAddress? localAddress, string? clusterLocation, IReadOnlyList<ConnectFailure> failures)
    {
        var refusal = failures.FirstOrDefault(failure => failure.IsRefused);
        if (clusterLocation is not null && refusal is null)
        {
            return new StepResult(
                CheckStep.Client, StepStatus.Skipped,
                $"The CLI runs {clusterLocation}, where kube-proxy intercepts the connection, so it proves nothing "
                + "about clients.",
                CheckReason.ClientInsideCluster);
        }

        if (localAddress is not { } source)
        {
            return new StepResult(
                CheckStep.Client, StepStatus.Inconclusive, $"This machine has no route to {target.Address}.",
                CheckReason.ClientHasNoRoute);
        }

        if (failures.Count == 0)
        {
            var connections = CheckText.FormatCount(target.ConnectionsPerPort * target.TcpPorts.Length, "connection");
            return new StepResult(
                CheckStep.Client, StepStatus.Passed,
                $"This machine ({source}) opened {connections} to {CheckText.FormatPorts(target.TcpPorts)}.");
        }

        var reported = refusal ?? failures[0];
        if (!target.AllowsSource(source) && reported.EarlierSuccesses == 0)
        {
            return new StepResult(
                CheckStep.Client, StepStatus.Inconclusive,
                $"This machine could not connect, and its address {source} is not in loadBalancerSourceRanges.",
                CheckReason.ClientNotInSourceRanges);
        }

        var history = reported.EarlierSuccesses == 0
            ? ""
            : $" after {CheckText.FormatCount(reported.EarlierSuccesses, "successful connection")}";
        return new StepResult(
            CheckStep.Client, StepStatus.Failed,
            $"This machine ({source}) could not connect to port {reported.Port}{history}: {reported.Error}.",
            GetReason(reported));
    }

    private static CheckReason GetReason(ConnectFailure failure)
    {
        if (failure.IsRefused)
            return CheckReason.SynRefused;
        if (failure.HasSynAck)
            return CheckReason.ClientHandshakeIncomplete;
        return failure.EarlierSuccesses > 0 ? CheckReason.SynPartialLoss : CheckReason.ClientCannotConnect;
    }
}

/// <summary>A connection from the CLI that failed.</summary>
/// <param name="EarlierSuccesses">The number of connections to the same port that succeeded before.</param>
/// <param name="Error">The operating system's description of the error, without a period.</param>
/// <param name="IsRefused">Whether the error is ECONNREFUSED.</param>
public sealed record ConnectFailure(int Port, int EarlierSuccesses, string Error, bool IsRefused)
{
    /// <summary>Whether the connection failed after the SYN-ACK had arrived.</summary>
    public bool HasSynAck { get; init; }
}
