using System.Security.Cryptography;
using System.Text;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Views;
using Clarion.Distribution;
using Clarion.Distribution.Server;
using Clarion.Kubernetes.Client;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.GatewayController;

/// <summary>
/// Fills and rotates the two Secrets for mutual TLS between controllers and proxies. One holds the CAs and is read only
/// by controllers. The other holds the proxies' credentials and is mounted into the proxy pods. Every replica runs the
/// provisioner. Each write has a resourceVersion precondition, so one replica wins and the others use its result. A
/// third Secret holds the token with which the CLI queries the controllers and the proxies.
/// </summary>
internal sealed class ProxyCredentialProvisioner(
    KubernetesClient client, string gatewayNamespace, TimeProvider time, ILogger logger)
{
    public const string AuthoritySecretName = IngressNames.AuthoritySecret;

    public const string ProxySecretName = "clarion-gateway-proxy";

    /// <summary>How often the Secrets are read. This is shorter than the time that a kubelet takes to notice.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(15);

    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));

    private readonly ErrorThrottle readErrors = new(time, logger);
    private byte[]? signingKey;
    private string? lastError;
    private volatile byte[]? viewerTokenHash;
    private volatile byte[]? sessionSecret;

    public ServerCredentials Server { get; } = new(time);

    /// <summary>The hash of the CLI's token, or null until the credentials are loaded.</summary>
    public byte[]? ViewerTokenHash => viewerTokenHash;

    /// <summary>The secret from which the keys of sign-ins are derived, or null until it is loaded.</summary>
    public byte[]? SessionSecret => sessionSecret;

    /// <summary>The reason why the credentials have never been loaded, or null once they are.</summary>
    public string? NotReadyReason =>
        Server.Loaded.IsCompleted ? null : Volatile.Read(ref lastError) ?? $"waiting for Secret {AuthoritySecretName}";

    /// <summary>Keeps the credentials up to date until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var failures = 0;
        while (true)
        {
            var error = await ReconcileAsync(cancellationToken);
            var hasLostRace = error?.Reason is ApiErrorReason.Conflict or ApiErrorReason.AlreadyExists;
            if (error is not null && !hasLostRace && error.Message != lastError)
                Log.CredentialUpdateFailed(logger, error.Message);
            Volatile.Write(ref lastError, error?.Message);
            failures = error is null ? 0 : failures + 1;
            await Task.Delay(error is null ? CheckInterval : Backoff.GetDelay(failures - 1), time, cancellationToken);
        }
    }

    /// <summary>Waits for the credentials, and returns a function that signs a string with HMAC-SHA256.</summary>
    public async Task<Func<string, string>> CreateSignerAsync(CancellationToken cancellationToken)
    {
        await Server.Loaded.WaitAsync(cancellationToken);
        var key = signingKey!;
        return text => Convert.ToHexStringLower(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text)));
    }

    /// <summary>Updates the Secrets and <see cref="Server"/> once.</summary>
    /// <returns>The error of the first request that failed, or null.</returns>
    internal async Task<ApiError?> ReconcileAsync(CancellationToken cancellationToken)
    {
        // Read the proxies' Secret first. If another replica replaces the CAs and that Secret after this read, the
        // precondition keeps this replica from restoring the old CAs in it.
        var (proxySecret, proxyError) = await ReadAsync(ProxySecretName, cancellationToken);
        if (proxyError is not null)
            return proxyError;
        var (authoritySecret, error) = await ReadAsync(AuthoritySecretName, cancellationToken);
        if (error is not null)
            return error;

        var authority = ProxyAuthority.Renew(
            authoritySecret, signingKey, time.GetUtcNow(), cause => LogUnreadable(AuthoritySecretName, cause));
        var data = authority.GetAuthorityData(authoritySecret, cause => LogUnreadable(AuthoritySecretName, cause));
        error = await WriteAsync(AuthoritySecretName, authoritySecret, data, cancellationToken);
        if (error is not null)
            return error;

        signingKey ??= authority.SigningKey;
        sessionSecret ??= authority.GetSessionSecret();
        viewerTokenHash = ProxyTrust.HashToken(authority.GetViewerToken());
        Server.Update(authority.Issuer, authority.TrustedCas);
        var proxyData = authority.GetProxyData(proxySecret, cause => LogUnreadable(ProxySecretName, cause));
        return await WriteAsync(ProxySecretName, proxySecret, proxyData, cancellationToken)
            ?? await WriteViewerTokenAsync(authority, cancellationToken);
    }

    private void LogUnreadable(string secretName, string cause)
    {
        if (readErrors.ShouldLog($"{secretName} {cause}"))
            Log.StoredCertificateUnreadable(logger, gatewayNamespace, secretName, cause);
    }

    private async Task<ApiError?> WriteViewerTokenAsync(ProxyAuthority authority, CancellationToken cancellationToken)
    {
        var (secret, error) = await ReadAsync(ProxyFailuresView.TokenSecret, cancellationToken);
        return error
            ?? await WriteAsync(ProxyFailuresView.TokenSecret, secret, authority.GetViewerData(), cancellationToken);
    }

    /// <summary>Reads a Secret. A missing Secret is not an error.</summary>
    private async Task<(Secret? Secret, ApiError? Error)> ReadAsync(string name, CancellationToken cancellationToken)
    {
        var result = await client.GetAsync(Kinds.Secret, new ObjectKey(gatewayNamespace, name), cancellationToken);
        if (result.TryGet(out var secret, out var error))
            return (secret, null);
        return (null, error.Reason == ApiErrorReason.NotFound ? null : error);
    }

    private async Task<ApiError?> WriteAsync(
        string name, Secret? secret, Dictionary<string, string> data, CancellationToken cancellationToken)
    {
        if (data.All(entry => secret?.Data?.GetValueOrDefault(entry.Key) == entry.Value))
            return null;
        var result =
            await client.FillSecretAsync(new ObjectKey(gatewayNamespace, name), secret, data, cancellationToken);
        if (result.IsSuccess)
            Log.CredentialsStored(logger, gatewayNamespace, name);
        return result.Error;
    }
}
