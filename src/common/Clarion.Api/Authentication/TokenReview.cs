using Clarion.Api.Meta;

namespace Clarion.Api.Authentication;

/// <summary>authentication.k8s.io/v1 TokenReview: authenticates a bearer token and returns its user.</summary>
public sealed record TokenReview() : ApiObject("authentication.k8s.io/v1", "TokenReview")
{
    public TokenReviewSpec Spec { get; init => field = value ?? new(); } = new();

    public TokenReviewStatus? Status { get; init; }
}

/// <summary>authentication.k8s.io/v1 TokenReview <c>spec</c>.</summary>
/// <param name="Audiences">
/// The token must be valid for one of these audiences. If the list is empty, the API server's audience applies.
/// </param>
public sealed record TokenReviewSpec(string? Token = null, IReadOnlyList<string>? Audiences = null);

/// <summary>authentication.k8s.io/v1 TokenReview <c>status</c>.</summary>
/// <param name="Audiences">The requested audiences for which the token is valid.</param>
public sealed record TokenReviewStatus(
    bool Authenticated = false, UserInfo? User = null, IReadOnlyList<string>? Audiences = null, string? Error = null);

/// <summary>authentication.k8s.io/v1 UserInfo.</summary>
/// <param name="Username">
/// The user name. For a ServiceAccount, it is <c>system:serviceaccount:NAMESPACE:NAME</c>.
/// </param>
/// <param name="Extra">Additional data from the authenticator, such as the pod that the token is bound to.</param>
public sealed record UserInfo(
    string? Username = null,
    string? Uid = null,
    IReadOnlyList<string>? Groups = null,
    IReadOnlyDictionary<string, IReadOnlyList<string>>? Extra = null);
