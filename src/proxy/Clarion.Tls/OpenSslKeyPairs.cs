using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using static Clarion.Tls.LibSsl;

namespace Clarion.Tls;

/// <summary>Loads a chain and its key into OpenSSL as a handshake does, so that an error is known earlier.</summary>
public static unsafe class OpenSslKeyPairs
{
    /// <summary>The context for all checks, which has the default security level. It is never freed.</summary>
    private static readonly Lazy<nint> Context = new(() => SSL_CTX_new(TLS_server_method()));

    /// <summary>Imports a private key in PEM format. Unlike .NET, OpenSSL also supports Ed25519.</summary>
    /// <exception cref="CryptographicException">The key is invalid.</exception>
    [SuppressMessage("Interoperability", "CA1416", Justification = "The components run only on Linux.")]
    public static SafeEvpPKeyHandle ImportKey(string pem)
    {
        ArgumentNullException.ThrowIfNull(pem);
        var encoded = Convert.FromBase64String(pem[PemEncoding.Find(pem).Base64Data]);
        ERR_clear_error();
        fixed (byte* start = encoded)
        {
            var position = start;
            var key = d2i_AutoPrivateKey(0, &position, encoded.Length);
            if (key == 0)
                throw new CryptographicException(TakeError());
            return new SafeEvpPKeyHandle(key, ownsHandle: true);
        }
    }

    /// <returns>The first certificate that OpenSSL refuses and its reason, or null if it accepts all.</returns>
    /// <exception cref="CryptographicException">OpenSSL cannot create a connection.</exception>
    public static (int Index, string Reason)? FindRejection(
        IReadOnlyList<X509Certificate2> chain, SafeEvpPKeyHandle key)
    {
        ArgumentNullException.ThrowIfNull(chain);
        ERR_clear_error();
        using var ssl = SSL_new(Context.Value);
        if (ssl.IsInvalid)
            throw new CryptographicException(TakeError());
        try
        {
            if (SSL_use_cert_and_key(ssl, chain[0].Handle, key, 0, replaces: 1) != 1)
                return (0, TakeError());
            for (var i = 1; i < chain.Count; i++)
            {
                if (SSL_ctrl(ssl, SSL_CTRL_CHAIN_CERT, 1, chain[i].Handle) != 1)
                    return (i, TakeError());
            }

            return null;
        }
        finally
        {
            // The handles are plain pointers, which a finalizer would free.
            GC.KeepAlive(chain);
        }
    }

    private static string TakeError()
    {
        var reason = DescribeError(ERR_peek_last_error());
        ERR_clear_error();
        return reason;
    }
}
