using Clarion.Routing.Matching;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Protocols.Http;

/// <summary>Exposes the parts of an ASP.NET Core request that route matching uses.</summary>
internal sealed class RoutableRequest(HttpRequest request) : IRoutableRequest
{
    /// <summary>The path and query, normalized by <see cref="RequestTarget.Normalize"/>.</summary>
    public string Target { get; set; } = "/";

    public ReadOnlySpan<char> Host => GetHostname(request.Headers.Host.ToString());

    public ReadOnlySpan<char> Path => RequestTarget.GetPath(Target);

    public string Method => request.Method;

    public int QueryLength => Target.Length - Path.Length;

    public bool IsGrpc => request.ContentType?.StartsWith("application/grpc", StringComparison.Ordinal) == true;

    /// <summary>Returns a <c>Host</c> value without its port and trailing dot.</summary>
    public static ReadOnlySpan<char> GetHostname(string host) => RemovePort(host).TrimEnd('.');

    public string? GetHeader(string name)
    {
        if (!request.Headers.TryGetValue(name, out var values))
            return null;
        return values.Count == 1 ? values[0] : string.Join(',', values.AsEnumerable());
    }

    public string? GetQueryParameter(string name)
    {
        var query = Target.AsSpan(Path.Length).TrimStart('?');
        foreach (var range in query.Split('&'))
        {
            var pair = query[range];
            var separator = pair.IndexOf('=');
            var key = separator < 0 ? pair : pair[..separator];
            if (Decode(key) == name)
                return separator < 0 ? "" : Decode(pair[(separator + 1)..]);
        }

        return null;
    }

    /// <summary>Removes the port from a <c>Host</c> value. An IPv6 address keeps its brackets.</summary>
    private static ReadOnlySpan<char> RemovePort(ReadOnlySpan<char> host)
    {
        var end = host.LastIndexOf(':');
        return end < 0 || host.EndsWith(']') ? host : host[..end];
    }

    private static string Decode(ReadOnlySpan<char> text) =>
        text.ContainsAny('%', '+') ? Uri.UnescapeDataString(text.ToString().Replace('+', ' ')) : text.ToString();
}
