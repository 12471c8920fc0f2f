using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Admission;
using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.Webhook;

/// <summary>
/// Keeps a valid certificate in the webhook's Secret and publishes it in the <c>caBundle</c> of the
/// ValidatingWebhookConfiguration. It runs on every controller, including standbys. Each write has a resourceVersion
/// precondition, so one controller wins and the others use its certificate.
/// </summary>
internal sealed class WebhookCertificateReconciler(
    KubernetesClient client, string ns, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// The delay between writes. It also applies after successful writes, because MetalLB's controller or a GitOps tool
    /// may revert each one immediately.
    /// </summary>
    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(30));

    private readonly string host = $"{WebhookNames.Service}.{ns}.svc";

    private readonly Informer<Secret> secrets = new(
        client, Kinds.Secret, new InformerScope(ns, FieldSelector: $"metadata.name={WebhookNames.Secret}"), time,
        logger);

    private readonly Informer<ValidatingWebhookConfiguration> configurations = new(
        client, Kinds.ValidatingWebhookConfiguration,
        InformerScope.All with { FieldSelector = $"metadata.name={WebhookNames.Configuration}" }, time, logger);

    private (Secret? Secret, WebhookCertificate? Certificate) stored;
    private X509Certificate2? servingCertificate;
    private ApiErrorReason? lastErrorReason;
    private LoopSignal? signal;

    /// <summary>Gets the informers that the caller must run alongside <see cref="RunAsync"/>.</summary>
    public IEnumerable<IInformer> Informers => [secrets, configurations];

    /// <summary>
    /// Gets the newest certificate that the API server trusts, or null if there is none yet. It is safe to read from
    /// any thread.
    /// </summary>
    public X509Certificate2? ServingCertificate => Volatile.Read(ref servingCertificate);

    public Instant? LastIteration => Volatile.Read(ref signal)?.LastIteration;

    /// <summary>Runs until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var loopSignal = new LoopSignal(time);
        Volatile.Write(ref signal, loopSignal);
        using var changes = new ChangeDetector(loopSignal.Set);
        changes.Watch(secrets);
        changes.Watch(configurations);
        var recentWrites = 0;
        var nextAttempt = Instant.Now(time);
        while (true)
        {
            changes.ConsumeChanges();
            var write = secrets.IsSynced && configurations.IsSynced ? Reconcile() : null;
            var now = Instant.Now(time);
            if (write is not null && now >= nextAttempt)
            {
                recentWrites = now - nextAttempt > Backoff.MaxDelay ? 0 : recentWrites + 1;
                LogIfNewError(await loopSignal.WaitWithHeartbeatAsync(write(cancellationToken), cancellationToken));
                nextAttempt = Instant.Now(time) + Backoff.GetDelay(recentWrites);
            }

            await loopSignal.WaitAsync(write is null ? null : nextAttempt, cancellationToken);
        }
    }

    /// <summary>
    /// Loads the stored certificate and returns the next required write, or null if everything is up to date.
    /// </summary>
    private Func<CancellationToken, Task<ApiError?>>? Reconcile()
    {
        var secret = secrets.Store.Objects.FirstOrDefault();
        if (!ReferenceEquals(secret, stored.Secret))
            stored = (secret, WebhookCertificate.Read(secret, host));
        if (stored.Certificate is not { } certificate || certificate.NeedsRenewal(time.GetUtcNow()))
            return RenewAsync;
        var configuration = configurations.Store.Objects.FirstOrDefault();
        if (GetOwnWebhooks(configuration).Any(webhook => webhook.ClientConfig!.CaBundle != certificate.CaBundle))
            return token => PublishCaBundleAsync(configuration!, certificate.CaBundle, token);
        // Do not dispose the previous certificate, because a TLS handshake may still be using it.
        Volatile.Write(ref servingCertificate, certificate.ServingCertificate);
        return null;
    }

    private IEnumerable<ValidatingWebhook> GetOwnWebhooks(ValidatingWebhookConfiguration? configuration) =>
        (configuration?.Webhooks ?? [])
            .Where(webhook => webhook.ClientConfig?.Service == new WebhookService(ns, WebhookNames.Service));

    private async Task<ApiError?> RenewAsync(CancellationToken cancellationToken)
    {
        var result = await client.FillSecretAsync(
            new Api.Meta.ObjectKey(ns, WebhookNames.Secret), stored.Secret,
            WebhookCertificate.Issue(host, stored.Certificate, time.GetUtcNow()), cancellationToken);
        if (result.IsSuccess)
            Log.WebhookCertificateIssued(logger, ns, WebhookNames.Secret);
        return result.Error;
    }

    private async Task<ApiError?> PublishCaBundleAsync(
        ValidatingWebhookConfiguration configuration, string bundle, CancellationToken cancellationToken)
    {
        var kind = Kinds.ValidatingWebhookConfiguration;
        var metadata = configuration.Metadata;
        var update = new ValidatingWebhookConfiguration
        {
            Metadata = new Api.Meta.ObjectMeta() { Name = metadata.Name, ResourceVersion = metadata.ResourceVersion },
            Webhooks = [.. GetOwnWebhooks(configuration).Select(
                webhook => webhook with { ClientConfig = new WebhookClientConfig(CaBundle: bundle) })],
        };
        var patch = Patch.Strategic(JsonSerializer.SerializeToNode(update, kind.Json)!);
        return (await client.PatchAsync(kind, metadata.Key, patch, cancellationToken)).Error;
    }

    private void LogIfNewError(ApiError? error)
    {
        if (error is { Reason: not (ApiErrorReason.Conflict or ApiErrorReason.AlreadyExists) }
            && error.Reason != lastErrorReason)
            Log.WebhookCertificateUpdateFailed(logger, error.Message);
        lastErrorReason = error?.Reason;
    }
}
