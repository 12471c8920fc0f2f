using System.Globalization;
using Clarion.Api.Gateways;
using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Reads the annotations for redirects, rewrites, aliases, canaries, CORS and the access log.</summary>
internal static class RoutingAnnotations
{
    /// <summary>The name of a canary's cookie becomes part of an expression, whose length is limited.</summary>
    private const int MaxCookieNameLength = 256;

    /// <summary>The limit on aliases, each of which repeats all rules of the Ingress.</summary>
    public const int MaxAliases = 64;

    private const int DefaultTotalWeight = 100;

    /// <summary>The maximum of <see cref="WeightedBackend.Weight"/>.</summary>
    private const int MaxWeight = 1_000_000;

    private const int DefaultCorsMaxAgeSeconds = 1_728_000;

    private static readonly string[] DefaultCorsMethods = ["GET", "PUT", "POST", "DELETE", "PATCH", "OPTIONS"];

    private static readonly string[] DefaultCorsHeaders =
    [
        "DNT", "Keep-Alive", "User-Agent", "X-Requested-With", "If-Modified-Since", "Cache-Control", "Content-Type",
        "Range", "Authorization",
    ];

    public static NginxSettings Read(AnnotationReader reader, NginxSettings settings)
    {
        var rewrite = ReadRewrite(reader);
        var declaresRegex = reader.ReadBoolean("use-regex") == true;
        var aliases = reader.ReadList(
            "server-alias",
            alias => AnnotationSyntax.IsHostname(alias is ['*', '.', .. var domain] ? domain : alias),
            "Use a comma-separated list of hostnames. Regular expressions are not supported.",
            MaxAliases,
            NginxAnnotations.SplitAliases);
        return settings with
        {
            Redirects = new NginxRedirects(
                reader.ReadBoolean("ssl-redirect"),
                reader.ReadBoolean("force-ssl-redirect"),
                reader.ReadText("app-root", IsFixedPath, "Use a path without nginx variables, such as /app."),
                reader.ReadBoolean("from-to-www-redirect") == true),
            Rewrite = rewrite,
            IsUnlogged = reader.ReadBoolean("enable-access-log") == false,
            // An unusable target counts too, because a protected path would otherwise stop matching its requests.
            UsesRegex = declaresRegex || reader.HasValue("rewrite-target"),
            DeclaresRegex = declaresRegex,
            ServerAliases = aliases ?? [],
            IsPassthrough = reader.ReadBoolean("ssl-passthrough") == true,
            Canary = ReadCanary(reader),
            Cors = ReadCors(reader),
            Policy = settings.Policy with
            {
                RegexRedirect = ReadRedirect(reader, "temporal-redirect", 302)
                    ?? ReadRedirect(reader, "permanent-redirect", 301),
                RequestHeaders = rewrite is null ? null : ReadForwardedPrefix(reader),
            },
        };
    }

    private static bool IsFixedPath(string text) =>
        AnnotationSyntax.IsPath(text) && !AnnotationSyntax.HasVariable(text);

    private static NginxRewrite? ReadRewrite(AnnotationReader reader)
    {
        const string Name = "rewrite-target";
        const string Fix = "Use a path or URL in which $1 to $9 stand for capture groups, such as /$2.";
        var target = reader.ReadText(
            Name,
            value => (value[0] is '/' or '$' && AnnotationSyntax.IsUrlText(value))
                || AnnotationSyntax.ParseUrl(value) is not null,
            Fix);
        if (target is null)
            return null;
        if (target.Split('$').Skip(1).All(rest => rest is [>= '1' and <= '9', ..]))
            return new NginxRewrite(target);
        reader.ReportUnsupported(Name, "it contains an nginx variable", Fix);
        return null;
    }

    private static HttpHeaderFilter? ReadForwardedPrefix(AnnotationReader reader) =>
        reader.HasValue("x-forwarded-prefix")
        && reader.ReadText("x-forwarded-prefix", IsFixedPath, "Use a path without variables, such as /app.") is { } path
            ? new HttpHeaderFilter(Set: [new HttpHeader("X-Forwarded-Prefix", path)])
            : null;

    private static RegexRedirectRule? ReadRedirect(AnnotationReader reader, string name, int defaultCode)
    {
        const string Fix = "Use an HTTP or HTTPS URL. It can contain $scheme, $host, $uri and a final $request_uri.";
        if (reader.ReadText(name, RedirectTemplates.IsAbsolute, Fix) is not { } url)
            return null;
        if (RedirectTemplates.CreateForReturn(url, defaultCode) is not { } redirect)
        {
            reader.ReportUnsupported(name, "it contains an unsupported character or nginx variable", Fix);
            return null;
        }

        return reader.ReadChoice($"{name}-code", "301", "302", "303", "307", "308") is { } code
            ? redirect with { StatusCode = int.Parse(code, CultureInfo.InvariantCulture) }
            : redirect;
    }

    private static NginxCanary? ReadCanary(AnnotationReader reader)
    {
        if (reader.ReadBoolean("canary") != true)
            return null;
        var header = reader.ReadText("canary-by-header", HttpToken.IsUnreserved, "Use a header name.");
        string? value = null;
        string? pattern = null;
        if (header is not null)
        {
            value = reader.ReadText(
                "canary-by-header-value",
                text => text.All(character => character is >= ' ' and <= '~'),
                "Use printable ASCII characters.");
            pattern = value is null ? reader.ReadPattern("canary-by-header-pattern") : null;
        }

        var cookie = reader.ReadText(
            "canary-by-cookie",
            name => name.Length <= MaxCookieNameLength && HttpToken.IsUnreserved(name),
            $"Use a cookie name of at most {MaxCookieNameLength} characters.");
        // ingress-nginx raises a smaller total to the default.
        var total = Math.Max(reader.ReadInteger("canary-weight-total", max: MaxWeight) ?? 0, DefaultTotalWeight);
        var weight = Math.Min(reader.ReadInteger("canary-weight") ?? 0, total);
        return new NginxCanary(header, value, pattern, cookie, weight, total);
    }

    private static HttpCorsFilter? ReadCors(AnnotationReader reader)
    {
        if (reader.ReadBoolean("enable-cors") != true)
            return null;
        const string HeadersFix = "Use a comma-separated list of header names.";
        var origins = reader.ReadList(
            "cors-allow-origin", IsOrigin, "Use * or a comma-separated list such as https://*.example.com:8443.");
        var allowsAnyOrigin = origins is null || origins.Contains("*");
        var methods = reader.ReadList(
            "cors-allow-methods", HttpToken.IsUnreserved, "Use a comma-separated list of methods.");
        var headers = reader.ReadList("cors-allow-headers", HttpToken.IsUnreserved, HeadersFix);
        return new HttpCorsFilter(
            allowsAnyOrigin ? ["*"] : origins,
            // ingress-nginx responds with a literal "*", for which browsers reject credentials. The proxy repeats the
            // request's origin instead, so allowing credentials would let every site act as the user.
            reader.ReadBoolean("cors-allow-credentials") != false && !allowsAnyOrigin,
            methods is { Count: > 0 } ? methods : DefaultCorsMethods,
            headers is { Count: > 0 } ? headers : DefaultCorsHeaders,
            reader.ReadList("cors-expose-headers", name => name == "*" || HttpToken.IsUnreserved(name), HeadersFix),
            reader.ReadInteger("cors-max-age") ?? DefaultCorsMaxAgeSeconds);
    }

    private static bool IsOrigin(string text)
    {
        if (text is "*" or "null")
            return true;
        return text.Split("://") is [{ Length: > 0 } scheme, var authority]
            && scheme.All(char.IsAsciiLetterLower)
            && !AnnotationSyntax.HasVariable(authority)
            && AnnotationSyntax.ParseAuthority(authority is ['*', '.', .. var domain] ? domain : authority) is not null;
    }
}
