using Clarion.Api;
using Clarion.Api.Authentication;
using Clarion.Api.Authorization;

namespace Clarion.Kubernetes.Client;

/// <summary>Checks bearer tokens with a TokenReview and a SubjectAccessReview.</summary>
public static class TokenReviews
{
    /// <summary>Returns whether the user of a token has the <c>get</c> permission on a non-resource URL.</summary>
    /// <param name="timeout">The timeout of each of the two requests.</param>
    public static async Task<TokenAuthorization> ReviewTokenAsync(
        this KubernetesClient client, string token, string path, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var result = await client.CreateAsync(
            Kinds.TokenReview, new TokenReview() { Spec = new TokenReviewSpec() { Token = token } }, timeout,
            cancellationToken);
        if (!result.TryGet(out var completedReview, out _))
            return TokenAuthorization.ReviewFailed;
        return completedReview.Status is { Authenticated: true, User: { } user }
            ? await ReviewAccessAsync(client, user, path, timeout, cancellationToken)
            : TokenAuthorization.Unauthenticated;
    }

    private static async Task<TokenAuthorization> ReviewAccessAsync(
        KubernetesClient client, UserInfo user, string path, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var review = new SubjectAccessReview
        {
            Spec = new SubjectAccessReviewSpec()
            {
                User = user.Username,
                Uid = user.Uid,
                Groups = user.Groups,
                Extra = user.Extra,
                NonResourceAttributes = new() { Path = path, Verb = "get" },
            },
        };
        var result = await client.CreateAsync(Kinds.SubjectAccessReview, review, timeout, cancellationToken);
        if (!result.TryGet(out var completedReview, out _))
            return TokenAuthorization.ReviewFailed;

        return completedReview.Status?.Allowed == true ? TokenAuthorization.Granted : TokenAuthorization.Forbidden;
    }
}
