using Clarion.Routing.Matching;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Protocols.Http;

/// <summary>The canonical form of an ASP.NET Core request, with access to its current headers.</summary>
/// <param name="target">A valid target in origin form.</param>
internal sealed class RoutableRequest(HttpRequest request, string target)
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
}
