namespace Clarion.Api.Gateways;

/// <summary>
/// gateway.networking.k8s.io/v1 <c>spec.rules[].sessionPersistence</c> of HTTPRoute and GRPCRoute. The fields
/// <c>sessionName</c>, <c>cookieConfig</c> and <c>idleTimeout</c> come from Gateway API versions before v1.7.
/// </summary>
/// <param name="Type">Cookie (the default) or Header.</param>
/// <param name="AbsoluteTimeout">
/// The session lifetime from its first request, such as <c>1h</c>, or null for no limit.
/// </param>
/// <param name="SessionName">The name of the cookie or header.</param>
/// <param name="IdleTimeout">The maximum time between two requests of a session, or null for no limit.</param>
public sealed record SessionPersistence(
    string? Type = null,
    SessionCookie? Cookie = null,
    SessionHeader? Header = null,
    string? AbsoluteTimeout = null,
    string? SessionName = null,
    SessionCookie? CookieConfig = null,
    string? IdleTimeout = null);

/// <summary>The cookie that identifies a persistent session.</summary>
/// <param name="LifetimeType">
/// Session (the default), or Permanent for a cookie that expires at the absolute timeout.
/// </param>
/// <param name="Name">The cookie name. If null, a name is generated.</param>
/// <param name="Path">The cookie path. The default is <c>/</c>.</param>
public sealed record SessionCookie(string? LifetimeType = null, string? Name = null, string? Path = null);

/// <summary>The header that identifies a persistent session.</summary>
public sealed record SessionHeader(string Name);
