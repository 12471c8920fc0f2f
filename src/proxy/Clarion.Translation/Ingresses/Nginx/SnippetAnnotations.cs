using System.Globalization;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Applies the snippets of an Ingress to its settings. An unknown directive fails closed.</summary>
internal sealed class SnippetAnnotations
{
    private const string Auth = "auth-snippet";

    private readonly AnnotationReader reader;
    private readonly SnippetHeaders headers;
    private NginxSettings settings;

    private SnippetAnnotations(AnnotationReader reader, NginxSettings settings)
    {
        this.reader = reader;
        this.settings = settings;
        headers = new SnippetHeaders(settings);
    }

    /// <param name="settings">The settings from all other annotations.</param>
    public static NginxSettings Read(AnnotationReader reader, NginxSettings settings) =>
        reader.Has(NginxSnippet.Server) || reader.Has(NginxSnippet.Configuration) || reader.Has(Auth)
            ? new SnippetAnnotations(reader, settings).ReadAll()
            : settings;

    /// <returns>The changed policy, or null if the directive is not a valid timeout.</returns>
    public static ProxyPolicy? SetTimeout(ProxyPolicy policy, string[] words)
    {
        if (words is not [var name, var value] || ParseTime(value) is not { } time)
            return null;
        var upstream = policy.Upstream ?? new UpstreamRule();
        return name.Replace("grpc_", "proxy_", StringComparison.Ordinal) switch
        {
            "client_body_timeout" => policy with { BodyTimeout = time },
            "send_timeout" => policy with { SendTimeout = time },
            "proxy_connect_timeout" => policy with { Upstream = upstream with { ConnectTimeout = time } },
            "proxy_read_timeout" => policy with { Upstream = upstream with { ReadTimeout = time } },
            "proxy_send_timeout" => policy with { Upstream = upstream with { SendTimeout = time } },
            _ => null,
        };
    }

    private static bool IsNotNeeded(string[] words, string snippet) =>
        words is ["proxy_set_header", "Host" or "host", "$host" or "$http_host"]
            ? snippet != Auth
            : HarmlessDirectives.IsNotNeeded(words);

    /// <summary>Parses a positive number with an optional unit. Returns null for other text.</summary>
    private static TimeSpan? ParseTime(string text)
    {
        var digits = text.TrimEnd('m', 's', 'h', 'd');
        var secondsPerUnit = text[digits.Length..] switch
        {
            "ms" => 0.001,
            "" or "s" => 1,
            "m" => 60,
            "h" => 3_600,
            "d" => 86_400,
            _ => 0,
        };
        if (!int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            return null;

        // The annotations for timeouts have the same range.
        var seconds = Math.Min(number * secondsPerUnit, BackendAnnotations.MaxTimeout.TotalSeconds);
        return seconds > 0 ? TimeSpan.FromSeconds(Math.Max(seconds, 1)) : null;
    }

    private NginxSettings ReadAll()
    {
        var server = Parse(NginxSnippet.Server, null);
        var location = Parse(NginxSnippet.Configuration, server);
        settings = settings with { ServerSnippet = server, ConfigurationSnippet = location };
        Apply(NginxSnippet.Server, server?.Directives ?? []);
        Apply(NginxSnippet.Configuration, location?.Directives ?? []);
        if (reader.Has("auth-url"))
            Apply(Auth, SnippetParser.Parse(TakeText(Auth) ?? ""));
        var ranges = SnippetRanges.Intersect(settings.Inherit(server?.Ranges), settings.LocationRanges);
        return headers.AddTo(settings with { Policy = settings.Policy with { SourceRanges = ranges } });
    }

    private NginxSnippet? Parse(string name, NginxSnippet? server) =>
        TakeText(name) is { } text ? new NginxSnippet(name, text, server) : null;

    /// <summary>Returns a snippet with its leading blank lines, which count for line numbers, or null.</summary>
    private string? TakeText(string name) =>
        reader.Take(name) is { Length: > 0 } ? reader.All[NginxAnnotations.Prefix + name] : null;

    private void Apply(string snippet, List<SnippetDirective> directives)
    {
        var overridden = new List<SnippetDirective>();
        var misplaced = new List<SnippetDirective>();
        var missed = new List<SnippetDirective>();
        var ignored = new List<SnippetDirective>();
        var unsupported = new List<SnippetDirective>();
        foreach (var directive in directives.Where(directive => !IsNotNeeded(directive.Words, snippet)))
        {
            var words = directive.Words;
            if (snippet == NginxSnippet.Server && words is [var name, ..] && !settings.Inherits(name))
            {
                // The directive must still be valid, because a missing semicolon can hide another one.
                var isValid = new SnippetHeaders(settings).TryAdd(words);
                (isValid ? overridden : unsupported).Add(directive);
            }
            else if (IsSetByAnnotation(words))
            {
                overridden.Add(directive);
            }
            else if (default(HeaderNameDirectives).Add(words) is not null)
            {
                misplaced.Add(directive);
            }
            else if (!TryApply(snippet, words))
            {
                if (!HarmlessDirectives.CanIgnore(words))
                    unsupported.Add(directive);
                else
                    (snippet != Auth && HarmlessDirectives.IsMissed(words) ? missed : ignored).Add(directive);
            }
        }

        Report(
            snippet, AnnotationProblemKind.NoEffect, overridden, "directives that the settings of each path override",
            $"Remove them, or move those for headers to {NginxSnippet.Configuration}.");
        Report(
            snippet, AnnotationProblemKind.NoEffect, misplaced, "directives that can only apply to a whole host",
            $"Move them to {NginxSnippet.Server}.");
        Report(
            snippet, AnnotationProblemKind.NoEffect, missed,
            "directives that Clarion ignores, although the site or a protection can depend on them",
            "Configure the same behavior in the application or in a TrafficPolicy, and then remove them.",
            DiagnosticEffect.Degraded);
        Report(
            snippet, AnnotationProblemKind.NoEffect, ignored, "directives that Clarion ignores",
            "Remove them, or use the corresponding setting of a TrafficPolicy.");
        Report(
            snippet, AnnotationProblemKind.Unsupported, unsupported, "unsupported configuration",
            "To keep a restriction, use a location with only deny or return and without a lookahead, or serve the path "
                + "from a separate Ingress with allowlist-source-range or auth-url.");
    }

    private void Report(
        string snippet, AnnotationProblemKind kind, List<SnippetDirective> directives, string finding, string fix,
        DiagnosticEffect effect = DiagnosticEffect.Ignored)
    {
        if (directives.Count == 0)
            return;
        var annotation = NginxAnnotations.Prefix + snippet;
        var value = string.Join('\n', directives.Select(directive => directive.Text));
        var detail = $"Annotation {annotation} has {finding}: {DirectiveNames.Describe(directives)}.";
        var problem = new AnnotationProblem(kind, annotation, value, detail, fix);
        reader.Add(problem with
        {
            Diagnostic = problem.Diagnostic with { Effect = effect },
            CouldRestrictAccess = kind == AnnotationProblemKind.Unsupported,
        });
    }

    private bool IsSetByAnnotation(string[] words) => words switch
    {
        ["client_max_body_size", _] => reader.Has("proxy-body-size"),
        ["proxy_connect_timeout" or "proxy_read_timeout" or "proxy_send_timeout" or "proxy_request_buffering", _] =>
            reader.Has(words[0].Replace('_', '-')),
        _ => false,
    };

    private bool TryApply(string snippet, string[] words)
    {
        if (snippet == Auth)
            return headers.TryAddForAuthServer(words);
        switch (words)
        {
            case ["proxy_request_buffering", "on" or "off"]:
                SetUpstream(upstream => upstream with { BuffersBody = words[1] == "on" });
                return true;
            case ["proxy_next_upstream", "off"]:
                SetUpstream(upstream => upstream with { FailoverAfter = FailoverCondition.Never });
                return true;
            case ["client_max_body_size", { Length: > 0 } size] when LimitAnnotations.ParseSize(size) is { } bytes:
                var limited = settings.Policy with { MaxBodyBytes = bytes > 0 ? bytes : null };
                settings = settings with { Policy = limited, SetsBodySize = true };
                return true;
            case [_, _] when SetTimeout(settings.Policy, words) is { } policy:
                settings = settings with { Policy = policy };
                return true;
            default:
                return headers.TryAdd(words);
        }
    }

    private void SetUpstream(Func<UpstreamRule, UpstreamRule> change)
    {
        var upstream = change(settings.Policy.Upstream ?? new UpstreamRule());
        settings = settings with { Policy = settings.Policy with { Upstream = upstream } };
    }
}
