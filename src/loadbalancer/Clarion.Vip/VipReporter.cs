using System.Diagnostics.Metrics;
using System.Net;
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

    /// <summary>Keeps a flood of requests from using the CPU time and threads that the health check needs.</summary>
    private static readonly TimeSpan RequestDelay = TimeSpan.FromMilliseconds(100);

    private readonly ImmutableArray<string> addresses = [.. options.Addresses.Select(address => address.ToString())];
    private ImmutableArray<VipMove> moves = [];
    private volatile List<Diagnostic> localProblems = [];
    private VipPeer? lastOwner;
    private volatile int takeovers;
    private volatile Publication? publication;

    /// <summary>Removes a member, and returns whether that was possible.</summary>
    public Func<IpAddress, Task<bool>> Forget { get; init; } = _ => Task.FromResult(false);

    private bool IsStalled => Instant.Now(time) - publication?.Time >= VipOwnership.AddressLifetime;

    private string? NotReadyReason => this switch
    {
        { publication: null } => "The agent is still discovering the other agents.",
        { IsStalled: true } => "The agent is not making progress.",
        _ => null,
    };

    /// <summary>Sets the problems that only this agent can observe, and logs the new ones.</summary>
    public void SetLocalProblems(List<Diagnostic> problems)
    {
        foreach (var problem in problems.Except(localProblems))
            Log.ProblemFound(logger, problem.Code, problem.Message, problem.Fix);
        localProblems = problems;
    }

    public void Publish(VipProtocol protocol, ReadyzState readyz, ImmutableArray<byte[]> keys, Instant now)
    {
        var members = protocol.GetMembers(now);
        if (members.FindAll(member => member.IsServing) is [var owner])
        {
            // The owner that an agent finds when it starts has taken the VIP at an unknown time.
            if (owner.Node != lastOwner?.Node && (protocol.HasListened || lastOwner is not null))
                RecordMove(owner);
            lastOwner = owner;
        }

        if (!protocol.HasListened)
            return;
        var problems = localProblems.Append(readyz.Failure).OfType<Diagnostic>()
            .Concat(VipProblems.DescribeGroup(self, members, protocol.HadPeers))
            .Concat(VipProblems.DescribeDifferences(members, readyz.DnsNames, options));
        var report = new VipReport(
            self.Value, addresses, options.ApiPort, members.ConvertAll(ToMember), moves,
            [.. keys.Select(VipKeyFile.GetKeyId)], [.. problems.Select(VipDiagnostic.From)]);
        publication = new Publication(report, now);
    }

    /// <param name="checkLiveness">Returns a description of a stuck loop, or null if there is none.</param>
    public async Task ServeAsync(Func<string?> checkLiveness, CancellationToken cancellationToken)
    {
        using var meter = new Meter("Clarion.Vip");
        VipMetrics.AddTo(meter, GetReport, () => takeovers);
        using var metrics = new MetricsText(meter);
        var server = new HealthServer(checkLiveness, () => NotReadyReason, logger, metrics)
        {
            Throttle = token => Task.Delay(RequestDelay, time, token),
        };
        server.Handlers[VipReport.MembersPath] =
            async context => context.Response.StatusCode = await DeleteMemberAsync(context);
        server.Handlers[VipReport.Path] = context => context.Response.WriteAsJsonAsync(
            GetReport(), VipJson.Default.VipReport, cancellationToken: context.RequestAborted);
        await server.RunAsync(address: null, options.StatusPort, pod: "", cancellationToken);
    }

    /// <summary>Returns the latest report, or one without members if the latest report is outdated.</summary>
    public VipReport GetReport()
    {
        if (NotReadyReason is not { } detail)
            return publication!.Report;
        var problems = localProblems.Append(VipReason.VipAgentNotReady.Describe(detail)).Select(VipDiagnostic.From);
        return new VipReport(self.Value, addresses, options.ApiPort, [], [], [], [.. problems]);
    }

    private static VipMember ToMember(VipPeer peer)
    {
        var state = peer switch
        {
            { IsActive: true } => VipAgentState.Running,
            { Status.IsStopped: true } => VipAgentState.Stopped,
            { HasFailed: true } => VipAgentState.Unreachable,
            _ => VipAgentState.Silent,
        };
        return new VipMember(peer.Node.Value, state, peer.IsActive ? peer.Status.Health.Level : null, peer.IsServing)
        {
            HasUncheckedNames = peer.Status.Facts.Certificate is { DnsNames: null },
        };
    }

    /// <returns>The status code of the response.</returns>
    private async Task<int> DeleteMemberAsync(HttpContext context)
    {
        if (context.Connection.RemoteIpAddress is not { } client || !IPAddress.IsLoopback(client))
            return StatusCodes.Status403Forbidden;
        if (!HttpMethods.IsDelete(context.Request.Method))
            return StatusCodes.Status405MethodNotAllowed;
        if (!IpAddress.TryParse(context.Request.Query["node"].ToString(), out var node))
            return StatusCodes.Status400BadRequest;
        return await Forget(node) ? StatusCodes.Status204NoContent : StatusCodes.Status409Conflict;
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
