namespace Clarion.Api.Networking;

/// <summary>Checks the nginx variables in <c>auth-url</c>, which the proxy expands for each request.</summary>
public static class AuthUrlVariables
{
    private static readonly string[] Names =
        ["scheme", "host", "http_host", "request_uri", "escaped_request_uri", "uri", "request_method"];

    /// <summary>Checks where a URL uses variables.</summary>
    /// <returns>The reason why the URL is unsupported, as a clause that follows "because", or null.</returns>
    public static string? FindUnsupportedUse(UrlParts url)
    {
        ArgumentNullException.ThrowIfNull(url);
        if (AnnotationSyntax.HasVariable($"{url.Scheme}{url.FixedHost}"))
            return "the only supported nginx variable before the path is $host as the host";
        if (!UsesOnly(url.Target, Names))
            return $"the only supported nginx variables are ${string.Join(", $", Names)}";

        // For other hosts, the path selects the server before the variables have values (see AuthPathFinder).
        return url.Service is null && AnnotationSyntax.HasVariable(url.Target.Split('?')[0])
            ? "an nginx variable in the path requires the DNS name of a Service as the host"
            : null;
    }

    /// <summary>Returns whether each dollar sign in a text starts one of the named variables.</summary>
    public static bool UsesOnly(string text, IReadOnlyList<string> names) =>
        text.Split('$').Skip(1).All(rest => StartsWithName(rest, names));

    /// <summary>Returns whether the text after a dollar sign starts with <c>NAME</c> or <c>{NAME}</c>.</summary>
    private static bool StartsWithName(string text, IReadOnlyList<string> names)
    {
        var word = string.Concat(text.TakeWhile(character => char.IsAsciiLetterOrDigit(character) || character == '_'));
        return names.Contains(word) || names.Any(name => text.StartsWith($"{{{name}}}", StringComparison.Ordinal));
    }
}
