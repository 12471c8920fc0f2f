using Clarion.Routing.Matching;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Protocols.Http;

/// <summary>The canonical form of an ASP.NET Core request, with access to its current headers.</summary>
/// <param name="target">A valid target in origin form.</param>
/// <param name="received">The headers before the proxy has changed any.</param>
internal sealed class RoutableRequest(HttpRequest request, string target, IHeaderDictionary received)
    : CanonicalRequest(request.Method, request.Headers.Host.ToString(), target)
{
    public override bool IsGrpc =>
        request.ContentType?.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase) == true;

    public override bool IsGrpcWeb =>
        request.ContentType?.StartsWith("application/grpc-web", StringComparison.OrdinalIgnoreCase) == true;

    public override string? GetHeader(string name)
    {
        if (!request.Headers.TryGetValue(name, out var values))
            return null;
        return values.Count == 1 ? values[0] : string.Join(',', values.AsEnumerable());
    }

    public override string? GetClientHeader(string name)
    {
        if (received.TryGetValue(name, out var values))
            return values.Count == 1 ? values[0] : string.Join(", ", values.AsEnumerable());

        // The current headers have the spellings with underscores that the host accepts, and those of the proxy.
        return CanonicalHeaderName.IsReserved(name) ? null : GetHeader(name);
    }
}
