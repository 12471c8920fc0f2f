using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Tls;

namespace Clarion.Proxy.Tls;

/// <summary>Derives certificate chain policies and CA names from CA bundles.</summary>
internal static class TrustedCas
{
    /// <summary>
    /// Caches parsed bundles by string identity, so an entry is collected together with its snapshot.
    /// </summary>
    private static readonly ConditionalWeakTable<string, Bundle> ParsedBundles = new();

    /// <param name="certificates">A PEM bundle, or null to use the system trust store.</param>
    /// <exception cref="CryptographicException">The bundle is invalid.</exception>
    public static X509ChainPolicy CreateChainPolicy(string? certificates) => ChainPolicies.Create(
        certificates is null ? null : ParsedBundles.GetValue(certificates, Parse).Certificates);

    /// <summary>Returns the names of a PEM bundle, or null if it is invalid and therefore verifies no client.</summary>
    public static ClientCaNames? FindNames(string certificates)
    {
        try
        {
            return ParsedBundles.GetValue(certificates, Parse).Names;
        }
        catch (CryptographicException)
        {
            // The verification of a client's certificate reports the same exception.
            return null;
        }
    }

    /// <summary>
    /// Parses the bundles that are not cached yet, so that no handshake has to do so on the loop. Bundles with
    /// the same text are parsed once.
    /// </summary>
    public static void Preload(IEnumerable<string?> bundles)
    {
        var unparsed = bundles.OfType<string>().Where(text => !ParsedBundles.TryGetValue(text, out _));
        foreach (var copies in unparsed.GroupBy(text => text, StringComparer.Ordinal))
        {
            try
            {
                var bundle = Parse(copies.Key);
                foreach (var copy in copies)
                    ParsedBundles.TryAdd(copy, bundle);
            }
            catch (CryptographicException)
            {
                // CreateChainPolicy throws the same exception, which then affects only the users of this bundle.
            }
        }
    }

    /// <summary>Returns whether a chain has too many certificates between its leaf and its root.</summary>
    /// <param name="maxIntermediates">The limit, or null for none.</param>
    public static bool ExceedsDepth(X509Chain? chain, int? maxIntermediates) =>
        chain?.ChainElements.Count - 2 > maxIntermediates;

    private static Bundle Parse(string text)
    {
        var bundle = new X509Certificate2Collection();
        bundle.ImportFromPem(text);
        return new Bundle(bundle, new ClientCaNames(bundle));
    }

    private sealed record Bundle(X509Certificate2Collection Certificates, ClientCaNames Names);
}
