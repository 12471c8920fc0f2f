namespace Clarion.Proxy.Protocols.Http;

/// <summary>
/// Identifies the HTTP/1.1 requests after which common servers lose the framing. The proxy sends them with
/// <c>Connection: close</c>, so that the server parses nothing after them and no other request uses the connection.
/// </summary>
internal static class ConnectionReuse
{
    /// <summary>Returns whether a request must be the last one on its connection.</summary>
    /// <param name="isShared">Whether the connection could serve another client afterwards.</param>
    public static bool IsLastRequest(string method, bool hasBody, bool isShared)
    {
        // These methods define no meaning for a body (RFC 9110, section 9.3). A server that leaves the body unread
        // parses it as a request, which has passed no access control.
        var mayIgnoreBody = hasBody && method is "GET" or "HEAD" or "DELETE" or "OPTIONS" or "TRACE";
        // A server that handles HEAD like GET sends a body, which would look like the response to the next client.
        var maySendBody = isShared && method == "HEAD";
        return mayIgnoreBody || maySendBody;
    }
}
