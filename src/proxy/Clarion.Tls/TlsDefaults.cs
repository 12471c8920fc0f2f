using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Clarion.Tls;

/// <summary>Applies <see cref="PeerChainLimits"/> and <see cref="KeyExchangeGroups"/> to the whole process.</summary>
public static unsafe class TlsDefaults
{
    private static readonly Lazy<int> Registration = new(
        () => OpenSsl.RegisterCallbacks(OpenSsl.CRYPTO_EX_INDEX_SSL_CTX, 0, 0, &OnContextCreated, 0, 0));

    /// <summary>Applies the settings to each OpenSSL context that the process creates from now on.</summary>
    /// <exception cref="CryptographicException">OpenSSL has refused the callback.</exception>
    public static void Enable()
    {
        if (Registration.Value < 0)
            throw new CryptographicException("OpenSSL did not register the callback for new TLS contexts.");
    }

    [UnmanagedCallersOnly]
    private static void OnContextCreated(nint context, nint value, nint data, int index, nint number, nint argument)
    {
        PeerChainLimits.Apply(context);
        KeyExchangeGroups.Apply(context);
    }
}
