using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Clarion.Components;
using Clarion.Membership.ControlPlane;
using Clarion.Vip;

namespace Clarion.Commands.Vips;

/// <summary>Implements <c>clarion vip status</c>, which queries one agent and needs no API server.</summary>
internal sealed class VipStatusCommand : DocumentedCommand
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly Invocation invocation;
    private readonly Setting<int> statusPort = VipOptionSet.CreateStatusPortSetting();
    private readonly Setting<OutputFormat> output = OutputSetting.Create();

    private readonly Setting<string> node = new(
        "--node", null, "Address or host name of the node whose agent to query. Default: this host.", "127.0.0.1",
        ParseHost)
    {
        HelpName = "HOST",
    };

    public VipStatusCommand(Invocation invocation)
        : base(
            "status", "Show the agents, their health and the recent moves of the virtual IP.", "clarion vip status",
            "clarion vip status --node 192.168.1.11 -o json")
    {
        this.invocation = invocation;
        Details =
        [
            "The command queries one agent directly, so it works while the API server is down. It also opens a TCP "
            + "connection to the virtual IP. The exit code is 1 if there is a problem, and 3 if no agent responds.",
        ];
        Add(node);
        Add(statusPort);
        Add(output);
        SetAction(RunAsync);
    }

    private static string ParseHost(string text) => Uri.CheckHostName(text) == UriHostNameType.Unknown
        ? throw new FormatException("Use an IP address or a host name, without a port.")
        : text;

    private static Cell ToCell(VipDiagnostic problem) => new Cell(
        $"{problem.Reason}: {problem.Message} {problem.Fix}",
        JsonSerializer.SerializeToNode(problem, VipJson.Default.VipDiagnostic)).WithTone(Tone.Bad);

    private static IEnumerable<string> GetNotes(VipReport report)
    {
        if (report.Members.Count == 1)
            return ["No other agent was found, so the VIP cannot fail over."];
        return report.Members.Where(member => member.HasUncheckedNames).Select(member =>
            $"The DNS names of node {member.Node} were not checked, because its certificate has a wildcard or more "
            + $"than {ApiServerCertificate.MaxDnsNames} names.");
    }

    private static async Task<(VipReport? Report, string Error)> QueryAsync(
        Uri url, CancellationToken cancellationToken)
    {
        using var handler = new SocketsHttpHandler { UseProxy = false };
        using var client = new HttpClient(handler) { Timeout = Timeout };
        try
        {
            return (VipReport.Parse(await client.GetByteArrayAsync(url, cancellationToken)), "unexpected response");
        }
        catch (JsonException exception)
        {
            return (null, $"unexpected response: {exception.Message.TrimEnd('.')}");
        }
        catch (HttpRequestException exception)
        {
            return (null, exception.GetBaseException().Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (null, "timeout");
        }
    }

    /// <returns>The problem, or null if the connection was accepted.</returns>
    private async Task<VipDiagnostic?> ConnectAsync(IPEndPoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            using var client = new TcpClient(endpoint.AddressFamily);
            await client.ConnectAsync(endpoint, cancellationToken).AsTask()
                .WaitAsync(Timeout, invocation.Time, cancellationToken);
            return null;
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException)
        {
            return VipDiagnostic.From(VipReason.VipTrafficBlocked.Describe(
                $"This host cannot connect to {endpoint} ({exception.Message.TrimEnd('.')})"));
        }
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var url = new UriBuilder("http", parsed.GetValue(node), parsed.GetValue(statusPort), VipReport.Path).Uri;
        var (report, error) = await QueryAsync(url, cancellationToken);
        if (report is null)
        {
            return invocation.Fail(
                $"Cannot query the agent at {url.Authority} ({error}). Check that the agent runs, or use --node to "
                + "query another control-plane node.",
                ExitCode.Unreachable);
        }

        if (report.Owner is not null)
        {
            var failures = await Task.WhenAll(IpAddress.ParseDistinct(report.Addresses).Select(
                address => ConnectAsync(new IPEndPoint(address.ToIPAddress(), report.ApiPort), cancellationToken)));
            report = report with { Problems = [.. report.Problems, .. failures.OfType<VipDiagnostic>()] };
        }

        var outcome = CommandOutcome.FromDocument(CreateDocument(report), hasProblem: report.Problems.Count > 0);
        return invocation.Print(outcome, parsed.GetValue(output));
    }

    private Document CreateDocument(VipReport report)
    {
        var now = invocation.Time.GetUtcNow();
        var facts = new FactsSection("vip",
        [
            new Fact("Virtual IP", "addresses", Cell.FromList(report.Addresses)),
            new Fact("Owner", "owner", report.Owner),
            new Fact("Reported by", "node", report.Node),
            new Fact("Key IDs", "keyIds", Cell.FromList(report.KeyIds)),
        ]);
        var members = new TableSection(
            "members",
            [
                new Column("NODE", "node"), new Column("AGENT", "agent"), new Column("API SERVER", "level"),
                new Column("OWNER", "isOwner"),
            ],
            [
                .. report.Members.Select(member =>
                    new Cell[] { member.Node, member.Agent.ToString(), member.Level?.ToString(), member.IsOwner }),
            ]);
        var moves = new TableSection(
            "moves",
            [
                new Column("AGE", "time"), new Column("FROM", "from"), new Column("TO", "to"),
                new Column("REASON", "reason"),
            ],
            [.. report.Moves.Select(move => new[] { Cell.FromAge(move.Time, now), move.From, move.To, move.Reason })])
        {
            Title = "Moves since this agent started",
        };
        var notes = new TextSection("notes", [.. GetNotes(report)]);
        var problems = new TextSection("problems", [.. report.Problems.Select(ToCell)]) { Title = "Problems" };
        return new Document(facts, members, moves, notes, problems);
    }
}
