using Clarion.Routing.Paths;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// The canonical method, host and path of a request, which are computed once and in linear time. For a request that is
/// already canonical, they refer to the client's text. This class has no headers, and a derived class can supply them.
/// </summary>
public class CanonicalRequest
{
    private readonly string hostText;
    private readonly int hostLength;
    private string clientTarget = "";
    private int queryLength;

    /// <summary>The canonical path, or null if the client's path is plain.</summary>
    private string? decodedPath;

    /// <summary>The target as nginx normalizes it, or null if that does not apply.</summary>
    private string? nginxTarget;

    /// <param name="host">The value of the <c>Host</c> header.</param>
    /// <param name="target">The path and query as the client sent them, in origin form.</param>
    public CanonicalRequest(string method, string host, string target)
    {
        ArgumentNullException.ThrowIfNull(method);
        ArgumentNullException.ThrowIfNull(host);
        ArgumentNullException.ThrowIfNull(target);
        Method = method.ToUpperInvariant();
        hostText = host.ToLowerInvariant();
        hostLength = RemovePort(hostText).TrimEnd('.').Length;
        SetTarget(target);
    }

    /// <summary>The method in uppercase.</summary>
    public string Method { get; }

    /// <summary>The host in lowercase, without its port and trailing dots.</summary>
    public ReadOnlySpan<char> Host => hostText.AsSpan(0, hostLength);

    /// <summary>The path without dot segments, in the canonical form of <see cref="PathEncoding"/>.</summary>
    public ReadOnlySpan<char> Path => decodedPath is null ? ClientPath : decodedPath;

    /// <summary>
    /// The path without dot segments, for use in a URL. Only unreserved characters are decoded (RFC 3986, section
    /// 6.2.2), because applications can distinguish a character such as <c>+</c> from its encoding.
    /// </summary>
    public ReadOnlySpan<char> NormalizedPath => Target.AsSpan(0, Target.Length - queryLength);

    /// <summary>The <see cref="NormalizedPath"/> and the query.</summary>
    public string Target { get; private set; } = "";

    /// <summary>
    /// The spelling of <see cref="Path"/>. It differs from <see cref="NormalizedPath"/> only with
    /// <see cref="GatewayListener.UsesNginxPaths"/>, which also decodes <c>%2F</c> and merges slashes.
    /// </summary>
    public ReadOnlySpan<char> MatchedPath => MatchedTarget.AsSpan(0, MatchedTarget.Length - queryLength);

    /// <summary>The <see cref="MatchedPath"/> and the query.</summary>
    public string MatchedTarget => nginxTarget ?? Target;

    /// <summary>Whether the listener reads paths as nginx does, and the path climbs above the root.</summary>
    public bool LeavesNginxRoot { get; private set; }

    /// <summary>Whether the request is a gRPC or gRPC-Web call.</summary>
    public virtual bool IsGrpc { get; init; }

    public virtual bool IsGrpcWeb => false;

    internal string ClientTarget => clientTarget;

    internal ReadOnlySpan<char> ClientPath => clientTarget.AsSpan(0, clientTarget.Length - queryLength);

    /// <summary>Whether every interpretation of the client's path is <see cref="Path"/>.</summary>
    internal bool IsPlain => decodedPath is null;

    /// <summary>The query with its question mark, or empty.</summary>
    internal ReadOnlySpan<char> Query => clientTarget.AsSpan(clientTarget.Length - queryLength);

    /// <summary>Returns the request with the path by which a listener selects its rules.</summary>
    public CanonicalRequest ForListener(GatewayListener listener)
    {
        ArgumentNullException.ThrowIfNull(listener);
        return listener.UsesNginxPaths ? WithNginxPath() : this;
    }

    /// <summary>Returns the request with the path as nginx normalizes it.</summary>
    internal CanonicalRequest WithNginxPath()
    {
        if (IsPlain || nginxTarget is not null)
            return this;
        using var buffer = new PathBuffer(ClientPath);
        var merged = PathSteps.MergeAllSlashes(PathSteps.Apply(PathStep.DecodeUnreserved, buffer.Span, out _));
        var path = PathSteps.Apply(PathStep.ResolveDots, merged, out var leavesRoot);
        var request = (CanonicalRequest)MemberwiseClone();
        request.LeavesNginxRoot = leavesRoot;
        request.nginxTarget = string.Concat(path, Query);
        request.decodedPath = PathEncoding.Decode(path);

        // Without merged slashes, the dot segments could lead to another path than the one that selects the rule.
        if (path.Length < merged.Length)
            request.Target = request.nginxTarget;
        return request;
    }

    /// <summary>Returns a header's values joined by commas, or null if the header is absent.</summary>
    /// <param name="name">The case-insensitive header name.</param>
    public virtual string? GetHeader(string name) => null;

    /// <summary>Returns a header as the client sent it, even if the proxy has replaced or removed it since.</summary>
    public virtual string? GetClientHeader(string name) => GetHeader(name);

    /// <summary>Returns a query parameter's first value, or null if the parameter is absent.</summary>
    /// <param name="name">The case-sensitive parameter name.</param>
    public string? GetQueryParameter(string name)
    {
        var query = Query;
        return ReadQueryParameter(ref query, name, StringComparison.Ordinal);
    }

    /// <summary>Returns the same request with the path and query that a rewrite has produced.</summary>
    internal CanonicalRequest WithTarget(string target)
    {
        var request = (CanonicalRequest)MemberwiseClone();
        request.decodedPath = null;
        request.nginxTarget = null;
        request.SetTarget(target);
        return request;
    }

    /// <summary>Returns the next decoded value of a parameter, or null if there is none.</summary>
    /// <param name="query">The unread part of <see cref="Query"/>, which starts with a separator.</param>
    internal static string? ReadQueryParameter(ref ReadOnlySpan<char> query, string name, StringComparison comparison)
    {
        while (query is [_, .. var rest])
        {
            var pair = rest.IndexOf('&') is >= 0 and var end ? rest[..end] : rest;
            query = rest[pair.Length..];
            var separator = pair.IndexOf('=');
            if (DecodeForm(separator < 0 ? pair : pair[..separator]).Equals(name, comparison))
                return separator < 0 ? "" : DecodeForm(pair[(separator + 1)..]).ToString();
        }

        return null;
    }

    /// <summary>Removes the port from a <c>Host</c> value. An IPv6 address keeps its brackets.</summary>
    private static ReadOnlySpan<char> RemovePort(ReadOnlySpan<char> host)
    {
        var end = host.LastIndexOf(':');
        return end < 0 || host.EndsWith(']') ? host : host[..end];
    }

    private static ReadOnlySpan<char> DecodeForm(ReadOnlySpan<char> text) =>
        text.ContainsAny('%', '+') ? Uri.UnescapeDataString(text.ToString().Replace('+', ' ')) : text;

    private void SetTarget(string target)
    {
        clientTarget = target;
        Target = target;
        queryLength = target.IndexOf('?', StringComparison.Ordinal) is >= 0 and var start ? target.Length - start : 0;
        if (PathSteps.IsPlain(ClientPath))
            return;

        using var buffer = new PathBuffer(ClientPath);
        var path = PathSteps.Apply(PathStep.DecodeUnreserved, buffer.Span, out _);
        path = PathSteps.Apply(PathStep.ResolveDots, path, out _);
        if (!ClientPath.SequenceEqual(path))
            Target = string.Concat(path, Query);
        decodedPath = PathSteps.Apply(PathStep.Decode, path, out _).ToString();
    }
}
