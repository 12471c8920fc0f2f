using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Tls;

namespace Clarion.Proxy.Tls;

/// <summary>Builds certificate chain policies from CA bundles.</summary>
internal static class TrustedCas
{
    /// <summary>
    /// Caches parsed bundles by string identity, so an entry is collected together with its snapshot.
    /// </summary>
    private static readonly ConditionalWeakTable<string, X509Certificate2Collection> ParsedBundles = new();

    /// <param name="certificates">A PEM bundle, or null to use the system trust store.</param>
    /// <exception cref="CryptographicException">The bundle is invalid.</exception>
    public static X509ChainPolicy CreateChainPolicy(string? certificates) => ChainPolicies.Create(
        certificates is null ? null : ParsedBundles.GetValue(certificates, Parse));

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

    private static X509Certificate2Collection Parse(string text)
    {
        var bundle = new X509Certificate2Collection();
        bundle.ImportFromPem(text);
        return bundle;
    }
}
