using Clarion.Inspection.Sites;
using Clarion.Translation.Views;

namespace Clarion.Commands.Gateways;

/// <summary>
/// Implements <c>clarion gateway routes HOST[/PATH]</c>, which shows the rule that matches a GET request without
/// headers, explains why the other rules do not, and shows the effective policy of the matching rule.
/// </summary>
internal static class GatewayRoutesCommand
{
    private static readonly Column[] Columns =
    [
        new Column("GATEWAY", "gateway"), new Column("LISTENER", "listener"), new Column("ROUTE", "route"),
        new Column("MATCHES", "matches"),
        new Column("BACKENDS", "backends"), new Column("RESULT", "result"),
    ];

    public static Command Create(Invocation invocation)
    {
        var url = new Argument<string>("url")
        {
            HelpName = "HOST[/PATH]",
            Description = "Host and path of the request, such as www.example.com/shop.",
        };
        url.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var text }] && ParseUrl(text) is null)
                result.AddError($"Invalid URL \"{text}\". Use HOST or HOST/PATH.");
        });
        var command = new QueryCommand(
            invocation,
            ("routes", "Show which rule of a route or Ingress matches a GET request, and its policy.",
                ["clarion gateway routes www.example.com", "clarion gateway routes www.example.com/shop -o json"]),
            async (session, parsed, cancellationToken) =>
            {
                var argument = ParseUrl(parsed.GetRequiredValue(url))!;
                var reader = new GatewayReader(session, cancellationToken);
                return Report(await reader.AddServedAsync(await reader.ReadObjectsAsync(), argument.Query), argument);
            });
        command.Add(url);
        command.Completions[url] = CompletedNames.Hosts;
        return command;
    }

    /// <summary>Creates the table with the result of each rule for the request of the view's query.</summary>
    public static TableSection CreateTable(GatewayView view) => new(
        "rules",
        Columns,
        [
            .. from match in view.Served.View?.Matches ?? []
               let rule = match.Rule
               select new Cell[]
               {
                   rule.Owner.ToString(), $"{rule.Listener}:{rule.Port}", ObjectCells.CreateLink(rule.Route),
                   rule.Match, FormatBackends(rule), DescribeResult(match),
               },
        ])
    {
        IdentityColumnCount = 4,
    };

    public static Cell FormatBackends(ServedRule rule) => Cell.FromList(rule.Backends.Select(
        share => $"{share.Name?.Text ?? "invalid"}{(rule.Backends.Count > 1 ? $" ({share.Weight})" : "")}"));

    private static SiteArgument? ParseUrl(string text) =>
        SiteArgument.Parse(text) ?? SiteArgument.Parse($"http://{text}");

    private static CommandOutcome Report(GatewayView view, SiteArgument argument)
    {
        if (view.IngressSelector.Managed.Count == 0 && !view.IsListed("Gateway"))
            return CommandOutcome.Failed(view.ErrorsByKind["Gateway"]);
        if (view.Served is { View: null, Error: { } error })
            return CommandOutcome.Failed(CommandOutcome.ToSentence(error), ExitCode.Unreachable);

        var hint = view.Gateways.Count > 0 ? " Run \"clarion gateway listeners\" to list the listeners." : "";
        var rules = CreateTable(view) with
        {
            EmptyText = $"No route or Ingress has a rule for host {argument.Host}.{hint}",
        };
        var notChecked = new TextSection("notChecked", [.. view.ReadErrors.Select(message => (Cell)message)])
        {
            Title = "Not checked",
        };
        return CommandOutcome.FromDocument(
            new Document(rules, EffectivePolicyTable.Create(view.Served), notChecked),
            !rules.Rows.Any(row => row[^1].Tone == Tone.Good));
    }

    private static Cell DescribeResult(RuleMatch match) => match.Result switch
    {
        MatchResult.Selected when match.Rule.Action == RuleAction.FailClosed =>
            ((Cell)"rejects the request (fails closed)").WithTone(Tone.Bad),
        MatchResult.Selected => ((Cell)"handles the request").WithTone(Tone.Good),
        MatchResult.AmbiguousPath =>
            ((Cell)"rejects the request (a backend could read the path as that of another rule)").WithTone(Tone.Bad),
        MatchResult.Outranked => "matches, but a more specific or older rule takes precedence",
        MatchResult.OtherConditions => "requires a different method, a header, a query parameter or gRPC",
        _ => "path does not match",
    };
}
