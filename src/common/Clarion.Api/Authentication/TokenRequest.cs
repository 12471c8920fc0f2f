namespace Clarion.Api.Authentication;

/// <summary>authentication.k8s.io/v1 TokenRequest: requests a token for a ServiceAccount.</summary>
public sealed record TokenRequest
{
    public string ApiVersion { get; init => field = value ?? "authentication.k8s.io/v1"; } = "authentication.k8s.io/v1";

    public string Kind { get; init => field = value ?? "TokenRequest"; } = "TokenRequest";

    public TokenRequestSpec Spec { get; init => field = value ?? new(); } = new();

    public TokenRequestStatus? Status { get; init; }
}

/// <summary>authentication.k8s.io/v1 TokenRequest <c>spec</c>.</summary>
/// <param name="Audiences">The only audiences for which the token is valid.</param>
/// <param name="ExpirationSeconds">The requested lifetime of the token, at least 600 seconds.</param>
public sealed record TokenRequestSpec(IReadOnlyList<string>? Audiences = null, long? ExpirationSeconds = null);

/// <summary>authentication.k8s.io/v1 TokenRequest <c>status</c>.</summary>
public sealed record TokenRequestStatus(string? Token);
