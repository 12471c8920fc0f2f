using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Informers;

namespace Clarion.Speaker.Gossip;

/// <summary>Reads the gossip encryption keys from their Secrets. It is not thread-safe.</summary>
/// <param name="userSecret">The Secret <c>memberlist</c>, which users create as in MetalLB's tutorials.</param>
/// <param name="generatedSecret">The Secret that the controller generates if <c>memberlist</c> is missing.</param>
internal sealed class GossipKeys(Informer<Secret> userSecret, Informer<Secret> generatedSecret)
{
    private Store<Secret>? lastUserStore;
    private Store<Secret>? lastGeneratedStore;
    private ImmutableArray<byte[]> keys = [];

    /// <summary>Returns the keys with the encryption key first. The array is reused until a Secret changes.</summary>
    public ImmutableArray<byte[]> Read()
    {
        var userStore = userSecret.Store;
        var generatedStore = generatedSecret.Store;
        if (ReferenceEquals(userStore, lastUserStore) && ReferenceEquals(generatedStore, lastGeneratedStore))
            return keys;

        lastUserStore = userStore;
        lastGeneratedStore = generatedStore;
        keys = [.. DecodeKeys(userStore), .. DecodeKeys(generatedStore)];
        return keys;
    }

    private static IEnumerable<byte[]> DecodeKeys(Store<Secret> secrets) => secrets.Objects
        .SelectMany(secret => secret.Data ?? ImmutableDictionary<string, string>.Empty)
        .OrderByDescending(entry => entry.Key == GossipSecrets.PrimaryKeyEntry)
        .ThenBy(entry => entry.Key, StringComparer.Ordinal)
        .Select(entry => Convert.FromBase64String(entry.Value))
        .Where(key => key.Length > 0);
}
