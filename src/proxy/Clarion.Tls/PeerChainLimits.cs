using System.Runtime.InteropServices;
using System.Security.Cryptography.X509Certificates;
using static Clarion.Tls.LibSsl;

namespace Clarion.Tls;

/// <summary>Limits the certificate chain of every TLS peer before any of its signatures is verified.</summary>
/// <remarks>
/// <c>SslStream</c> verifies a chain in a callback of OpenSSL, or after the handshake if that callback has not run.
/// These limits replace the callback, so the verification after the handshake decides whether a peer is trusted.
/// </remarks>
public static unsafe class PeerChainLimits
{
    /// <summary>The limit on the handshake message that carries a chain, in bytes.</summary>
    public const int MaxChainBytes = 32 * 1024;

    private const int MaxCertificates = 10;

    /// <summary>
    /// The limit on the bytes of all names times the bytes of all name constraints, because the verification compares
    /// each name with each constraint. It allows 2 KiB of names under 8 KiB of constraints.
    /// </summary>
    private const int MaxConstraintCost = 16 * 1024 * 1024;

    private const string AlternativeNamesOid = "2.5.29.17";
    private const string NameConstraintsOid = "2.5.29.30";

    /// <summary>Receives the reason if a handshake of the current asynchronous method exceeds a limit.</summary>
    public static AsyncLocal<Action<string>?> OnRejected { get; } = new();

    internal static void Apply(nint context)
    {
        SSL_CTX_ctrl(context, SSL_CTRL_SET_MAX_CERT_LIST, MaxChainBytes, null);
        SSL_CTX_set_info_callback(context, (delegate* unmanaged<nint, int, int, void>)&OnStateChanged);
    }

    /// <summary>Replaces the callback when a handshake starts, because .NET sets its own on a new context.</summary>
    [UnmanagedCallersOnly]
    private static void OnStateChanged(nint ssl, int state, int result)
    {
        if (state != SSL_CB_HANDSHAKE_START)
            return;
        SSL_CTX_set_cert_verify_callback(SSL_get_SSL_CTX(ssl), (delegate* unmanaged<nint, nint, int>)&CheckChain, 0);
    }

    /// <returns>1 to continue the handshake, or 0 to fail it.</returns>
    [UnmanagedCallersOnly]
    private static int CheckChain(nint store, nint argument)
    {
        if (FindError(X509_STORE_CTX_get0_untrusted(store), out _) is not { } error)
            return 1;
        OnRejected.Value?.Invoke(error);
        X509_STORE_CTX_set_error(store, X509_V_ERR_CERT_REJECTED);
        // Without this mode, a TLS client ignores the result.
        SSL_set_verify(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()), SSL_VERIFY_PEER, 0);
        return 0;
    }

    private static int GetSize(X509Certificate2 certificate, string extensionOid) => certificate.Extensions
        .Where(extension => extension.Oid?.Value == extensionOid).Sum(extension => extension.RawData.Length);

    /// <summary>Returns which limit a chain exceeds, or null if it can be verified. It does not throw.</summary>
    /// <param name="certificates">OpenSSL's <c>STACK_OF(X509)</c>.</param>
    /// <param name="encoded">The certificates in DER format. The list is complete if the result is null.</param>
    public static string? FindError(nint certificates, out List<byte[]> encoded)
    {
        encoded = [];
        var count = OPENSSL_sk_num(certificates);
        if (count > MaxCertificates)
            return $"The peer's chain has {count} certificates. Send at most {MaxCertificates}.";
        try
        {
            long nameBytes = 0;
            long constraintBytes = 0;
            for (var i = 0; i < count; i++)
            {
                using var certificate = new X509Certificate2(OPENSSL_sk_value(certificates, i));
                if (ChainPolicies.HasExpensiveKey(certificate))
                {
                    return $"The key of certificate {i + 1} in the peer's chain is too expensive to verify. "
                        + "Use a named curve, or RSA with the exponent 65537.";
                }

                encoded.Add(certificate.RawData);
                nameBytes += certificate.SubjectName.RawData.Length + GetSize(certificate, AlternativeNamesOid);
                constraintBytes += GetSize(certificate, NameConstraintsOid);
            }

            return nameBytes * constraintBytes > MaxConstraintCost
                ? $"The peer's chain has {nameBytes} bytes of names and {constraintBytes} bytes of name constraints. "
                    + "Use a certificate with fewer names."
                : null;
        }
        catch (Exception exception)
        {
            // An exception that reached OpenSSL would end the process.
            return $"The peer's chain has an invalid certificate: {exception.Message}";
        }
    }
}
