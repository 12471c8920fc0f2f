using System.Globalization;
using Clarion.Api.Gateways;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Access;

/// <summary>Implements the HTTPRoute CORS filter (Fetch standard, section 3.3).</summary>
/// <param name="matchesOneLabel">
/// Whether a wildcard in an origin matches one DNS label, as in ingress-nginx, instead of one or more.
/// </param>
internal sealed class CorsFilter(HttpCorsFilter filter, bool matchesOneLabel) : IFilter
{
    private const int DefaultMaxAgeSeconds = 5;

    public static CorsFilter? Create(HttpRule rule) =>
        rule.Filters.FirstOrDefault(filter => filter.Cors is not null)?.Cors is { } cors
            ? new CorsFilter(cors, matchesOneLabel: rule.Route.IsIngress)
            : null;

    /// <summary>Returns whether an origin may use the user's cookies. The origin <c>*</c> never may.</summary>
    public bool AllowsCredentials(string origin) => filter.AllowCredentials == true
        && filter.AllowOrigins?.Any(allowed => allowed != "*" && MatchesOrigin(allowed, origin)) == true;

    /// <summary>Adds the CORS headers to the response, and responds to a preflight request itself.</summary>
    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var context = exchange.Context;
        var requestHeaders = context.Request.Headers;
        var isPreflight = HttpMethods.IsOptions(context.Request.Method)
            && requestHeaders.AccessControlRequestMethod.Count > 0 && requestHeaders.Origin.Count > 0;
        var headers = CreateResponseHeaders(requestHeaders, isPreflight);
        if (isPreflight)
            context.Response.StatusCode = StatusCodes.Status204NoContent;
        // The filter's headers replace any CORS headers from the endpoint.
        context.Response.OnStarting(() =>
        {
            foreach (var (name, _) in context.Response.Headers.Where(header => IsCorsHeader(header.Key)).ToList())
                context.Response.Headers.Remove(name);
            foreach (var (name, value) in headers)
                context.Response.Headers[name] = value;
            context.Response.Headers.Append("Vary", "Origin");
            return Task.CompletedTask;
        });
        return isPreflight ? Task.CompletedTask : next.RunAsync(exchange);
    }

    private Dictionary<string, string> CreateResponseHeaders(IHeaderDictionary requestHeaders, bool isPreflight)
    {
        var origin = requestHeaders.Origin.ToString();
        var headers = new Dictionary<string, string>();
        if (origin.Length == 0 || filter.AllowOrigins?.Any(allowed => MatchesOrigin(allowed, origin)) != true)
            return headers;
        headers["Access-Control-Allow-Origin"] = origin;
        if (filter.AllowCredentials == true)
            headers["Access-Control-Allow-Credentials"] = "true";
        if (isPreflight)
        {
            Add("Access-Control-Allow-Methods", filter.AllowMethods,
                requestHeaders.AccessControlRequestMethod.ToString());
            Add("Access-Control-Allow-Headers", filter.AllowHeaders,
                requestHeaders.AccessControlRequestHeaders.ToString());
            headers["Access-Control-Max-Age"] = (filter.MaxAge ?? DefaultMaxAgeSeconds).ToString(
                CultureInfo.InvariantCulture);
        }

        Add("Access-Control-Expose-Headers", filter.ExposeHeaders, "");
        return headers;

        // For requests with credentials, browsers treat "*" as a literal name, so echo the requested values instead.
        void Add(string name, IReadOnlyList<string>? allowed, string requested)
        {
            var wildcardValue = filter.AllowCredentials == true ? requested : "*";
            var value = allowed?.Contains("*") == true ? wildcardValue : string.Join(", ", allowed ?? []);
            if (value.Length > 0)
                headers[name] = value;
        }
    }

    private static bool IsCorsHeader(string name) =>
        name.StartsWith("Access-Control-", StringComparison.OrdinalIgnoreCase);

    private bool MatchesOrigin(string pattern, string origin)
    {
        if (pattern == "*")
            return true;
        var wildcardIndex = pattern.IndexOf('*', StringComparison.Ordinal);
        if (wildcardIndex < 0)
            return string.Equals(pattern, origin, StringComparison.OrdinalIgnoreCase);
        return origin.Length >= pattern.Length
            && (!matchesOneLabel || origin.AsSpan().Count('.') == pattern.AsSpan().Count('.'))
            && origin.StartsWith(pattern[..wildcardIndex], StringComparison.OrdinalIgnoreCase)
            && origin.EndsWith(pattern[(wildcardIndex + 1)..], StringComparison.OrdinalIgnoreCase);
    }
}
