using System.Diagnostics.Metrics;
using Clarion.Hosting.Http;
using Clarion.Hosting.Metrics;
using Clarion.Membership.ControlPlane;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Clarion.Vip;

/// <summary>
/// Serves the agent's report, metrics and probes. They need no authentication, because they must work without the API
/// server and contain no secrets. The agent's thread publishes the report, and the server's threads read it.
/// </summary>
internal sealed class VipReporter(VipOptions options, NodeName self, TimeProvider time, ILogger logger)
{
    private const int MaxMoves = 20;

    private readonly ImmutableArray<string> addresses = [.. options.Addresses.Select(address => address.ToString())];
    private ImmutableArray<VipMove> moves = [];
    private volatile List<string> loggedProblems = [];
    private VipPeer? lastOwner;
    private bool hadPeers;
    private volatile int takeovers;
    private volatile Publication? publication;

    private bool IsStalled => Instant.Now(time) - publication?.Time >= VipOwnership.AddressLifetime;

    private string? NotReadyReason => this switch
    {
        { publication: null } => "The agent is still discovering the other agents. Check its interface and its log.",
        { IsStalled: true } => "The agent is not making progress. Check the load of the node, or restart the agent.",
        _ => null,
    };

    /// <param name="localProblems">The problems that only this agent can observe. New ones are logged.</param>
    public void Publish(
        VipProtocol protocol, List<string> localProblems, ReadyzState readyz, ImmutableArray<byte[]> keys, Instant now)
    {
        foreach (var problem in localProblems.Except(loggedProblems))
            Log.ProblemFound(logger, problem);
        loggedProblems = localProblems;

        var members = protocol.GetMembers(now);
        hadPeers |= members.Count > 1;
        if (members.FindAll(member => member.IsServing) is [var owner])
        {
            // The owner that an agent finds when it starts has taken the VIP at an unknown time.
            if (owner.Node != lastOwner?.Node && (protocol.HasListened || lastOwner is not null))
                RecordMove(owner);
            lastOwner = owner;
        }

        if (!protocol.HasListened)
            return;
        var report = new VipReport(
            self.Value, addresses, options.ApiPort, members.ConvertAll(ToMember), moves,
            [.. keys.Select(VipKeyFile.GetKeyId)],
            [
                .. localProblems, .. VipProblems.DescribeApiServer(self, readyz),
                .. VipProblems.DescribeGroup(self, members, hadPeers),
            ]);
        publication = new Publication(report, now);
    }

    /// <param name="checkLiveness">Returns a description of a stuck loop, or null if there is none.</param>
    public async Task ServeAsync(Func<string?> checkLiveness, CancellationToken cancellationToken)
    {
        using var meter = new Meter("Clarion.Vip");
        VipMetrics.AddTo(meter, GetReport, () => takeovers);
        using var metrics = new MetricsText(meter);
        var server = new HealthServer(checkLiveness, () => NotReadyReason, logger, metrics);
        server.Handlers[VipReport.Path] = context => context.Response.WriteAsJsonAsync(
            GetReport(), VipJson.Default.VipReport, cancellationToken: context.RequestAborted);
        await server.RunAsync(address: null, options.StatusPort, pod: "", cancellationToken);
    }

    /// <summary>Returns the latest report, or one without members if the latest report is outdated.</summary>
    public VipReport GetReport() => NotReadyReason is { } problem
        ? new VipReport(self.Value, addresses, options.ApiPort, [], [], [], [problem, .. loggedProblems])
        : publication!.Report;

    private static VipMember ToMember(VipPeer peer)
    {
        var state = peer switch
        {
            { IsActive: true } => VipAgentState.Running,
            { Status.IsStopped: true } => VipAgentState.Stopped,
            { HasFailed: true } => VipAgentState.Unreachable,
            _ => VipAgentState.Silent,
        };
        return new VipMember(peer.Node.Value, state, peer.IsActive ? peer.Status.Health.Level : null, peer.IsServing);
    }

    private void RecordMove(VipPeer owner)
    {
        var move = new VipMove(time.GetUtcNow(), lastOwner?.Node.Value, owner.Node.Value, owner.Status.Explanation);
        moves = [move, .. moves.Take(MaxMoves - 1)];
        if (owner.Node == self)
            takeovers++;
    }

    private sealed record Publication(VipReport Report, Instant Time);
}
