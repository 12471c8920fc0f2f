namespace Clarion.Proxy.Protocols.Http;

/// <summary>The rules for creating, changing or forwarding a response body.</summary>
internal static class ContentRules
{
    /// <summary>Returns whether a response with a status code can have a body (RFC 9110, section 15).</summary>
    public static bool AllowsBody(int status) => status is >= 200 and not (204 or 205 or 304);

    /// <summary>Returns whether a content type is that of gRPC or one of its variants, such as gRPC-Web.</summary>
    public static bool IsGrpc(ReadOnlySpan<char> contentType) =>
        contentType.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase);
}
