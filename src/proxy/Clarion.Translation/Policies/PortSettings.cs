using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Policies;

/// <summary>The validated settings of a TrafficPolicy that belong to a <see cref="GatewayPort"/>.</summary>
/// <param name="TrustedProxies">The ranges of the trusted proxies, or null if there are none.</param>
internal sealed record PortSettings(
    int? MaxHeaderBytes,
    bool AllowsUnderscores,
    IReadOnlyList<Prefix>? TrustedProxies,
    string? ClientIPHeader,
    ProxyProtocolMode ProxyProtocol,
    bool TrustsForwardedHost,
    ListenerCertificate? DefaultCertificate);
