using Clarion.Api;
using Clarion.Api.Authentication;
using Clarion.Api.Authorization;
using Clarion.Kubernetes.Client;
using Microsoft.AspNetCore.Http;

namespace Clarion.Hosting.Http;

/// <summary>
/// Authorizes clients whose bearer token has the <c>get</c> permission on the non-resource URL <c>/metrics</c>, as
/// Kubernetes components do. The check uses a TokenReview and a SubjectAccessReview.
/// </summary>
internal sealed class MetricsAuthorizer(KubernetesClient client, TimeProvider time) : TokenAuthorizer(time)
{
    private const string Scheme = "Bearer ";

    public override string Requirement =>
        "the Authorization header must contain the bearer token of a user with \"get\" permission on the non-resource "
        + $"URL {MetricsServer.Path}; grant it with a ClusterRole";

    public override string GetToken(IHeaderDictionary headers)
    {
        var value = headers.Authorization.ToString();
        return value.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? value[Scheme.Length..].Trim() : "";
    }

    protected override async Task<TokenAuthorization> ReviewAsync(string token, CancellationToken cancellationToken)
    {
        var result = await client.CreateAsync(
            Kinds.TokenReview, new TokenReview() { Spec = new TokenReviewSpec() { Token = token } }, ReviewTimeout,
            cancellationToken);
        if (!result.TryGet(out var completedReview, out _))
            return TokenAuthorization.ReviewFailed;
        return completedReview.Status is { Authenticated: true, User: { } user }
            ? await ReviewAccessAsync(user, cancellationToken) : TokenAuthorization.Unauthenticated;
    }

    private async Task<TokenAuthorization> ReviewAccessAsync(UserInfo user, CancellationToken cancellationToken)
    {
        var review = new SubjectAccessReview
        {
            Spec = new SubjectAccessReviewSpec()
            {
                User = user.Username,
                Uid = user.Uid,
                Groups = user.Groups,
                Extra = user.Extra,
                NonResourceAttributes = new() { Path = MetricsServer.Path, Verb = "get" },
            },
        };
        var result = await client.CreateAsync(Kinds.SubjectAccessReview, review, ReviewTimeout, cancellationToken);
        if (!result.TryGet(out var completedReview, out _))
            return TokenAuthorization.ReviewFailed;

        return completedReview.Status?.Allowed == true ? TokenAuthorization.Granted : TokenAuthorization.Forbidden;
    }
}
