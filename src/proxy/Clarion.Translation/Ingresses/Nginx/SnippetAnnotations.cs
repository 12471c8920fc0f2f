using System.Globalization;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Translates a fixed list of directives in snippets. Every other directive fails closed.</summary>
internal sealed class SnippetAnnotations
{
    public const string Server = "server-snippet";
    private const string Location = "configuration-snippet";
    private const string Auth = "auth-snippet";

    /// <summary>The number of directives that one message quotes.</summary>
    private const int MaxQuoted = 3;

    /// <summary>The directives for buffers and connections, which the proxy manages itself.</summary>
    private static readonly string[] TuningDirectives =
    [
        "client_body_buffer_size", "client_header_buffer_size", "large_client_header_buffers", "proxy_buffer_size",
        "proxy_buffering", "proxy_buffers", "proxy_busy_buffers_size", "proxy_max_temp_file_size", "proxy_http_version",
        "client_header_timeout", "keepalive_timeout", "send_timeout",
    ];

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
        reader.Has(Server) || reader.Has(Location) || reader.Has(Auth)
            ? new SnippetAnnotations(reader, settings).ReadAll()
            : settings;

    private static bool IsNotNeeded(string[] words, string snippet) => words switch
    {
        ["proxy_set_header", "Host" or "host", "$host" or "$http_host"] => snippet != Auth,
        ["proxy_set_header", var name, var value] => SnippetHeaderRules.IsRedundant(name, value),
        ["proxy_cache_bypass", "$http_upgrade"] => true,
        [_, _] or [_, _, _] => TuningDirectives.Contains(words[0])
            && words.Skip(1).All(value => value is "on" or "off" or [>= '0' and <= '9', ..]),
        _ => false,
    };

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

    private static string Quote(List<SnippetDirective> directives)
    {
        var quoted = directives.Take(MaxQuoted).Select(directive =>
            UserText.Quote(string.Join(' ', directive.Text.Split('\n', StringSplitOptions.TrimEntries))));
        var rest = directives.Count > MaxQuoted ? $" and {directives.Count - MaxQuoted} more" : "";
        return string.Join(", ", quoted) + rest;
    }

    private NginxSettings ReadAll()
    {
        var location = Parse(Location);

        // A location inherits these directives only if it has none of the same name. ingress-nginx uses
        // proxy_set_header in every location, and add_header for the cookie of an authorization server.
        var shadowed = location.Select(directive => directive.Words.FirstOrDefault())
            .Where(name => name is "add_header" or "proxy_hide_header").Append("proxy_set_header").ToHashSet();
        if (settings.ExternalAuth is not null)
            shadowed.Add("add_header");
        var hasUnsupported = Apply(Server, Parse(Server), shadowed);
        if (hasUnsupported || headers.Count > 0)
        {
            var snippet = new NginxServerSnippet(reader.Take(Server)!, hasUnsupported || headers.ChangesInput);
            settings = settings with { ServerSnippet = snippet };
        }

        Apply(Location, location, []);
        if (reader.Has("auth-url"))
            Apply(Auth, Parse(Auth), []);
        return headers.AddTo(settings);
    }

    private List<SnippetDirective> Parse(string snippet) => SnippetParser.Parse(reader.Take(snippet) ?? "");

    /// <param name="shadowed">The names of the directives that have no effect in this snippet.</param>
    /// <returns>Whether the snippet has unsupported directives, even if they are acknowledged.</returns>
    private bool Apply(string snippet, List<SnippetDirective> directives, HashSet<string?> shadowed)
    {
        var overridden = new List<SnippetDirective>();
        var unsupported = new List<SnippetDirective>();
        foreach (var directive in directives.Where(directive => !IsNotNeeded(directive.Words, snippet)))
        {
            var words = directive.Words;
            if (shadowed.Contains(words.FirstOrDefault()))
            {
                // The directive must still be valid, because a missing semicolon can hide another one.
                var isValid = new SnippetHeaders(settings).TryAdd(words);
                (isValid ? overridden : unsupported).Add(directive);
            }
            else if (IsSetByAnnotation(words))
            {
                overridden.Add(directive);
            }
            else if (!TryApply(snippet, words))
            {
                unsupported.Add(directive);
            }
        }

        var annotation = NginxAnnotations.Prefix + snippet;
        if (overridden.Count > 0)
        {
            reader.Add(new AnnotationProblem(
                AnnotationProblemKind.NoEffect, annotation, reader.Take(snippet)!,
                $"Annotation {annotation} has directives that the settings of each path override: {Quote(overridden)}.",
                $"Remove them, or move those for headers to {Location}."));
        }

        if (unsupported.Count == 0)
            return false;
        reader.Add(new AnnotationProblem(
            AnnotationProblemKind.Unsupported, annotation, string.Join('\n', unsupported.Select(entry => entry.Text)),
            $"Annotation {annotation} has unsupported configuration: {Quote(unsupported)}.",
            "Replace it with an annotation or a TrafficPolicy.")
        {
            CouldRestrictAccess = true,
        });
        return true;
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
                var upstream = (settings.Policy.Upstream ?? new UpstreamRule()) with { BuffersBody = words[1] == "on" };
                settings = settings with { Policy = settings.Policy with { Upstream = upstream } };
                return true;
            case ["client_max_body_size", { Length: > 0 } size] when LimitAnnotations.ParseSize(size) is { } bytes:
                var limited = settings.Policy with { MaxBodyBytes = bytes > 0 ? bytes : null };
                settings = settings with { Policy = limited, SetsBodySize = true };
                return true;
            case [var name, var value] when ParseTime(value) is { } time && SetTimeout(name, time) is { } policy:
                settings = settings with { Policy = policy };
                return true;
            default:
                return headers.TryAdd(words);
        }
    }

    /// <returns>The changed policy, or null if the directive is not a timeout.</returns>
    private ProxyPolicy? SetTimeout(string directive, TimeSpan time)
    {
        var policy = settings.Policy;
        var upstream = policy.Upstream ?? new UpstreamRule();
        return directive switch
        {
            "client_body_timeout" => policy with { BodyTimeout = time },
            "proxy_connect_timeout" => policy with { Upstream = upstream with { ConnectTimeout = time } },
            "proxy_read_timeout" => policy with { Upstream = upstream with { ReadTimeout = time } },
            "proxy_send_timeout" => policy with { Upstream = upstream with { SendTimeout = time } },
            _ => null,
        };
    }
}
