using System.Runtime.InteropServices;
using System.Security.Cryptography;
using static Clarion.Tls.LibSsl;

namespace Clarion.Tls;

/// <summary>Applies <see cref="PeerChainLimits"/> and <see cref="KeyExchangeGroups"/> to the whole process.</summary>
public static unsafe class TlsDefaults
{
    private static readonly Lazy<int> Registration = new(RegisterCallback);

    /// <summary>Applies the settings to each OpenSSL context that the process creates from now on.</summary>
    /// <exception cref="CryptographicException">OpenSSL has refused the callback.</exception>
    public static void Enable()
    {
        if (Registration.Value < 0)
            throw new CryptographicException("OpenSSL did not register the callback for new TLS contexts.");
    }

    private static int RegisterCallback()
    {
        delegate* unmanaged<nint, nint, nint, int, nint, nint, void> onCreated = &OnContextCreated;
        return CRYPTO_get_ex_new_index(CRYPTO_EX_INDEX_SSL_CTX, 0, 0, onCreated, onCopied: null, onFreed: null);
    }

    [UnmanagedCallersOnly]
    private static void OnContextCreated(nint context, nint value, nint data, int index, nint number, nint argument)
    {
        PeerChainLimits.Apply(context);
        KeyExchangeGroups.Apply(context);
    }
}
