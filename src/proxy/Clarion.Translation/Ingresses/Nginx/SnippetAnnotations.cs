using System.Globalization;
using Clarion.Api.Networking;
using Clarion.Routing.Matching;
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
    public static NginxSettings Read(AnnotationReader reader, NginxSettings settings)
    {
        if (!reader.Has(NginxSnippet.Server) && !reader.Has(NginxSnippet.Configuration) && !reader.Has(Auth))
            return settings;
        var hasTarget = settings is { Rewrite: not null } or { RedirectsAll: true };
        var server = Parse(NginxSnippet.Server, null);
        var location = Parse(NginxSnippet.Configuration, server);
        if (settings.ExternalAuth is { } auth && location is not null)
            settings = settings with { ExternalAuth = AuthVariables.Apply(auth, location.Directives) };
        settings = settings with { ServerSnippet = server, ConfigurationSnippet = location };
        return new SnippetAnnotations(reader, settings).ApplyAll();

        NginxSnippet? Parse(string name, NginxSnippet? parent) =>
            TakeText(reader, name) is { } text ? new NginxSnippet(name, text, parent, hasTarget) : null;
    }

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

    /// <summary>Returns a snippet with its leading blank lines, which count for line numbers, or null.</summary>
    private static string? TakeText(AnnotationReader reader, string name) =>
        reader.Take(name) is { Length: > 0 } ? reader.All[NginxAnnotations.Prefix + name] : null;

    private static AnnotationProblem CreateProblem(
        string snippet, AnnotationProblemKind kind, List<SnippetDirective> directives, string finding, string fix,
        DiagnosticEffect effect)
    {
        var annotation = NginxAnnotations.Prefix + snippet;
        var detail = $"Annotation {annotation} has {finding}: {DirectiveNames.Describe(directives)}.";
        var problem = new AnnotationProblem(kind, annotation, Join(directives), detail, fix);
        return problem with { Diagnostic = problem.Diagnostic with { Effect = effect } };
    }

    private static string Join(List<SnippetDirective> directives) =>
        string.Join('\n', directives.Select(directive => directive.Text));

    private NginxSettings ApplyAll()
    {
        var server = settings.ServerSnippet;
        var location = settings.ConfigurationSnippet;
        Apply(NginxSnippet.Server, server?.Directives ?? [], server?.Rules ?? []);
        Apply(NginxSnippet.Configuration, location?.Directives ?? [], location?.Rules ?? []);
        if (reader.Has("auth-url"))
            Apply(Auth, SnippetParser.Parse(TakeText(reader, Auth) ?? ""), []);
        var policy = settings.Policy with
        {
            SourceRanges = SnippetRanges.Intersect(settings.Inherit(server?.Ranges), settings.LocationRanges),
            Substitution = SnippetSubstitutions.Inherit(server?.Substitution, location?.Substitution),
        };
        return headers.AddTo(settings with { Policy = policy });
    }

    private void Apply(string snippet, List<SnippetDirective> directives, List<SnippetRule> rules)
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
                var isValid = SnippetHeaderRules.KeepsClientValue(words) || new SnippetHeaders(settings).TryAdd(words);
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
            snippet, overridden, "directives that the settings of each path override",
            $"Remove them, or move those for headers to {NginxSnippet.Configuration}.");
        Report(
            snippet, misplaced, "directives that can only apply to a whole host",
            $"Move them to {NginxSnippet.Server}.");
        Report(
            snippet, missed,
            "directives that Clarion ignores, although the site or a protection can depend on them",
            "Configure the same behavior in the application or in a TrafficPolicy, and then remove them.",
            DiagnosticEffect.Degraded);
        Report(
            snippet, ignored, "directives that Clarion ignores",
            "Remove them, or use the corresponding setting of a TrafficPolicy.");
        if (unsupported.Count > 0)
            ReportUnsupported(snippet, unsupported, rules);
    }

    private void Report(
        string snippet, List<SnippetDirective> directives, string finding, string fix,
        DiagnosticEffect effect = DiagnosticEffect.Ignored)
    {
        if (directives.Count > 0)
            reader.Add(CreateProblem(snippet, AnnotationProblemKind.NoEffect, directives, finding, fix, effect));
    }

    /// <summary>Closes the Ingress or only some locations. After an acknowledgment, those do not exist.</summary>
    private void ReportUnsupported(string snippet, List<SnippetDirective> directives, List<SnippetRule> rules)
    {
        const string Fix = "To keep a restriction, use a location with only deny or return and without a lookahead, "
            + "or serve the path from a separate Ingress with allowlist-source-range or auth-url.";
        const AnnotationProblemKind Kind = AnnotationProblemKind.Unsupported;
        var inLocations = rules.Select(rule => rule.Unsupported).OfType<SnippetDirective>().ToList();
        var isConfined = inLocations.Count == directives.Count;
        var problem = isConfined
            ? CreateProblem(
                snippet, Kind, inLocations, "locations that reject their requests because of unsupported directives",
                Fix, DiagnosticEffect.Degraded)
            : CreateProblem(snippet, Kind, directives, "unsupported configuration", Fix, DiagnosticEffect.Ignored);
        if (reader.Add(problem with { Value = Join(directives), CouldRestrictAccess = true, IsConfined = isConfined }))
            rules.RemoveAll(rule => rule.Unsupported is not null);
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
            return SnippetHeaderRules.KeepsClientValue(words) || headers.TryAddForAuthServer(words);
        switch (words)
        {
            case [_, var name, _] when SnippetHeaderRules.KeepsClientValue(words):
                return TryKeepClientValue(name);
            case ["proxy_ssl_name", var name] when AnnotationSyntax.IsHostname(name):
                settings = settings with { Backend = settings.Backend with { ServerName = name } };
                return true;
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

    /// <returns>False if a login removes the client's header, because it could forge an identity.</returns>
    private bool TryKeepClientValue(string name)
    {
        var isPassword = name.Equals("Authorization", StringComparison.OrdinalIgnoreCase);
        if (isPassword && settings.BasicAuth is { } login)
            settings = settings with { BasicAuth = login with { PassesPassword = true } };
        return settings.ExternalAuth?.ResponseHeaders.Contains(name, CanonicalHeaderName.Comparer) != true;
    }

    private void SetUpstream(Func<UpstreamRule, UpstreamRule> change)
    {
        var upstream = change(settings.Policy.Upstream ?? new UpstreamRule());
        settings = settings with { Policy = settings.Policy with { Upstream = upstream } };
    }
}
