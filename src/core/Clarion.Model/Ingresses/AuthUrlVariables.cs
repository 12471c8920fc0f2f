namespace Clarion.Routing.Ingresses.Nginx;

/// <summary>Checks the nginx variables in <c>auth-url</c>, which the proxy expands for each request.</summary>
internal static class AuthUrlVariables
{
    private static readonly string[] Names =
        ["scheme", "host", "http_host", "request_uri", "escaped_request_uri", "uri", "request_method"];

    /// <param name="origin">The scheme and the host of the URL, without a host that is just <c>$host</c>.</param>
    /// <param name="target">The path and the query.</param>
    /// <param name="namesService">Whether the host is the DNS name of a Service.</param>
    /// <returns>The reason why the URL is unsupported, as a clause that follows "because", or null.</returns>
    public static string? FindUnsupportedUse(string origin, string target, bool namesService)
    {
        if (AnnotationSyntax.HasVariable(origin))
            return "the only supported nginx variable before the path is $host as the host";
        if (!target.Split('$').Skip(1).All(StartsWithName))
            return $"the only supported nginx variables are ${string.Join(", $", Names)}";

        // For other hosts, the path selects the server before the variables have values (see AuthPathFinder).
        return !namesService && AnnotationSyntax.HasVariable(target.Split('?')[0])
            ? "an nginx variable in the path requires the DNS name of a Service as the host"
            : null;
    }

    /// <summary>Returns whether the text after a dollar sign starts with <c>NAME</c> or <c>{NAME}</c>.</summary>
    private static bool StartsWithName(string text)
    {
        var word = string.Concat(text.TakeWhile(character => char.IsAsciiLetterOrDigit(character) || character == '_'));
        return Names.Any(name => name == word || text.StartsWith($"{{{name}}}", StringComparison.Ordinal));
    }
}
