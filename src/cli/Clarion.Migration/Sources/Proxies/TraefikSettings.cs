using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Proxies;

/// <summary>Reports Traefik's static configuration, which applies to every route of an installation.</summary>
internal static class TraefikSettings
{
    private const string VariablePrefix = "TRAEFIK_";
    private const string EntryPoints = "entrypoints";

    public static bool IsTraefik(JsonObject container) =>
        $"{container["image"]}".Split('/')[^1].Split(':', '@')[0].EndsWith("traefik", StringComparison.Ordinal)
        || container.GetString("name") == "traefik"
        || GetOptions(container).Any(option => Split(option) is [EntryPoints, _, _, ..]);

    /// <summary>
    /// Returns whether a setting puts a middleware on an entry point. The option's name is the path in Helm values and
    /// static files, and the value in arguments, environment variables and Helm parameters.
    /// </summary>
    public static bool IsEntryPointMiddleware(FlatField setting) => setting.Value.Split(' ', '\n').Append(setting.Path)
        .Where(text => text.Contains("middlewares", StringComparison.OrdinalIgnoreCase))
        .Any(text => IsMiddlewareOption(Split(text)));

    public static void ReportMiddlewares(ObjectReport report, IEnumerable<FlatField> settings)
    {
        foreach (var setting in settings.Where(IsEntryPointMiddleware))
        {
            // A command line or a script can have other options, with credentials.
            var words = setting.Value.Split(' ', '\n');
            var options = words.Where(word => IsMiddlewareOption(Split(word))).ToList();
            var middleware = options.Count > 0 ? string.Join(' ', options) : setting.Value;
            report.Lose(setting.Path,
                $"Traefik applies the middleware {UserText.Quote(middleware)} to every route of an entry point. "
                    + "Clarion would serve those routes without it.",
                "Put the equivalent in a TrafficPolicy for the Gateway or the IngressClass before you move a site.",
                LossImpact.AccessControl);
        }
    }

    /// <summary>Reports the options other than middlewares. Their values can be secret, and are not shown.</summary>
    public static void ReportOptions(ObjectReport report, JsonObject container)
    {
        var options = GetOptions(container).ToList();
        foreach (var option in options.Where(option => !IsMiddlewareOption(Split(option))))
        {
            if (Classify(Split(option)) is var (impact, fix))
                report.Lose(option, "Clarion does not apply this option of Traefik.", fix, impact);
        }

        // Traefik prefers a file in one of its default locations to the arguments.
        var mayHaveFile = !options.Exists(option => Split(option) is [EntryPoints, ..])
            || container.GetArray("volumeMounts").EnumerateObjects().Any(mount => IsDefaultLocation(mount, container));
        if (mayHaveFile || container.GetArray("envFrom") is { Count: > 0 })
        {
            report.Lose("", "Traefik's entry points may be configured in a static file or in envFrom.",
                "Check them for middlewares, which apply to every route.", LossImpact.NotChecked);
        }
    }

    private static bool IsDefaultLocation(JsonObject mount, JsonObject container)
    {
        var path = $"{mount["mountPath"]}".TrimEnd('/');
        return path is "/etc" or "/etc/traefik" || path == container.GetString("workingDir")?.TrimEnd('/')
            || path.Split('/')[^1] is ".config" or "traefik.yaml" or "traefik.yml" or "traefik.toml";
    }

    private static bool IsMiddlewareOption(string[] name) =>
        name is [.., "middlewares"] && (name.Contains(EntryPoints) || name.Contains("ports"));

    /// <summary>Returns the impact of losing an option, or null if the option does not affect requests.</summary>
    private static (LossImpact Impact, string Fix)? Classify(string[] name) => name switch
    {
        ["global" or "log" or "accesslog" or "metrics" or "tracing" or "ping" or "api", ..] => null,
        ["providers", "kubernetescrd" or "kubernetesingress" or "kubernetesgateway", .. var rest]
            when rest is not ["namespaces" or "labelselector"] => null,
        [EntryPoints, "web" or "websecure" or "http" or "https" or "traefik" or "metrics", "address"] => null,
        [EntryPoints, _, "http", "tls"] => null,
        [EntryPoints, _, "address"] => (LossImpact.NotChecked,
            "If only some clients can reach this entry point, give its routes a separate Gateway or IngressClass."),
        [EntryPoints, _, "http", "redirections", ..] =>
            (LossImpact.Setting, "Use the RequestRedirect filter in an HTTPRoute, or spec.tls in each Ingress."),
        [EntryPoints, _, "forwardedheaders" or "proxyprotocol", ..] =>
            (LossImpact.Setting, "Use clientIP in a TrafficPolicy."),
        ["certificatesresolvers", ..] or [EntryPoints, _, "http", "tls", "certresolver" or "domains", ..] =>
            (LossImpact.Setting, "Use cert-manager to issue the certificates."),
        ["serverstransport", ..] or [EntryPoints, _, "transport" or "http2" or "http3" or "asdefault", ..] =>
            (LossImpact.Setting, "Check that you do not need it."),
        ["configfile"] or ["providers", "file", ..] =>
            (LossImpact.NotChecked, "Check the file for routes, TLS options and middlewares on entry points."),
        _ => (LossImpact.NotChecked, "Check whether the option restricts access."),
    };

    /// <summary>Returns the names of the container's arguments and of its variables for Traefik.</summary>
    private static IEnumerable<string> GetOptions(JsonObject container)
    {
        var arguments = container.GetArray("command").EnumerateStrings()
            .Concat(container.GetArray("args").EnumerateStrings())
            .Where(argument => argument is ['-' or '$', ..]).Select(argument => argument.Split('=')[0]);
        var variables = container.GetArray("env").EnumerateObjects().Select(variable => $"{variable["name"]}")
            .Where(name => name.StartsWith(VariablePrefix, StringComparison.Ordinal));
        return arguments.Concat(variables).Distinct();
    }

    /// <summary>Splits the name of an option in any notation into lowercase segments without list indexes.</summary>
    private static string[] Split(string option) =>
    [
        .. option.Split('=')[0].TrimStart('-').ToLowerInvariant().Split('.', '_', '/', '[', ']')
            .Where(segment => !segment.All(char.IsAsciiDigit)).SkipWhile(segment => segment == "traefik"),
    ];
}
