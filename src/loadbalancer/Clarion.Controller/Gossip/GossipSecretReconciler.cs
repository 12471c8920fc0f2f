using System.Security.Cryptography;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.Gossip;

/// <summary>
/// Stores a gossip encryption key for the speakers in the Secret <c>clarion-gossip</c> if the Secret has none.
/// MetalLB's tutorials have users create a similar Secret, possibly after applying the manifest. This Secret has a
/// different name so that the two do not collide.
/// </summary>
internal sealed class GossipSecretReconciler(
    Informer<Secret> secrets, KubernetesClient client, string ns, TimeProvider time, ILogger logger)
{
    private const int KeyLengthBytes = 32;
    private static readonly Backoff Backoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));

    private LoopSignal? signal;

    /// <summary>Gets the time of the loop's last iteration, or null before the loop starts.</summary>
    public Instant? LastIteration => Volatile.Read(ref signal)?.LastIteration;

    /// <summary>Runs until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var loopSignal = new LoopSignal(time);
        using var changes = secrets.Subscribe(loopSignal.Set);
        Volatile.Write(ref signal, loopSignal);
        var failures = 0;
        var wasMissing = false;
        var nextAttempt = Instant.Now(time);
        while (true)
        {
            while (changes.TryTake(out _))
            {
                // Discard the changes. Only the current content of the store matters.
            }

            var isSynced = changes.IsSynced;
            var secret = secrets.Store.Objects.FirstOrDefault();
            var hasKey = secret?.Data?.Values.Any(value => value.Length > 0) == true;
            // A Secret that the user has just restored is filled without waiting for the backoff.
            var isDue = Instant.Now(time) >= nextAttempt || (wasMissing && secret is not null);
            if (isSynced && !hasKey && isDue)
            {
                wasMissing = secret is null;
                var isStored = await loopSignal.WaitWithHeartbeatAsync(
                    TryStoreKeyAsync(secret, cancellationToken), cancellationToken);
                if (isStored)
                    failures = 0;
                nextAttempt = Instant.Now(time) + Backoff.GetDelay(failures);
                if (!isStored)
                    failures++;
            }

            await loopSignal.WaitAsync(null, cancellationToken);
        }
    }

    private async Task<bool> TryStoreKeyAsync(Secret? secret, CancellationToken cancellationToken)
    {
        var key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(KeyLengthBytes));
        var result = await client.FillSecretAsync(
            new ObjectKey(ns, GossipSecrets.ControllerManaged), secret,
            new Dictionary<string, string> { [GossipSecrets.PrimaryKeyEntry] = key }, cancellationToken);
        // Another controller may have stored a key first.
        if (result.Error is null or { Reason: ApiErrorReason.AlreadyExists or ApiErrorReason.Conflict })
            return true;
        Log.GossipKeyStoreFailed(logger, result.Error.Message);
        return false;
    }
}
