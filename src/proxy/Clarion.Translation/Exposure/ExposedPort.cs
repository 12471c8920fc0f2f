using Clarion.Api.Gateways;

namespace Clarion.Translation.Exposure;

/// <summary>A port of a Gateway's Service.</summary>
/// <param name="Protocol">TCP or UDP.</param>
/// <param name="AppProtocol">
/// The port's <c>appProtocol</c>, which determines the request of <c>clarion check</c>. It is null for UDP.
/// </param>
public readonly record struct ExposedPort(int Number, string Protocol, string? AppProtocol)
{
    /// <summary>The port's name in the Service and its EndpointSlices.</summary>
    internal string Name { get; init; } = Protocol == "UDP" ? $"p{Number}-udp" : $"p{Number}";

    /// <summary>Returns the distinct ports of the given listeners, sorted by number and protocol.</summary>
    public static IEnumerable<ExposedPort> FromListeners(IEnumerable<Listener> listeners) => listeners
        .Select(FromListener)
        .DistinctBy(port => (port.Number, port.Protocol))
        .OrderBy(port => port.Number).ThenBy(port => port.Protocol, StringComparer.Ordinal);

    /// <summary>
    /// Parses the port number from a <see cref="Name"/>. Returns null if the name has another format.
    /// </summary>
    internal static int? ParseNumber(string? name) =>
        name is ['p', .. var suffix] && int.TryParse(suffix.Split('-')[0], out var number) ? number : null;

    private static ExposedPort FromListener(Listener listener) => listener.Protocol switch
    {
        "UDP" => new ExposedPort(listener.Port, "UDP", AppProtocol: null),
        "HTTP" => new ExposedPort(listener.Port, "TCP", "http"),
        "HTTPS" or "TLS" => new ExposedPort(listener.Port, "TCP", "tls"),
        _ => new ExposedPort(listener.Port, "TCP", "tcp"),
    };
}
