using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using System.Text.RegularExpressions;
using Clarion.Api.Gateways;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Exchanges;

/// <summary>Expands nginx's variables in the URLs of an authorization server and in headers.</summary>
/// <remarks>
/// The path is the normalized path that the backend also receives. Unlike in nginx, <c>$uri</c> stays percent-encoded,
/// so that a client cannot inject a query or a line break.
/// </remarks>
internal static partial class RequestVariables
{
    /// <summary>The limit on an expanded value, which a template with many variables could otherwise inflate.</summary>
    private const int MaxExpandedLength = 256 * 1024;

    /// <summary>The limit on the values of all variables in one set of headers, in bytes.</summary>
    private const int MaxHeaderGrowth = 32 * 1024;

    [GeneratedRegex(@"\$(?:\{(?<name>[A-Za-z0-9_]+)\}|(?<name>[A-Za-z0-9_]+))")]
    private static partial Regex Variable { get; }

    /// <summary>Replaces each <c>$name</c> and <c>${name}</c>. Unknown names are left unchanged.</summary>
    /// <exception cref="IOException">The result is too long.</exception>
    public static string Expand(string template, Exchange exchange)
    {
        var length = template.Length;
        return Variable.Replace(AuthHeaders.EncodeUtf8(template), match =>
        {
            var value = GetValue(match.Groups["name"].Value, exchange) ?? match.Value;
            length += value.Length;
            return length <= MaxExpandedLength
                ? value
                : throw new IOException($"A URL exceeds {MaxExpandedLength} bytes after expanding its variables.");
        });
    }

    /// <param name="authHeaders">The response headers of an authorization server, or null.</param>
    /// <returns>The filter with expanded values, or null if they are too long.</returns>
    public static HttpHeaderFilter? Expand(HttpHeaderFilter filter, Exchange exchange, HttpHeaders? authHeaders = null)
    {
        var growth = 0;
        var expanded = filter with
        {
            Set = filter.Set?.Select(ExpandHeader).ToList(),
            Add = filter.Add?.Select(ExpandHeader).ToList(),
        };
        return growth <= MaxHeaderGrowth ? expanded : null;

        HttpHeader ExpandHeader(HttpHeader header) => header with { Value = Variable.Replace(header.Value, Evaluate) };

        string Evaluate(Match match)
        {
            var name = match.Groups["name"].Value;
            var value = GetValue(name, exchange) ?? FindResponseValue(name, authHeaders) ?? match.Value;
            growth += value.Length;
            return growth <= MaxHeaderGrowth ? value : "";
        }
    }

    /// <summary>Percent-encodes text with one character per byte as the value of a query parameter.</summary>
    public static string Escape(string text)
    {
        var escaped = new StringBuilder(text.Length);
        foreach (var character in text)
        {
            if (char.IsAsciiLetterOrDigit(character) || character is '-' or '.' or '_' or '~')
                escaped.Append(character);
            else
                escaped.Append(Uri.HexEscape(character));
        }

        return escaped.ToString();
    }

    private static string? GetValue(string name, Exchange exchange) => name switch
    {
        "scheme" => exchange.Context.Request.Scheme,
        "host" => exchange.RoutableRequest.Host.ToString(),
        "http_host" or "best_http_host" => exchange.Host,
        "request_uri" => exchange.Target,
        "escaped_request_uri" => Escape(exchange.Target),
        "uri" => exchange.RoutableRequest.MatchedPath.ToString(),
        "request_method" => exchange.Context.Request.Method,
        "remote_addr" => exchange.Client.Text,
        "server_port" => exchange.Downstream.DestinationPort.ToString(CultureInfo.InvariantCulture),
        "req_id" or "request_id" => GetOrCreateRequestId(exchange.Headers),
        "namespace" => exchange.Rule?.Route.Namespace.ToString() ?? "",
        "ingress_name" => exchange.Rule?.Route.Name.ToString() ?? "",
        "service_name" => FindBackend(exchange)?.Service.Name ?? "",
        "service_port" => $"{FindBackend(exchange)?.ServicePort}",
        _ => null,
    };

    /// <summary>The headers of a response and of an authorization request are expanded before the selection.</summary>
    private static BackendId? FindBackend(Exchange exchange) =>
        exchange.Backend?.Name ?? (exchange.Rule?.Backends is [var first, ..] ? first.Name : null);

    private static string? FindResponseValue(string name, HttpHeaders? headers)
    {
        if (headers is null || !name.StartsWith(AuthSubrequest.ResponseVariable, StringComparison.Ordinal))
            return null;
        var headerName = name[AuthSubrequest.ResponseVariable.Length..];
        return string.Join(", ", headers.NonValidated
            .Where(header => CanonicalHeaderName.Comparer.Equals(header.Key, headerName))
            .SelectMany(header => header.Value));
    }

    private static string GetOrCreateRequestId(RequestHeaders headers)
    {
        var id = RequestId.Find(headers) ?? RequestId.Generate();
        headers[RequestId.Header] = id;
        return id;
    }
}
