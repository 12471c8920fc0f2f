using Clarion.Api.Authentication;
using Microsoft.AspNetCore.Http;

namespace Clarion.Hosting.Http;

/// <summary>Checks with the API server whether the user of a token may get a non-resource URL.</summary>
public delegate Task<TokenAuthorization> TokenReviewer(
    string token, string path, TimeSpan timeout, CancellationToken cancellationToken);

/// <summary>
/// Authorizes clients whose bearer token has the <c>get</c> permission on the non-resource URL <c>/metrics</c>, as
/// Kubernetes components do.
/// </summary>
public sealed class MetricsAuthorizer(TokenReviewer review, TimeProvider time) : TokenAuthorizer(time)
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

    protected override Task<TokenAuthorization> ReviewAsync(string token, CancellationToken cancellationToken) =>
        review(token, MetricsServer.Path, ReviewTimeout, cancellationToken);
}
