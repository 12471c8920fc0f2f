using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Clarion.Tls;

/// <summary>Loads a chain and its key into OpenSSL as a handshake does, so that an error is known earlier.</summary>
public static unsafe class OpenSslKeyPairs
{
    /// <summary>The context for all checks, which has the default security level. It is never freed.</summary>
    private static readonly Lazy<nint> Context = new(() => OpenSsl.CreateContext(OpenSsl.GetServerMethod()));

    /// <summary>Imports a private key in PEM format. Unlike .NET, OpenSSL also supports Ed25519.</summary>
    /// <exception cref="CryptographicException">The key is invalid.</exception>
    [SuppressMessage("Interoperability", "CA1416", Justification = "The components run only on Linux.")]
    public static SafeEvpPKeyHandle ImportKey(string pem)
    {
        ArgumentNullException.ThrowIfNull(pem);
        var encoded = Convert.FromBase64String(pem[PemEncoding.Find(pem).Base64Data]);
        OpenSsl.ClearErrors();
        fixed (byte* start = encoded)
        {
            var position = start;
            var key = OpenSsl.DecodePrivateKey(0, &position, encoded.Length);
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
        OpenSsl.ClearErrors();
        var connection = OpenSsl.CreateConnection(Context.Value);
        if (connection == 0)
            throw new CryptographicException(TakeError());
        try
        {
            if (OpenSsl.UseCertificateAndKey(connection, chain[0].Handle, key, 0, replaces: 1) != 1)
                return (0, TakeError());
            for (var i = 1; i < chain.Count; i++)
            {
                if (OpenSsl.ControlConnection(connection, OpenSsl.SSL_CTRL_CHAIN_CERT, 1, chain[i].Handle) != 1)
                    return (i, TakeError());
            }

            return null;
        }
        finally
        {
            OpenSsl.FreeConnection(connection);
            // The handles are plain pointers, which a finalizer would free.
            GC.KeepAlive(chain);
        }
    }

    private static string TakeError()
    {
        var reason = Marshal.PtrToStringUTF8(OpenSsl.GetErrorReason(OpenSsl.PeekLastError()));
        OpenSsl.ClearErrors();
        return reason ?? "unknown error";
    }
}
