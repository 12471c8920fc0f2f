using Clarion.Api.Authentication;
using Clarion.Kubernetes.Client;
using Clarion.Speaker.Views;

namespace Clarion.Sessions;

/// <summary>The ServiceAccount token that authenticates the CLI's queries to the speakers.</summary>
internal sealed record ViewerToken(string Value, DateTimeOffset IssuedAt)
{
    /// <summary>The shortest token lifetime that the API server allows.</summary>
    private const int LifetimeSeconds = 600;

    /// <summary>
    /// How long a token is reused. Each new token causes a TokenReview on every node, so tokens are cached. The limit
    /// is short because a token stops working when its ServiceAccount is deleted.
    /// </summary>
    private static readonly TimeSpan MaxReuseAge = TimeSpan.FromMinutes(1);

    public static async Task<ApiResult<string>> GetAsync(ClusterSession session, CancellationToken cancellationToken)
    {
        var now = session.Time.GetUtcNow();
        if (session.ViewerToken is { } cached && now - cached.IssuedAt < MaxReuseAge)
            return ApiResult<string>.Success(cached.Value);
        var tokenRequest = new TokenRequest
        {
            Spec = new TokenRequestSpec
            {
                Audiences = [ViewerAuthorizer.Audience],
                ExpirationSeconds = LifetimeSeconds,
            },
        };
        var result = await session.Client.RequestTokenAsync(
            new Api.Meta.ObjectKey(session.Namespace, ViewerAuthorizer.ServiceAccount), tokenRequest,
            cancellationToken);
        if (!result.TryGet(out var request, out var error) || request.Status?.Token is not { } token)
            return ApiResult<string>.Failure(
                error ?? new ApiError(ApiErrorReason.Unreadable, 0, "the API server issued no token"));
        session.ViewerToken = new(token, now);
        return ApiResult<string>.Success(token);
    }
}
