using Clarion.Inspection.Sites;

namespace Clarion.Commands.Dashboard;

/// <summary>Shows a LoadBalancer Service as a table row and as a page.</summary>
internal sealed record ServicePage(ServiceView Service, TrafficPath Path)
{
    private static readonly Column[] Columns =
    [
        new Column("SERVICE", "name"), new Column("HEALTH", "health"), new Column("NAMESPACE", "namespace"),
        new Column("IP", "addresses"), new Column("POOL", "pool"), new Column("ANNOUNCED BY", "announcedBy"),
        new Column("ENDPOINTS", "endpoints"),
    ];

    public static TableSection CreateTable(IEnumerable<ServicePage> services) => new(
        "services", Columns,
        [.. services.OrderByDescending(service => service.Path.State).Select(service => service.CreateRow())])
    {
        Title = "Services",
        EmptyText = "Clarion manages no Services of type LoadBalancer.",
    };

    /// <param name="events">The Events of all objects.</param>
    public PageContent CreateContent(TableSection events, DateTimeOffset now)
    {
        var ownEvents = events.Rows.Where(row => row.Any(cell => cell.Subject == Path.Name));
        var page = PathCells.CreateContent(Path, now, events with { Rows = [.. ownEvents] });
        if (Path.Tone != Tone.Good || !Path.Steps.Any(step => step.IsUntested))
            return page;
        return page with
        {
            Tone = Tone.Plain,
            Detail = $"{page.Detail}, but {ServicePath.DescribeTargetPorts(Service)} was not tested. To test it, run "
                + $"clarion check {Path.Name}.",
        };
    }

    private Cell[] CreateRow() =>
    [
        (Cell)Service.Name.Name with { Subject = Path.Name }, PathCells.CreateHealth(Path), Service.Name.Namespace,
        Cell.FromList(Service.Request.AssignedAddresses.Select(address => address.ToString())),
        Service.Request.RecordedPool?.Value, Cell.FromList(Service.Announcers), Service.Endpoints?.ToString(),
    ];
}
