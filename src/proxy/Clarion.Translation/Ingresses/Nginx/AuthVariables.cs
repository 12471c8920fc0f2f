using System.Text.RegularExpressions;
using Clarion.Api.Gateways;
using Clarion.Api.Networking;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>
/// Reads <c>auth_request_set</c>, and the directives that pass those values of an authorization server to the backend.
/// </summary>
internal sealed partial class AuthVariables
{
    private const string ResponseVariable = $"${AuthSubrequest.ResponseVariable}";
    private const string CookieVariable = $"{ResponseVariable}set_cookie";

    /// <summary>The starts of the names of the variables with which nginx and ingress-nginx handle a request.</summary>
    private static readonly string[] ReservedNames =
        ["args", "limit_rate", "proxy_", "pass_", "best_", "full_", "req_id", "namespace", "service_", "ingress_"];

    /// <summary>The source of each variable. ingress-nginx defines the first one.</summary>
    private readonly Dictionary<string, string> sources =
        new(StringComparer.OrdinalIgnoreCase) { ["auth_cookie"] = CookieVariable };

    private readonly List<HttpHeader> headers = [];

    [GeneratedRegex(@"\$(?:\{(?<name>[A-Za-z0-9_]+)\}|(?<name>[A-Za-z0-9_]*))", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Variable { get; }

    /// <summary>Applies the directives that concern the authorization server, and removes them from the list.</summary>
    public static NginxExternalAuth Apply(NginxExternalAuth auth, List<SnippetDirective> directives)
    {
        // The order of the directives has no effect in nginx.
        var variables = new AuthVariables();
        directives.RemoveAll(directive => variables.TryDefine(directive.Words));
        directives.RemoveAll(directive => variables.TryUse(directive.Words));
        var names = variables.headers.Select(header => header.Name);
        return variables.headers.Count == 0 ? auth : auth with
        {
            ResponseHeaders = [.. auth.ResponseHeaders.Union(names, CanonicalHeaderName.Comparer)],
            DerivedHeaders = variables.headers,
        };
    }

    private bool TryDefine(string[] words)
    {
        if (words is not ["auth_request_set", ['$', .. [_, ..] name], var source]
            || !source.StartsWith(ResponseVariable, StringComparison.Ordinal)
            || !$"{name}{source[1..]}".All(AnnotationSyntax.IsVariableCharacter)
            || Array.Exists(ReservedNames, start => name.StartsWith(start, StringComparison.OrdinalIgnoreCase)))
            return false;
        sources[name] = source.ToLowerInvariant();
        return true;
    }

    private bool TryUse(string[] words) => words switch
    {
        // The proxy always passes the server's cookies to the client.
        ["add_header", var name, ['$', .. var variable], .. [] or ["always"]] =>
            name.Equals("Set-Cookie", StringComparison.OrdinalIgnoreCase)
            && sources.GetValueOrDefault(variable) == CookieVariable,
        ["proxy_set_header", var name, var value] => TryAddHeader(name, value),
        _ => false,
    };

    private bool TryAddHeader(string name, string value)
    {
        var names = Variable.Matches(value).Select(match => match.Groups["name"].Value).ToList();
        var isDerived = names.Count is > 0 and <= SnippetHeaders.MaxVariables && names.TrueForAll(sources.ContainsKey);
        if (!isDerived || headers.Count == SnippetHeaders.MaxHeaders || !SnippetHeaderRules.IsWritable(name)
            || !SnippetHeaderRules.IsValidValue(Variable.Replace(value, "")))
            return false;
        var template = Variable.Replace(value, match => $"${{{sources[match.Groups["name"].Value][1..]}}}");
        headers.Add(new HttpHeader(name, template));
        return true;
    }
}
