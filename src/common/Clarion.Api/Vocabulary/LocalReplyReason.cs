namespace Clarion.Api.Vocabulary;

/// <summary>
/// The reasons for a local reply, which is a response that the proxy generates itself. The values appear in the access
/// log and in traces.
/// </summary>
public static class LocalReplyReason
{
    /// <summary>The request is malformed or ambiguous, and cannot be forwarded safely.</summary>
    public const string BadRequest = "BadRequest";

    /// <summary>The request body exceeds the limit of the route or the Gateway.</summary>
    public const string BodyTooLarge = "BodyTooLarge";

    /// <summary>The client paused its request body for too long, or sent a buffered body too slowly.</summary>
    public const string BodyTimeout = "BodyTimeout";

    /// <summary>The disk has no room for a body that must be buffered, because it has no declared length.</summary>
    public const string BodyBufferFull = "BodyBufferFull";

    /// <summary>No route rule matches the request.</summary>
    public const string NoRoute = "NoRoute";

    /// <summary>A backend could treat the request as one for another rule.</summary>
    public const string AmbiguousRequest = "AmbiguousRequest";

    /// <summary>Matching the request against the rules exceeded the limit for one request.</summary>
    public const string MatchTooExpensive = "MatchTooExpensive";

    /// <summary>Too many requests that are expensive to match are waiting for the routes of one namespace.</summary>
    public const string MatchQueueFull = "MatchQueueFull";

    /// <summary>The client address is outside the allowed source ranges.</summary>
    public const string SourceNotAllowed = "SourceNotAllowed";

    /// <summary>A policy blocks the client's <c>User-Agent</c>.</summary>
    public const string UserAgentBlocked = "UserAgentBlocked";

    /// <summary>The client has exceeded a policy's rate limit.</summary>
    public const string RateLimited = "RateLimited";

    /// <summary>The client has reached a policy's limit on concurrent requests.</summary>
    public const string ConnectionLimited = "ConnectionLimited";

    /// <summary>The password, bearer token or session that a policy requires is missing or invalid.</summary>
    public const string Unauthenticated = "Unauthenticated";

    /// <summary>The proxy has performed a step of the sign-in, or has signed the user out.</summary>
    public const string SignIn = "SignIn";

    /// <summary>The sign-in has expired, was started in another browser, or was declined by the provider.</summary>
    public const string SignInRejected = "SignInRejected";

    /// <summary>The identity provider is unreachable or misconfigured, or returned an invalid response.</summary>
    public const string SignInFailed = "SignInFailed";

    /// <summary>The signed-in user or the bearer token matches no entry of an allow list.</summary>
    public const string UserNotAllowed = "UserNotAllowed";

    /// <summary>Another site has opened a WebSocket with the user's session.</summary>
    public const string OriginNotAllowed = "OriginNotAllowed";

    /// <summary>The client has sent too many wrong passwords or authorization codes.</summary>
    public const string TooManyFailedLogins = "TooManyFailedLogins";

    /// <summary>Too many passwords are waiting for verification.</summary>
    public const string PasswordQueueFull = "PasswordQueueFull";

    /// <summary>The keys for verifying a bearer token could not be loaded.</summary>
    public const string JwksUnavailable = "JwksUnavailable";

    /// <summary>A policy with an access control is invalid or unsupported, so its target fails closed.</summary>
    public const string InvalidPolicy = "InvalidPolicy";

    /// <summary>The client certificate is missing, is invalid or has a subject that is not allowed.</summary>
    public const string ClientCertificateRejected = "ClientCertificateRejected";

    /// <summary>The request arrived on a TLS connection that was established for another listener.</summary>
    public const string Misdirected = "Misdirected";

    /// <summary>A policy configures a fixed response.</summary>
    public const string DirectResponse = "DirectResponse";

    /// <summary>The request was redirected from HTTP to HTTPS.</summary>
    public const string HttpsRedirect = "HttpsRedirect";

    /// <summary>The rule has no valid backend.</summary>
    public const string NoBackend = "NoBackend";

    /// <summary>The backend has no ready endpoint.</summary>
    public const string NoReadyPod = "NoReadyPod";

    /// <summary>The authorization server denied the request, and its response was returned.</summary>
    public const string Denied = "Denied";

    /// <summary>The authorization server is unreachable or returned an invalid response.</summary>
    public const string AuthFailed = "AuthFailed";

    /// <summary>No endpoint accepted a connection, or the last endpoint closed it prematurely.</summary>
    public const string PodFailed = "PodFailed";

    /// <summary>The policy allows none of the protocols to which the client asked to upgrade.</summary>
    public const string UpgradeNotAllowed = "UpgradeNotAllowed";

    /// <summary>The request has returned from a backend that is given by DNS name too many times.</summary>
    public const string LoopDetected = "LoopDetected";

    /// <summary>A timeout of the rule or of its policy expired.</summary>
    public const string TimedOut = "TimedOut";

    /// <summary>The proxy has no capacity left for the request's client, backend or namespace.</summary>
    public const string Overloaded = "Overloaded";

    /// <summary>The request was reset to make room in a full budget.</summary>
    public const string Evicted = "Evicted";

    /// <summary>The request was reset, because it transferred no data within the idle timeout.</summary>
    public const string IdleTimeout = "IdleTimeout";

    /// <summary>The request was reset, because the client accepted no response data within the send timeout.</summary>
    public const string SendTimeout = "SendTimeout";

    /// <summary>A configuration change removed the client's access while the request was in flight.</summary>
    public const string AccessRevoked = "AccessRevoked";

    /// <summary>No rule has served the request in flight for five minutes.</summary>
    public const string RouteRemoved = "RouteRemoved";

    /// <summary>The proxy threw an unexpected exception.</summary>
    public const string Failure = "Failure";
}
