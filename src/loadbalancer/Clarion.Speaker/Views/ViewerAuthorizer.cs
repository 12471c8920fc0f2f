using Clarion.Api;
using Clarion.Api.Authentication;
using Clarion.Hosting.Http;
using Clarion.Kubernetes.Client;
using Microsoft.AspNetCore.Http;

namespace Clarion.Speaker.Views;

/// <summary>
/// Authorizes only tokens of the ServiceAccount <c>clarion-viewer</c> that were issued for the audience <c>clarion</c>.
/// </summary>
/// <param name="ownNamespace">The namespace of the ServiceAccount.</param>
public sealed class ViewerAuthorizer(KubernetesClient client, string ownNamespace, TimeProvider time)
    : TokenAuthorizer(time)
{
    /// <summary>The ServiceAccount whose tokens are accepted.</summary>
    public const string ServiceAccount = "clarion-viewer";

    /// <summary>The required token audience. Tokens that were issued for other purposes are rejected.</summary>
    public const string Audience = "clarion";

    public override string Requirement =>
        $"header {ViewerTokenHeader} must contain a token for ServiceAccount {ServiceAccount}, audience {Audience}";

    public override string GetToken(IHeaderDictionary headers) => headers[ViewerTokenHeader].ToString();

    protected override async Task<TokenAuthorization> ReviewAsync(string token, CancellationToken cancellationToken)
    {
        var review = new TokenReview { Spec = new TokenReviewSpec() { Token = token, Audiences = [Audience] } };
        var result = await client.CreateAsync(Kinds.TokenReview, review, ReviewTimeout, cancellationToken);
        if (!result.TryGet(out var completedReview, out _))
            return TokenAuthorization.ReviewFailed;

        return IsViewer(completedReview.Status) ? TokenAuthorization.Granted : TokenAuthorization.Unauthenticated;
    }

    private bool IsViewer(TokenReviewStatus? status) => status is { Authenticated: true }
        && status.Audiences?.Contains(Audience) == true
        && status.User?.Username == $"system:serviceaccount:{ownNamespace}:{ServiceAccount}";
}
