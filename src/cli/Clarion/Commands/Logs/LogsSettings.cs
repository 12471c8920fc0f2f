using System.CommandLine.Parsing;
using System.Globalization;
using Clarion.Inspection.Logs;
using Clarion.Inspection.Sites;

namespace Clarion.Commands.Logs;

/// <summary>The argument and the options of <c>clarion logs</c>.</summary>
internal sealed class LogsSettings
{
    /// <summary>The limit on <c>--tail</c>, whose requests are kept in memory.</summary>
    private const int MaxTail = 10_000;

    private const int DefaultFollowTail = 10;

    /// <summary>The lines of each log in which <c>--follow</c> looks for the last requests.</summary>
    private const int FollowTailLines = 1_000;

    private readonly TimeProvider time;

    private readonly Argument<SiteArgument?> host = new("host")
    {
        HelpName = "HOST",
        Description = "A hostname, a wildcard such as *.example.com, or a URL with a path prefix. Default: all hosts.",
        Arity = ArgumentArity.ZeroOrOne,
        CustomParser = ParseHost,
    };

    private readonly Option<bool> follow = new("--follow", "-f")
    {
        Description = "Show new requests until interrupted.",
    };

    private readonly Setting<TopField?> top = Create<TopField?>(
        "--top", "FIELD", $"Count the requests by {FormatTopFields()}.",
        text => TopField.All.FirstOrDefault(field => field.Name == text)
            ?? throw new FormatException($"Use {FormatTopFields()}."));

    private readonly Setting<IReadOnlyList<(int, int)>?> status = Create<IReadOnlyList<(int, int)>?>(
        "--status", "CODES", "Select statuses, such as 404, 5xx or 401,403.",
        text => [.. text.Split(',').Select(ParseStatus)]);

    private readonly Setting<IReadOnlyList<Prefix>?> client = Create<IReadOnlyList<Prefix>?>(
        "--client", "IPS", "Select clients by a comma-separated list of IPs and CIDRs.",
        text => [.. text.Split(',').Select(ParseClient)]);

    private readonly Setting<string?> user = Create<string?>(
        "--user", "NAME", "Select the requests of a user who has logged in.", OptionParsers.ParseText);

    private readonly Setting<string?> path = Create<string?>(
        "--path", "PREFIX", "Select the paths that start with this text.",
        text => text.StartsWith('/') ? text : throw new FormatException("Start the path with a slash."));

    private readonly Setting<TimeSpan?> slowerThan = Create<TimeSpan?>(
        "--slower-than", "DURATION", "Select the requests that took at least this long, such as 500ms.",
        text => OptionParsers.ParseDuration(text));

    private readonly Setting<int?> tail = Create<int?>(
        "--tail", "COUNT",
        $"Start with the last requests that match, from 0 to {MaxTail}. Default: all. With --follow and without "
        + $"--since: {DefaultFollowTail}, or 0 for --top.",
        text => OptionParsers.CreateIntegerParser(0, MaxTail)(text));

    private readonly Setting<string?> node = Create<string?>(
        "--node", "NODE", "Read only the proxy on this node.", OptionParsers.ParseText);

    private readonly Option<bool> verbose = new("--verbose", "-v")
    {
        Description = "Do not shorten lines to the terminal's width, and show 100 rows for --top.",
    };

    private readonly Setting<OutputFormat> output = OutputSetting.Create();
    private readonly Setting<DateTimeOffset?> since;
    private readonly Setting<DateTimeOffset?> until;

    public LogsSettings(TimeProvider time)
    {
        this.time = time;
        since = Create<DateTimeOffset?>(
            "--since", "TIME",
            "Start at an age such as 15m, a time in UTC such as 14:05, or an RFC 3339 timestamp.",
            text => ParseTime(text));
        until = Create<DateTimeOffset?>("--until", "TIME", "End at a time in the same form.", text => ParseTime(text));
        top.CompletionSources.Add([.. TopField.All.Select(field => field.Name)]);
    }

    public void AddTo(DocumentedCommand command)
    {
        command.Add(host);
        Option[] options = [follow, top, since, until, status, client, user, path, slowerThan, tail, node, verbose];
        foreach (var option in options.Append(output))
            command.Add(option);
        command.Completions[host] = CompletedNames.Hosts;
        command.Completions[node] = CompletedNames.Nodes;
    }

    /// <summary>Returns the error for options that contradict each other, or null.</summary>
    public string? FindConflict(ParseResult parsed)
    {
        if (parsed.GetValue(follow) && parsed.GetValue(until) is not null)
            return "Option --until cannot be combined with --follow.";
        if (parsed.GetValue(since) > parsed.GetValue(until))
            return "The time of --since is after that of --until. Swap them.";
        return parsed.GetValue(path) is not null && parsed.GetValue(host)?.Path is not (null or "/")
            ? "The URL has a path. Remove it, or remove --path."
            : null;
    }

    public LogsQuery GetQuery(ParseResult parsed)
    {
        var site = parsed.GetValue(host);
        var filter = new LogFilter
        {
            Site = site is null or { Host: "*" } ? null : new SiteFilter(site.Host),
            Statuses = parsed.GetValue(status),
            Clients = parsed.GetValue(client),
            User = parsed.GetValue(user),

            // The log has no queries by default, so the query of a pasted URL would match nothing.
            Path = parsed.GetValue(path) ?? (site?.Path is null or "/" ? null : site.Path.Split('?')[0]),
            MinDuration = parsed.GetValue(slowerThan),
        };
        var query = new LogsQuery(filter, new LogWindow(parsed.GetValue(since), parsed.GetValue(until)))
        {
            Follows = parsed.GetValue(follow),
            Top = parsed.GetValue(top),
            Tail = parsed.GetValue(tail),
            Node = parsed.GetValue(node),
            IsVerbose = parsed.GetValue(verbose),
            Format = parsed.GetValue(output),
        };
        return query is { Follows: true, Window.Since: null, Tail: null or 0 }
            ? query with
            {
                Window = new LogWindow(TailLines: FollowTailLines),
                Tail = query.Tail ?? (query.Top is null ? DefaultFollowTail : 0),
            }
            : query;
    }

    private static Setting<T> Create<T>(string name, string helpName, string description, Func<string, T> parse) =>
        new(name, null, description, default!, parse) { HelpName = helpName };

    private static string FormatTopFields() =>
        $"{string.Join(", ", TopField.All.SkipLast(1).Select(field => field.Name))} or {TopField.All[^1].Name}";

    private static SiteArgument? ParseHost(ArgumentResult result)
    {
        // This command takes no Service, so a name without a dot is a hostname too.
        var text = result.Tokens[0].Value;
        var site = SiteArgument.Parse(text) ?? SiteArgument.Parse($"http://{text}");
        if (site is null)
            result.AddError($"Invalid host \"{text}\". Use a hostname or a URL.");
        return site;
    }

    private static (int First, int Last) ParseStatus(string text) => text.ToLowerInvariant() switch
    {
        [>= '1' and <= '9' and var digit, 'x', 'x'] => (100 * (digit - '0'), (100 * (digit - '0')) + 99),
        [>= '1' and <= '9', _, _] when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var code)
            => (code, code),
        _ => throw new FormatException("Use statuses or classes, such as 404, 5xx or 401,403."),
    };

    private static Prefix ParseClient(string text)
    {
        if (IpAddress.TryParse(text, out var address))
            return Prefix.Create(address, address.BitCount);
        return Prefix.TryParse(text, out var prefix)
            ? prefix
            : throw new FormatException("Use IPs or CIDRs, such as 192.0.2.7,10.0.0.0/8.");
    }

    private DateTimeOffset ParseTime(string text)
    {
        var now = time.GetUtcNow();
        if (GoDuration.TryParse(text, out _))
            return now - OptionParsers.ParseDuration(text);
        if (TimeOnly.TryParseExact(text, ["H:mm", "H:mm:ss"], CultureInfo.InvariantCulture, default, out var clock))
        {
            // A time within the next hour is today's, so that --until can name the end of the current minute.
            var today = new DateTimeOffset(DateOnly.FromDateTime(now.UtcDateTime), clock, TimeSpan.Zero);
            return today > now.AddHours(1) ? today.AddDays(-1) : today;
        }

        return DateTimeOffset.TryParseExact(
            text, ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd"], CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal, out var timestamp)
            ? timestamp
            : throw new FormatException(
                "Use an age such as 15m or 24h, a UTC time such as 14:05, or 2027-01-04T14:05:00Z.");
    }
}

/// <summary>The requests that <c>clarion logs</c> selects, and how it shows them.</summary>
internal sealed record LogsQuery(LogFilter Filter, LogWindow Window)
{
    public bool Follows { get; init; }

    /// <summary>The field by which to count the requests, or null to list them.</summary>
    public TopField? Top { get; init; }

    /// <summary>The number of existing requests to use, or null for all.</summary>
    public int? Tail { get; init; }

    /// <summary>The node whose proxy to read, or null for all nodes.</summary>
    public string? Node { get; init; }

    public bool IsVerbose { get; init; }

    public OutputFormat Format { get; init; }
}
