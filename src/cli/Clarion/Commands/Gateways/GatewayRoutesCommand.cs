using Clarion.Api.Gateways;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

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

    private static readonly Cell FailsClosed = ((Cell)"rejects the request (fails closed)").WithTone(Tone.Bad);

    private static readonly Cell Ambiguous =
        ((Cell)"rejects the request (a backend could read the path as that of another rule)").WithTone(Tone.Bad);

    public static Command Create(Invocation invocation)
    {
        var url = new Argument<string>("url")
        {
            HelpName = "HOST[/PATH]",
            Description = "Host and path of the request, such as www.example.com/shop.",
        };
        var command = new QueryCommand(
            invocation,
            ("routes", "Show which rule of a route or Ingress matches a GET request, and its policy.",
                ["clarion gateway routes www.example.com", "clarion gateway routes www.example.com/shop -o json"]),
            async (session, parsed, cancellationToken) =>
                Report(
                    await new GatewayReader(session, cancellationToken).ReadAvailableAsync(),
                    parsed.GetRequiredValue(url)));
        command.Add(url);
        return command;
    }

    private static CommandOutcome Report(GatewayView view, string url)
    {
        if (!view.IsIngressEnabled && !view.IsListed("Gateway"))
            return CommandOutcome.Failed(view.ErrorsByKind["Gateway"]);
        var snapshot = view.Translation.Snapshot;
        var policy = new EffectivePolicyTable(view);
        var request = ParseRequest(url);
        var rows = new List<Cell[]>();
        var isServed = false;
        foreach (var port in snapshot.Ports.Where(port => port.Protocol <= PortProtocol.Tls))
        {
            var table = new RouteTable(port);
            if (table.FindListener(request.Host) is not { Streams: null } listener)
                continue;
            if (port is { Protocol: PortProtocol.Tls, Hosts: not null } && listener.Certificates is null)
                continue;
            var (winner, spelling) = table.Select(request, snapshot.Policies, new MatchMeter(long.MaxValue));
            Cell? rejection = null;
            if (winner is not null)
            {
                var served = new ServedRule(port, listener, winner);
                policy.Add(served);
                if (spelling == SafeSpelling.None)
                    rejection = Ambiguous;
                else if (served.FailsClosed(snapshot))
                    rejection = FailsClosed;
                isServed |= rejection is null;
            }

            rows.AddRange(listener.Rules
                .Select(rule => (Rule: rule, Result: ExplainRule(rule, winner, port, listener, request)))
                .Where(entry => entry.Result.Text.Length > 0)
                .OrderByDescending(entry => ReferenceEquals(entry.Rule, winner))
                .Select(entry => (Cell[])
                [
                    port.Gateway, $"{listener.Name}:{port.Port}", entry.Rule.Route, FormatMatches(entry.Rule),
                    Cell.FromList(entry.Rule.Backends.Select(backend =>
                        $"{backend.Name ?? "invalid"} ({backend.Weight})")),
                    ReferenceEquals(entry.Rule, winner) ? rejection ?? entry.Result : entry.Result,
                ]));
        }

        var hint = view.Gateways.Count > 0 ? " Run \"clarion gateway listeners\" to list the listeners." : "";
        var rules = new TableSection("rules", Columns, rows)
        {
            IdentityColumnCount = 4,
            EmptyText = $"No route or Ingress has a rule for host {request.Host}.{hint}",
        };
        var notChecked = new TextSection("notChecked", [.. view.ReadErrors.Select(error => (Cell)error)])
        {
            Title = "Not checked",
        };
        return CommandOutcome.FromDocument(new Document(rules, policy.Build(), notChecked), !isServed);
    }

    /// <summary>Extracts the host and path from a URL. The scheme, port and query are optional and ignored.</summary>
    private static CanonicalRequest ParseRequest(string url)
    {
        var schemeEnd = url.IndexOf("://", StringComparison.Ordinal);
        var text = schemeEnd < 0 ? url : url[(schemeEnd + "://".Length)..];
        var pathStart = text.IndexOf('/', StringComparison.Ordinal);
        var authority = pathStart < 0 ? text : text[..pathStart];
        var path = pathStart < 0 ? "/" : text[pathStart..].Split('?')[0];
        return new CanonicalRequest("GET", authority, path);
    }

    /// <summary>
    /// Explains whether a rule handles the request. The text is empty if the rule applies only to other hostnames.
    /// </summary>
    private static Cell ExplainRule(
        HttpRule rule, HttpRule? winner, GatewayPort port, GatewayListener listener, CanonicalRequest request)
    {
        if (ReferenceEquals(rule, winner))
            return ((Cell)"handles the request").WithTone(Tone.Good);
        if (Matches(rule))
            return "matches, but a more specific or older rule takes precedence";
        if (!Matches(rule with { Matches = [new HttpRouteMatch()], IsGrpc = false }))
            return "";
        var pathOnlyMatches = rule.Matches.Select(match => new HttpRouteMatch(match.Path));
        return Matches(rule with { Matches = [.. pathOnlyMatches], IsGrpc = false })
            ? "requires a different method, a header, a query parameter or gRPC"
            : "path does not match";

        bool Matches(HttpRule candidate) =>
            new RouteTable(port with { Listeners = [listener with { Rules = [candidate] }], Hosts = null })
                .Find(request) is not null;
    }

    private static string FormatMatches(HttpRule rule) => string.Join(" or ", rule.Matches.Select(FormatMatch));

    private static string FormatMatch(HttpRouteMatch match)
    {
        var parts = new[] { match.Method, GetPathModifier(match.Path?.Type) + (match.Path?.Value ?? "/") }
            .Concat((match.Headers ?? []).Select(header => $"{header.Name}:{header.Value}"))
            .Concat((match.QueryParams ?? []).Select(query => $"?{query.Name}={query.Value}"));
        return string.Join(' ', parts.OfType<string>());
    }

    /// <summary>Returns the NGINX location modifier for a path match type.</summary>
    private static string GetPathModifier(string? type) => type switch
    {
        "Exact" => "=",
        "RegularExpression" => "~",
        MatchTypes.RegexPrefix => "~*",
        _ => "",
    };
}
