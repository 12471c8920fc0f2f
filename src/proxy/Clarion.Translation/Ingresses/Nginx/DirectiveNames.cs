namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Names the directives of a snippet in messages. The arguments can be credentials, and are omitted.</summary>
public static class DirectiveNames
{
    /// <summary>The number of directives that one message names.</summary>
    private const int MaxNamed = 3;

    /// <summary>The longest name of a directive, with some room to spare.</summary>
    private const int MaxNameLength = 48;

    /// <summary>
    /// The parts before the first underscore in the names of the directives of ingress-nginx. After a stray semicolon
    /// or quote, a part of a credential takes the place of a name, so no other text is repeated.
    /// </summary>
    private static readonly HashSet<string> FirstWords =
    [
        "absolute", "access", "add", "alias", "allow", "auth", "autoindex", "balancer", "body", "break", "brotli",
        "charset", "chunked", "client", "content", "dav", "default", "deny", "env", "error", "etag", "expires",
        "fastcgi", "geo", "geoip2", "grpc", "gunzip", "gzip", "header", "http2", "if", "ignore", "include", "index",
        "init", "internal", "keepalive", "large", "limit", "lingering", "listen", "load", "location", "log", "lua",
        "map", "merge", "mirror", "modsecurity", "more", "open", "opentelemetry", "opentracing", "port", "proxy",
        "real", "reset", "resolver", "return", "rewrite", "root", "satisfy", "secure", "send", "sendfile", "server",
        "set", "split", "ssi", "ssl", "stub", "sub", "tcp", "try", "types", "underscores", "upstream", "uwsgi", "valid",
        "worker",
    ];

    /// <summary>Returns a list such as <c>if on line 1, set on line 4</c> for a whole snippet.</summary>
    public static string Describe(string snippet) => Describe(SnippetParser.Parse(snippet));

    internal static string Describe(List<SnippetDirective> directives)
    {
        var names = directives.Take(MaxNamed).Select(directive => $"{GetName(directive)} on line {directive.Line}");
        var rest = directives.Count > MaxNamed ? $" and {directives.Count - MaxNamed} more" : "";
        return string.Join(", ", names) + rest;
    }

    private static string GetName(SnippetDirective directive)
    {
        var word = string.Concat(directive.Text.Take(MaxNameLength + 1)
            .TakeWhile(character => !char.IsWhiteSpace(character) && character is not (';' or '{' or '(')));
        var parts = word.Split('_');
        var isName = word.Length <= MaxNameLength && FirstWords.Contains(parts[0])
            && parts.Skip(1).All(part => part.All(char.IsAsciiLetterLower));

        // Lua has another syntax than nginx.
        if (directive is { Words: [], Block: null } && !word.EndsWith("_lua_block", StringComparison.Ordinal))
            return isName ? $"{word} with a syntax error" : "a syntax error";
        return isName ? word : "an unknown directive";
    }
}
