namespace Clarion.Inspection;

/// <summary>Builds the tables of the addresses that speakers announce and of their recent decisions.</summary>
internal static class SpeakerTable
{
    private static readonly Column[] Columns =
    [
        new Column("NODE", "node"), new Column("ADDRESS", "address"),
        new Column("REQUESTS", "requestsReceived") { IsNumber = true },
        new Column("REPLIES", "responsesSent") { IsNumber = true },
        new Column("GRATUITOUS", "gratuitousSent") { IsNumber = true },
        new Column("INTERFACES", "interfaces"),
    ];

    public static TableSection CreateAnnouncementsTable(Layer2QueryResult speakers) => new(
        "announced",
        Columns,
        [
            .. from response in speakers.Responses
               from address in response.Addresses
               select new Cell[]
               {
                   response.Node, address.Address, address.RequestsReceived, address.ResponsesSent,
                   address.GratuitousSent, Cell.FromList(address.Interfaces),
               },
        ])
    {
        IdentityColumnCount = 2,
        Title = "ARP and NDP, as reported by the speakers",
    };

    /// <summary>Creates the table of recent placement decisions, newest first.</summary>
    public static TableSection CreateDecisionsTable(Layer2QueryResult speakers, DateTimeOffset now) => new(
        "decisions",
        [new Column("AGE", "time"), new Column("SPEAKER", "node"), new Column("OWNER", "owner"),
            new Column("REASON", "reason")],
        [
            .. from response in speakers.Responses
               from decision in response.Decisions
               orderby decision.Time descending
               select new Cell[] { Cell.FromAge(decision.Time, now), response.Node, decision.Owner, decision.Reason },
        ])
    {
        IdentityColumnCount = 4,
        Title = "Latest decisions of the speakers",
    };
}
