using Clarion.Api.Schema;

namespace Clarion.Api.Policies;

/// <summary>The settings for compressing responses.</summary>
/// <param name="ContentTypes">
/// The media types to compress, such as application/json or text/*. Defaults to the common text types.
/// </param>
/// <param name="MinSize">The size below which a response is not compressed. Defaults to 1Ki.</param>
public sealed record CompressionPolicy(
    [property: Items(1, 64, MaxItemLength = 128)] IReadOnlyList<string>? ContentTypes = null,
    [property: Length(1, 16), Rule(1, PolicyRules.Size, PolicyRules.SizeMessage)] string? MinSize = null);

/// <summary>A rewrite of the request path.</summary>
/// <param name="Pattern">A regular expression in RE2 syntax. It can match any part of the path.</param>
/// <param name="Replacement">
/// The complete new path, in which $1 to $9 stand for the capture groups. It can include a query. The request's query
/// is appended unless the replacement ends with a question mark.
/// </param>
public sealed record RegexRewritePolicy(
    [property: Required, Length(1, 1_024)] string Pattern = "",
    [property: Required, Length(1, 1_024), Rule(1, PolicyRules.Path, PolicyRules.PathMessage)] string Replacement = "");

/// <summary>A redirect that depends on the request path.</summary>
/// <param name="Pattern">A regular expression in RE2 syntax. It can match any part of the path.</param>
/// <param name="Location">
/// The URL or path to redirect to, in which $1 to $9 stand for the capture groups. The request's query is appended
/// unless the location ends with a question mark.
/// </param>
/// <param name="StatusCode">The status code of the redirect. Defaults to 302.</param>
public sealed record RegexRedirectPolicy(
    [property: Required, Length(1, 1_024)] string Pattern = "",
    [property: Required, Length(1, 2_048), Rule(1, PolicyRules.UrlOrPath, PolicyRules.UrlOrPathMessage)]
    string Location = "",
    [property: Rule(1, "self in [301, 302, 303, 307, 308]", "must be 301, 302, 303, 307 or 308")]
    int? StatusCode = null);

/// <summary>The body for some error responses.</summary>
/// <param name="StatusCodes">The status codes whose responses get the body.</param>
/// <param name="Body">The source of the body.</param>
public sealed record ErrorPagePolicy(
    [property: Required, Items(1, 200), Rule(1, "self >= 400 && self <= 599", "must be from 400 to 599")]
    IReadOnlyList<int>? StatusCodes = null,
    [property: Required] ResponseBodySource? Body = null);

/// <summary>A response that the proxy sends itself.</summary>
/// <param name="StatusCode">The status code of the response.</param>
/// <param name="Body">The source of the body. By default, the body is empty.</param>
public sealed record DirectResponsePolicy(
    [property: Required, Between(200, 599)] int StatusCode = 0, ResponseBodySource? Body = null);

/// <summary>The source of a response body.</summary>
/// <param name="Inline">The text of the body.</param>
/// <param name="ConfigMapRef">The ConfigMap entry that contains the text, which can have up to 256 KiB.</param>
/// <param name="BackendRef">The Service that provides the body.</param>
/// <param name="ContentType">The Content-Type of the text. Defaults to text/plain; charset=utf-8.</param>
/// <param name="Path">The path to request from the Service. Defaults to /.</param>
[Rule(1, "[has(self.inline), has(self.configMapRef), has(self.backendRef)].exists_one(isSet, isSet)",
    "must have exactly one of inline, configMapRef and backendRef")]
[Rule(2, "has(self.backendRef) ? !has(self.contentType) : !has(self.path)",
    "path requires backendRef, and contentType requires inline or configMapRef")]
public sealed record ResponseBodySource(
    [property: Length(0, 65_536)] string? Inline = null,
    PolicyConfigMapReference? ConfigMapRef = null,
    PolicyServiceReference? BackendRef = null,
    [property: Length(1, 256)] string? ContentType = null,
    [property: Length(1, 1_024), Rule(1, PolicyRules.Path, PolicyRules.PathMessage)] string? Path = null);

/// <summary>The changes to request and response headers.</summary>
/// <param name="Request">The changes to the headers of requests to backends.</param>
/// <param name="Response">The changes to the headers of responses to clients.</param>
/// <param name="Hsts">Sets the Strict-Transport-Security response header (HSTS).</param>
/// <param name="AllowUnderscores">
/// Whether clients can send header names with underscores, or with other punctuation than hyphens. By default, these
/// headers are dropped. For Gateways and listeners only.
/// </param>
/// <param name="Preserve">
/// The request headers that the backend receives as the client sent them, for a login server that other proxies query.
/// Each name starts with X-Original- or X-Forwarded-, or is Proxy-Authorization. Any client can forge the values.
/// </param>
public sealed record HeadersPolicy(
    HeaderChanges? Request = null, HeaderChanges? Response = null, HstsPolicy? Hsts = null,
    bool? AllowUnderscores = null,
    [property: Items(1, 16, MaxItemLength = 64), Rule(1, PolicyRules.HeaderName, PolicyRules.HeaderNameMessage)]
    IReadOnlyList<string>? Preserve = null);

/// <summary>The changes to the headers of a message.</summary>
/// <param name="Set">The headers to set. Existing values are replaced.</param>
/// <param name="Add">The headers to add. Existing values are kept.</param>
/// <param name="Remove">The names of the headers to remove.</param>
public sealed record HeaderChanges(
    [property: Items(1, 32)] IReadOnlyList<PolicyHeader>? Set = null,
    [property: Items(1, 32)] IReadOnlyList<PolicyHeader>? Add = null,
    [property: Items(1, 32, MaxItemLength = 256), Rule(1, PolicyRules.HeaderName, PolicyRules.HeaderNameMessage)]
    IReadOnlyList<string>? Remove = null);

/// <summary>A header name and value.</summary>
/// <param name="Name">The name of the header.</param>
/// <param name="Value">The value, in printable ASCII characters.</param>
public sealed record PolicyHeader(
    [property: Required, Length(1, 256), Rule(1, PolicyRules.HeaderName, PolicyRules.HeaderNameMessage)]
    string Name = "",
    [property: Required, Length(1, 4_096)] string Value = "");

/// <summary>The settings for HTTP Strict Transport Security (RFC 6797).</summary>
/// <param name="MaxAgeSeconds">How long browsers use only HTTPS for the host. Defaults to 31536000, one year.</param>
/// <param name="IncludeSubdomains">Whether the header also applies to all subdomains.</param>
/// <param name="Preload">Whether the host may be added to the preload lists of browsers.</param>
public sealed record HstsPolicy(
    [property: Between(0, int.MaxValue)] int? MaxAgeSeconds = null,
    bool? IncludeSubdomains = null,
    bool? Preload = null);
