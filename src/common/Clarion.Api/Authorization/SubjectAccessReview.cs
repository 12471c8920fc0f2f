using Clarion.Api.Meta;

namespace Clarion.Api.Authorization;

/// <summary>authorization.k8s.io/v1 SubjectAccessReview: checks whether a user may perform an action.</summary>
public sealed record SubjectAccessReview() : ApiObject("authorization.k8s.io/v1", "SubjectAccessReview")
{
    public SubjectAccessReviewSpec Spec { get; init => field = value ?? new(); } = new();

    public SubjectAccessReviewStatus? Status { get; init; }
}

/// <summary>
/// authorization.k8s.io/v1 SubjectAccessReview <c>spec</c>: the user, as returned by a TokenReview, and the action.
/// </summary>
public sealed record SubjectAccessReviewSpec(
    string? User = null,
    string? Uid = null,
    IReadOnlyList<string>? Groups = null,
    IReadOnlyDictionary<string, IReadOnlyList<string>>? Extra = null,
    NonResourceAttributes? NonResourceAttributes = null,
    ResourceAttributes? ResourceAttributes = null);

/// <summary>authorization.k8s.io/v1 ResourceAttributes, for a resource of the core API group.</summary>
public sealed record ResourceAttributes(string? Namespace = null, string? Verb = null, string? Resource = null);

/// <summary>authorization.k8s.io/v1 NonResourceAttributes.</summary>
/// <param name="Path">The URL path, for example <c>/metrics</c>.</param>
/// <param name="Verb">The HTTP method in lowercase.</param>
public sealed record NonResourceAttributes(string? Path = null, string? Verb = null);

/// <summary>authorization.k8s.io/v1 SubjectAccessReview <c>status</c>.</summary>
public sealed record SubjectAccessReviewStatus(bool Allowed = false);
