using System.Globalization;

namespace Clarion.Routing.Snapshots;

/// <summary>
/// A server whose addresses the proxies resolve. It is the only entry of its backend in
/// <see cref="RoutingSnapshot.Endpoints"/>, in the format <c>dns:HOST:PORT</c>.
/// </summary>
/// <param name="Host">A lowercase DNS name without a trailing dot, or an IP address without brackets.</param>
public sealed record ExternalEndpoint(string Host, int Port)
{
    private const string Scheme = "dns:";

    /// <summary>Returns the external endpoint of a backend, or null if the backend has ordinary endpoints.</summary>
    public static ExternalEndpoint? Find(IReadOnlyList<string> endpoints)
    {
        if (endpoints is not [var text] || !text.StartsWith(Scheme, StringComparison.Ordinal))
            return null;
        var colon = text.LastIndexOf(':');
        return colon >= Scheme.Length
            && ushort.TryParse(text.AsSpan(colon + 1), CultureInfo.InvariantCulture, out var port)
            ? new ExternalEndpoint(text[Scheme.Length..colon], port)
            : null;
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Scheme}{Host}:{Port}");
}
