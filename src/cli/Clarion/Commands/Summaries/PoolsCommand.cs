using System.Text.Json.Nodes;
using Clarion.Ipam.Outcomes;
using Clarion.Model.Pools;
using Clarion.Model.Validation;

namespace Clarion.Commands.Summaries;

/// <summary>Implements <c>clarion pools</c>, which shows the usage of each address pool.</summary>
internal static class PoolsCommand
{
    /// <summary>A pool with more free addresses than this, such as an IPv6 /64, shows its size as "many".</summary>
    private const long MaxDisplayedFreeCount = 1L << 48;

    private static readonly Column[] Columns =
    [
        new Column("POOL", "name"), new Column("AUTO", "autoAssign"), new Column("USED", "used"),
        new Column("PENDING", "waiting") { IsNumber = true }, new Column("STATE", "state"),
        new Column("ADDRESSES", "addresses"),
    ];

    public static Command Create(Invocation invocation) => new QueryCommand(
        invocation,
        ("pools", "List address pools with their usage and the number of pending Services.",
            ["clarion pools", "clarion pools -o yaml", "clarion pools -w"]),
        (session, _, cancellationToken) => Inspector.InspectAsync(session, Report, cancellationToken));

    /// <summary>Creates the table of all pools, whether active, on standby or invalid.</summary>
    public static TableSection CreateTable(DryRun dryRun) => new("pools", Columns,
    [
        .. dryRun.Configuration.Pools.Select(pool => CreateRow(dryRun, pool)),
        .. dryRun.Configuration.StandbyPools.Select(CreateRow),
        .. dryRun.Configuration.FrozenPools.Select(pool => CreateRow(dryRun, pool)),
    ])
    {
        EmptyText = dryRun.Snapshot.Pools.IsLoaded
            ? "There are no address pools. Create an IPAddressPool: see "
                + "https://clarion-lb.dev/getting-started/first-service/."
            : null,
    };

    /// <summary>
    /// Formats a range as a CIDR if it is exactly one prefix, and otherwise as its first and last address.
    /// </summary>
    public static string FormatRange(IpRange range) => Enumerable.Range(0, range.First.BitCount + 1)
        .Select(length => Prefix.Create(range.First, length)).Where(prefix => IpRange.FromPrefix(prefix) == range)
        .Select(prefix => prefix.ToString()).FirstOrDefault(range.ToString());

    private static CommandOutcome Report(DryRun dryRun)
    {
        var configuration = dryRun.Configuration;
        var hasProblem = configuration.Errors.Any(error => error.Subject.Kind is "IPAddressPool" or "ConfigMap")
            || dryRun.Allocator.Usage.Any(usage => usage.WaitingCount > 0);
        var hostAddressWarnings =
            configuration.Warnings.Where(warning => warning.Code == nameof(ValidationReason.ContainsHostAddress))
            .Select(warning => ((Cell)DiagnosticText.Format(warning)).WithTone(Tone.Warning));
        return CommandOutcome.FromDocument(
            new Document(
                CreateTable(dryRun),
                new TextSection("neverAssigned", [.. hostAddressWarnings]) { Title = "Never assigned" },
                dryRun.CreateNotCheckedSection()),
            hasProblem);
    }

    private static Cell[] CreateRow(DryRun dryRun, AddressPool pool)
    {
        var usage = dryRun.FindPoolUsage(pool.Name.Value);
        var isFull = usage is { WaitingCount: > 0 };
        var pendingTone = isFull ? Tone.Bad : Tone.Plain;
        return
        [
            pool.Name.Value,
            pool.AutoAssign,
            usage is { } counters ? CreateUsageCell(pool, counters) : Cell.None,
            usage is null ? Cell.None : ((Cell)usage.Value.WaitingCount).WithTone(pendingTone),
            CreateStateCell(dryRun, pool, isFull),
            Cell.FromList(pool.Ranges.Select(FormatRange)),
        ];
    }

    private static Cell CreateStateCell(DryRun dryRun, AddressPool pool, bool isFull)
    {
        if (FindValidationError(dryRun, pool.Name) is not null)
            return ((Cell)"last change rejected").WithTone(Tone.Bad);
        return isFull ? ((Cell)"full").WithTone(Tone.Bad) : ((Cell)"active").WithTone(Tone.Good);
    }

    private static Cell[] CreateRow(StandbyPool pool) =>
    [
        pool.Name.Value, pool.Definition.AutoAssign, Cell.None, Cell.None,
        ((Cell)$"standby for {pool.ActivePool}").WithTone(Tone.Warning),
        Cell.FromList(pool.Definition.Ranges.Select(FormatRange)),
    ];

    private static Cell[] CreateRow(DryRun dryRun, FrozenPool pool) =>
    [
        pool.Name.Value, Cell.None, Cell.None, Cell.None, ((Cell)"invalid").WithTone(Tone.Bad),
        Cell.FromList(pool.Ranges.Select(FormatRange)) with
        {
            Text = FindValidationError(dryRun, pool.Name) is { } error
                ? DiagnosticText.Format(error, DiagnosticPrefix.Field)
                : Cell.None.Text,
        },
    ];

    private static Diagnostic? FindValidationError(DryRun dryRun, PoolName pool) => dryRun.Configuration.Errors
        .FirstOrDefault(error => error.Subject == new ObjectId("IPAddressPool", pool.Value));

    private static Cell CreateUsageCell(AddressPool pool, in PoolUsage usage)
    {
        var value = new JsonObject();
        var texts = new List<string>();
        var maxUtilization = 0.0;
        foreach (var family in pool.Ranges.Select(range => range.Family).Distinct().Order())
        {
            var (name, used, free) = family == IpFamily.IPv4
                ? ("ipv4", usage.AssignedIPv4, usage.AvailableIPv4) : ("ipv6", usage.AssignedIPv6, usage.AvailableIPv6);
            value[name] = new JsonObject { ["used"] = used, ["free"] = free };
            texts.Add(free > MaxDisplayedFreeCount ? $"{used} of many" : $"{used} of {used + free}");
            maxUtilization = Math.Max(maxUtilization, free == 0 ? 1 : used / ((double)used + free));
        }

        return new Cell(string.Join(", ", texts), value) { Fraction = maxUtilization };
    }
}
