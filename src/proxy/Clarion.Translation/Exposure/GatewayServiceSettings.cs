namespace Clarion.Translation.Exposure;

/// <summary>The settings of a Gateway's Service that come from TrafficPolicies. Null keeps the default.</summary>
/// <param name="SourceRanges">
/// The allowed client ranges. A Service cannot express an empty list, which only the proxies enforce.
/// </param>
public sealed record GatewayServiceSettings(
    IReadOnlyList<Prefix>? SourceRanges = null, string? ExternalTrafficPolicy = null, string? LoadBalancerClass = null);
