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
/// Keeps a valid certificate in the webhook's Secret, and has the API server trust it. Every controller does, leader or
/// not: each write is guarded by a resourceVersion, so one wins and the others take what it wrote.
/// </summary>
internal sealed class CertificateKeeper(KubernetesClient client, string space, TimeProvider time, ILogger logger)
{
    /// <summary>Also between writes that work: MetalLB's controller, or a GitOps tool, may undo each at once.</summary>
    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(30));

    private readonly string host = $"{WebhookNames.Service}.{space}.svc";

    private readonly Informer<Secret> secrets = new(
        client, Kinds.Secret, new(space, FieldSelector: $"metadata.name={WebhookNames.Secret}"), time, logger);

    private readonly Informer<ValidatingWebhookConfiguration> configurations = new(
        client, Kinds.ValidatingWebhookConfiguration,
        InformerScope.All with { FieldSelector = $"metadata.name={WebhookNames.Configuration}" }, time, logger);

    private (Secret? Secret, WebhookCertificate? Certificate) stored;
    private X509Certificate2? serving;
    private ApiErrorReason? failure;
    private LoopSignal? signal;

    /// <summary>To be run beside it.</summary>
    public IEnumerable<IInformer> Informers => [secrets, configurations];

    /// <summary>The newest one that the API server trusts, from any thread; null before there is one.</summary>
    public X509Certificate2? Serving => Volatile.Read(ref serving);

    public Instant? LastIteration => Volatile.Read(ref signal)?.LastIteration;

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var own = new LoopSignal(time);
        Volatile.Write(ref signal, own);
        using var changes = new AnyChange(own.Set);
        changes.Watch(secrets);
        changes.Watch(configurations);
        var (writes, next) = (0, Instant.Now(time));
        while (true)
        {
            changes.Take();
            var write = secrets.IsSynced && configurations.IsSynced ? Reconcile() : null;
            var now = Instant.Now(time);
            if (write is not null && now >= next)
            {
                writes = now - next > Backoff.Longest ? 0 : writes + 1;
                Report(await own.IterateUntilAsync(write(cancellationToken), cancellationToken));
                next = Instant.Now(time) + Backoff.Delay(writes);
            }

            await own.WaitAsync(write is null ? null : next, cancellationToken);
        }
    }

    /// <summary>Takes over what is stored, and returns the write that is due, if any.</summary>
    private Func<CancellationToken, Task<ApiError?>>? Reconcile()
    {
        var secret = secrets.Store.Objects.FirstOrDefault();
        if (!ReferenceEquals(secret, stored.Secret))
            stored = (secret, WebhookCertificate.Read(secret, host));
        if (stored.Certificate is not { } certificate || certificate.NeedsRenewal(time.GetUtcNow()))
            return RenewAsync;
        var configuration = configurations.Store.Objects.FirstOrDefault();
        if (OursIn(configuration).Any(webhook => webhook.ClientConfig!.CaBundle != certificate.Bundle))
            return token => PublishAsync(configuration!, certificate.Bundle, token);
        // The one before is left to the collector: a handshake may be using it.
        Volatile.Write(ref serving, certificate.Serving);
        return null;
    }

    private IEnumerable<ValidatingWebhook> OursIn(ValidatingWebhookConfiguration? configuration) =>
        (configuration?.Webhooks ?? [])
            .Where(webhook => webhook.ClientConfig?.Service == new WebhookService(space, WebhookNames.Service));

    private async Task<ApiError?> RenewAsync(CancellationToken cancellationToken)
    {
        var version = stored.Secret?.Metadata.ResourceVersion;
        var renewed = new Secret
        {
            Metadata = new() { Name = WebhookNames.Secret, Namespace = space, ResourceVersion = version },
            Data = WebhookCertificate.Issue(host, stored.Certificate, time.GetUtcNow()),
        };
        var written = await (version is null
            ? client.CreateAsync(Kinds.Secret, renewed, cancellationToken)
            : client.PatchAsync(
                Kinds.Secret, renewed.Metadata.Key,
                Patch.Merge(JsonSerializer.SerializeToNode(renewed, Kinds.Secret.Json)!), cancellationToken));
        if (written.IsSuccess)
            Log.WebhookCertificateIssued(logger, space, WebhookNames.Secret);
        return written.Error;
    }

    private async Task<ApiError?> PublishAsync(
        ValidatingWebhookConfiguration configuration, string bundle, CancellationToken cancellationToken)
    {
        var (kind, metadata) = (Kinds.ValidatingWebhookConfiguration, configuration.Metadata);
        var trusting = new ValidatingWebhookConfiguration
        {
            Metadata = new() { Name = metadata.Name, ResourceVersion = metadata.ResourceVersion },
            Webhooks = [.. OursIn(configuration).Select(each => each with { ClientConfig = new(CaBundle: bundle) })],
        };
        var patch = Patch.Strategic(JsonSerializer.SerializeToNode(trusting, kind.Json)!);
        return (await client.PatchAsync(kind, metadata.Key, patch, cancellationToken)).Error;
    }

    private void Report(ApiError? error)
    {
        if (error is { Reason: not (ApiErrorReason.Conflict or ApiErrorReason.AlreadyExists) }
            && error.Reason != failure)
            Log.WebhookCertificateNotWritten(logger, error.Message);
        failure = error?.Reason;
    }
}
