using System.Globalization;
using Clarion.Api.Gateways;
using Microsoft.AspNetCore.Http;

namespace Clarion.Gateway.Proxy.Http;

/// <summary>Tells browsers which other sites may use an answer (filter CORS; Fetch standard, section 3.3).</summary>
internal static class Cors
{
    private const int MaxAge = 5;

    /// <returns>Whether the request was a browser's question alone (a preflight), which is answered now.</returns>
    public static bool Answer(HttpContext context, HttpCorsFilter filter)
    {
        var request = context.Request.Headers;
        var isPreflight = HttpMethods.IsOptions(context.Request.Method)
            && request.AccessControlRequestMethod.Count > 0 && request.Origin.Count > 0;
        var headers = HeadersFor(request, filter, isPreflight);
        if (isPreflight)
            context.Response.StatusCode = StatusCodes.Status204NoContent;
        // A pod's own headers must not say otherwise.
        context.Response.OnStarting(() =>
        {
            foreach (var name in context.Response.Headers.Keys.Where(IsOfCors).ToList())
                context.Response.Headers.Remove(name);
            foreach (var (name, value) in headers)
                context.Response.Headers[name] = value;
            context.Response.Headers.Append("Vary", "Origin");
            return Task.CompletedTask;
        });
        return isPreflight;
    }

    private static Dictionary<string, string> HeadersFor(
        IHeaderDictionary request, HttpCorsFilter filter, bool isPreflight)
    {
        var origin = request.Origin.ToString();
        var headers = new Dictionary<string, string>();
        if (origin.Length == 0 || filter.AllowOrigins?.Any(allowed => Covers(allowed, origin)) != true)
            return headers;
        headers["Access-Control-Allow-Origin"] = origin;
        if (filter.AllowCredentials == true)
            headers["Access-Control-Allow-Credentials"] = "true";
        if (isPreflight)
        {
            Add("Access-Control-Allow-Methods", filter.AllowMethods, request.AccessControlRequestMethod.ToString());
            Add("Access-Control-Allow-Headers", filter.AllowHeaders, request.AccessControlRequestHeaders.ToString());
            headers["Access-Control-Max-Age"] = (filter.MaxAge ?? MaxAge).ToString(CultureInfo.InvariantCulture);
        }

        Add("Access-Control-Expose-Headers", filter.ExposeHeaders, "");
        return headers;

        // Browsers that send credentials take an asterisk for a name.
        void Add(string name, IReadOnlyList<string>? allowed, string asked)
        {
            var value = allowed?.Contains("*") != true ? string.Join(", ", allowed ?? [])
                : filter.AllowCredentials == true ? asked : "*";
            if (value.Length > 0)
                headers[name] = value;
        }
    }

    private static bool IsOfCors(string name) =>
        name.StartsWith("Access-Control-", StringComparison.OrdinalIgnoreCase);

    /// <summary>An asterisk stands for any number of labels, and for one at least.</summary>
    private static bool Covers(string allowed, string origin)
    {
        if (allowed == "*")
            return true;
        var star = allowed.IndexOf('*', StringComparison.Ordinal);
        return star < 0 ? string.Equals(allowed, origin, StringComparison.OrdinalIgnoreCase)
            : origin.Length >= allowed.Length
            && origin.StartsWith(allowed[..star], StringComparison.OrdinalIgnoreCase)
            && origin.EndsWith(allowed[(star + 1)..], StringComparison.OrdinalIgnoreCase);
    }
}
