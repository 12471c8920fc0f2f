using System.Text.Json.Nodes;
using Clarion.Api.MetalLb;
using Clarion.Ipam.Reasons;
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
    public static TableSection CreateTable(ClusterView cluster) => new("pools", Columns,
    [
        .. cluster.Configuration.Pools.Select(pool => CreateRow(cluster, pool)),
        .. cluster.Configuration.StandbyPools.Select(CreateRow),
        .. cluster.Configuration.FrozenPools.Select(pool => CreateRow(cluster, pool)),
    ])
    {
        EmptyText = cluster.Snapshot is { Pools.IsLoaded: true, IsProxyOnly: false }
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

    private static CommandOutcome Report(ClusterView cluster)
    {
        var configuration = cluster.Configuration;
        var hasProblem = configuration.Errors.Any(error => error.Subject.Kind is "IPAddressPool" or "ConfigMap")
            || cluster.Snapshot.Pools.Items.Any(pool => pool.Status is { PendingServices: > 0 })
            || cluster.Services.Any(
                service => service.AllocationFailure?.Code == nameof(AllocationReason.PoolExhausted));
        var hostAddressWarnings =
            configuration.Warnings.Where(warning => warning.Code == nameof(ValidationReason.ContainsHostAddress))
            .Select(warning => ((Cell)DiagnosticText.Format(warning)).WithTone(Tone.Warning));
        return CommandOutcome.FromDocument(
            new Document(
                CreateTable(cluster),
                new TextSection("neverAssigned", [.. hostAddressWarnings]) { Title = "Never assigned" },
                cluster.CreateNotCheckedSection(cluster.DescribeMissingController())),
            hasProblem);
    }

    private static Cell[] CreateRow(ClusterView cluster, AddressPool pool)
    {
        var status = cluster.FindPoolStatus(pool.Name);
        var isFull = status is { PendingServices: > 0 };
        var pendingTone = isFull ? Tone.Bad : Tone.Plain;
        return
        [
            pool.Name.Value,
            pool.AutoAssign,
            status is null ? CountAddresses(cluster, pool) : CreateUsageCell(pool, status),
            status is null ? Cell.None : ((Cell)status.PendingServices).WithTone(pendingTone),
            CreateStateCell(cluster, pool, isFull),
            Cell.FromList(pool.Ranges.Select(FormatRange)),
        ];
    }

    private static Cell CreateStateCell(ClusterView cluster, AddressPool pool, bool isFull)
    {
        if (FindValidationError(cluster, pool.Name) is not null)
            return ((Cell)"last change rejected").WithTone(Tone.Bad);
        if (cluster.FindPoolStatus(pool.Name) is null)
            return "usage not recorded";
        return isFull ? ((Cell)"full").WithTone(Tone.Bad) : ((Cell)"active").WithTone(Tone.Good);
    }

    private static Cell[] CreateRow(StandbyPool pool) =>
    [
        pool.Name.Value, pool.Definition.AutoAssign, Cell.None, Cell.None,
        ((Cell)$"standby for {pool.ActivePool}").WithTone(Tone.Warning),
        Cell.FromList(pool.Definition.Ranges.Select(FormatRange)),
    ];

    private static Cell[] CreateRow(ClusterView cluster, FrozenPool pool) =>
    [
        pool.Name.Value, Cell.None, Cell.None, Cell.None,
        ((Cell)(cluster.IsStillActive(pool) ? "last change rejected" : "invalid")).WithTone(Tone.Bad),
        Cell.FromList(pool.Ranges.Select(FormatRange)) with
        {
            Text = FindValidationError(cluster, pool.Name) is { } error
                ? DiagnosticText.Format(error, DiagnosticPrefix.Field)
                : Cell.None.Text,
        },
    ];

    private static Diagnostic? FindValidationError(ClusterView cluster, PoolName pool) => cluster.Configuration.Errors
        .FirstOrDefault(error => error.Subject == new ObjectId("IPAddressPool", pool.Value));

    /// <summary>Counts the assigned IPs of a pool without a status, such as one in the legacy ConfigMap.</summary>
    private static Cell CountAddresses(ClusterView cluster, AddressPool pool)
    {
        var assigned = cluster.Health.Addresses.Keys.Where(pool.Contains).ToList();
        var value = new JsonObject();
        foreach (var (family, count) in assigned.CountBy(address => address.Family))
            value[family == IpFamily.IPv4 ? "ipv4" : "ipv6"] = new JsonObject { ["used"] = count };
        return new Cell($"{assigned.Count}", value);
    }

    private static Cell CreateUsageCell(AddressPool pool, IPAddressPoolStatus usage)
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
