using System.Text.Unicode;
using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Filters.Access.ExternalAuth;

/// <summary>
/// Serializes an Envoy ext_authz <c>CheckRequest</c> (envoy/service/auth/v3/external_auth.proto). The numeric literals
/// are protobuf field numbers from attribute_context.proto.
/// </summary>
internal static class CheckRequest
{
    /// <param name="allowedHeaders">The request headers to send. An empty list sends all headers.</param>
    /// <param name="body">The request body, or an empty array if there is none or it is not forwarded.</param>
    public static byte[] Serialize(Exchange exchange, IReadOnlyList<string> allowedHeaders, byte[] body)
    {
        var context = exchange.Context;
        var request = exchange.Context.Request;
        var http = new ProtobufWriter().Add(2, request.Method);
        var headers = request.Headers.ToList();
        if (exchange.ProxyAuthorization.Count > 0)
            headers.Add(KeyValuePair.Create("Proxy-Authorization", exchange.ProxyAuthorization));
        foreach (var (name, values) in headers)
        {
            if (allowedHeaders.Count == 0 || allowedHeaders.Contains(name, StringComparer.OrdinalIgnoreCase))
                http.Add(3, new ProtobufWriter().Add(1, name.ToLowerInvariant()).Add(2, string.Join(',', [.. values])));
        }

        http.Add(4, exchange.Target).Add(5, request.Headers.Host.ToString()).Add(6, request.Scheme)
            .Add(9, (ulong)(request.ContentLength ?? -1)).Add(10, request.Protocol)
            .Add(Utf8.IsValid(body) ? 11 : 12, body);
        var client = new ProtobufWriter().Add(1, new ProtobufWriter().Add(2, exchange.Client.Text)
            .Add(3, (ulong)context.Connection.RemotePort));
        var time = new ProtobufWriter().Add(1, (ulong)exchange.Time.GetUtcNow().ToUnixTimeSeconds());
        var attributes = new ProtobufWriter().Add(1, new ProtobufWriter().Add(1, client))
            .Add(4, new ProtobufWriter().Add(1, time).Add(2, http));
        return new ProtobufWriter().Add(1, attributes).ToArray();
    }
}
