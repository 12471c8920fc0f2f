namespace Clarion.Api.Authentication;

/// <summary>The result of authorizing a token.</summary>
public enum TokenAuthorization
{
    Granted,

    /// <summary>The token is missing, invalid or not intended for this endpoint.</summary>
    Unauthenticated,

    /// <summary>The user is authenticated but lacks the required permission.</summary>
    Forbidden,

    /// <summary>The rate limit for reviews was exceeded. A later attempt may succeed.</summary>
    RateLimited,

    /// <summary>The API server could not review the token.</summary>
    ReviewFailed,
}
