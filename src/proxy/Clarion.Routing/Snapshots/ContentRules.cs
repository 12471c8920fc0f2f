using System.Text.Json.Serialization;
using Clarion.Api.Gateways;

namespace Clarion.Routing.Snapshots;

/// <summary>Replaces the path of a request if a regular expression matches any part of it.</summary>
/// <param name="Pattern">The expression, in the syntax of route matches. It can use anchors.</param>
/// <param name="Replacement">
/// The complete new path, in which <c>$1</c> to <c>$9</c> stand for the capture groups. It can include a query, to
/// which the request's query is appended unless the replacement ends with a question mark.
/// </param>
public sealed record RegexRewriteRule(string Pattern, string Replacement);

/// <summary>The <c>rewrite</c> and <c>return</c> directives of one snippet, in the order in which they run.</summary>
/// <param name="Route">The route to whose requests the block applies, or null for all requests.</param>
public sealed record RewriteBlock(IReadOnlyList<RewriteStep> Steps, RouteId? Route = null);

/// <summary>A step of a <see cref="RewriteBlock"/>, which has no effect unless its pattern matches.</summary>
/// <param name="IsLast">Whether the remaining steps of the block are skipped.</param>
/// <param name="Response">The rule without a backend that responds instead of the rewrite, or null.</param>
public sealed record RewriteStep(RegexRewriteRule Rewrite, bool IsLast = false, HttpRule? Response = null)
{
    /// <summary>The condition that a request must also meet, or null.</summary>
    public RequestCondition? Condition { get; init; }

    /// <summary>Whether only the backend gets the new path, and the old one still selects the rule.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsRule { get; init; }
}

/// <summary>The condition of nginx's <c>if</c>.</summary>
/// <param name="Match">The value, or an expression for the whole value. Its name is that of a header, or empty.</param>
/// <param name="Denies">Whether the step rejects the request, so that another spelling must not avoid it.</param>
public sealed record RequestCondition(
    ConditionSource Source, HttpValueMatch Match, bool IsNegated = false, bool Denies = false);

/// <summary>The parts of a request that a <see cref="RequestCondition"/> can test.</summary>
public enum ConditionSource
{
    /// <summary>The host in lowercase, without a port.</summary>
    Host,

    /// <summary>The canonical path after the earlier rewrites.</summary>
    Path,

    /// <summary>The path and query as the client sent them.</summary>
    RequestUri,

    Method,

    /// <summary>A header as the client sent it. A missing header is empty.</summary>
    Header,
}

/// <summary>The settings of nginx's <c>sub_filter</c>. A null property keeps the value of a broader policy.</summary>
/// <param name="Replacements">The texts to replace in response bodies, ignoring the case of ASCII letters.</param>
/// <param name="IsOnce">Whether each text is replaced only once, which is the default.</param>
/// <param name="ContentTypes">The media types in addition to <c>text/html</c>. <c>*/*</c> stands for all.</param>
public sealed record SubstitutionRule(
    IReadOnlyList<TextReplacement>? Replacements = null, bool? IsOnce = null,
    IReadOnlyList<string>? ContentTypes = null)
{
    /// <summary>The limit on the size of a text to find, in bytes. It is also the most that is held back.</summary>
    public const int MaxSearchBytes = 1_024;
}

/// <summary>A text, which is not empty, and its replacement.</summary>
public sealed record TextReplacement(string From, string To);

/// <summary>Redirects a request if a regular expression matches any part of its path.</summary>
/// <param name="Pattern">The expression, in the syntax of route matches. It can use anchors.</param>
/// <param name="Location">
/// An absolute URL or a path, with capture groups and a query as in <see cref="RegexRewriteRule.Replacement"/>. It can
/// also contain <c>$request_uri</c>, start with <c>$scheme://</c>, and have <c>$host</c> in its host.
/// </param>
/// <param name="StatusCode">301, 302, 303, 307 or 308.</param>
public sealed record RegexRedirectRule(string Pattern, string Location, int StatusCode = 302);

/// <summary>A response that the proxy sends instead of forwarding the request.</summary>
/// <param name="StatusCode">The status code, from 200 to 599.</param>
/// <param name="Content">The body, or null for none.</param>
public sealed record DirectResponseRule(int StatusCode, ResponseContent? Content = null);

/// <summary>Replaces the body of error responses, both from backends and from the proxy itself.</summary>
/// <param name="StatusCodes">The status codes to replace, from 400 to 599.</param>
public sealed record ErrorPageRule(IReadOnlyList<int> StatusCodes, ResponseContent Content);

/// <summary>The source of a response body. Exactly one of the body and the backend is set.</summary>
/// <param name="Body">The text of the body, which is sent as UTF-8.</param>
/// <param name="ContentType">The <c>Content-Type</c> of the text.</param>
/// <param name="Backend">A server that provides the body.</param>
/// <param name="Path">The path to request from that server.</param>
public sealed record ResponseContent(
    string? Body = null, string ContentType = "text/plain; charset=utf-8", BackendId? Backend = null, string Path = "/")
{
    /// <summary>Whether the server speaks HTTP/2 instead of HTTP/1.1.</summary>
    public bool UsesHttp2 { get; init; }
}

/// <summary>The settings for compressing responses with gzip or Brotli.</summary>
/// <param name="ContentTypes">
/// The media types to compress, such as <c>application/json</c> or <c>text/*</c>, or null for the common text types.
/// </param>
/// <param name="MinBytes">The size below which a response of known length is not compressed.</param>
public sealed record CompressionRule(IReadOnlyList<string>? ContentTypes = null, int MinBytes = 1024);
