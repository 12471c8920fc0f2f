using System.Runtime.InteropServices;
using static Clarion.Tls.LibSsl;

namespace Clarion.Tls;

/// <summary>Selects the key exchange groups that a TLS server accepts, for which .NET has no setting.</summary>
/// <remarks>
/// OpenSSL's defaults include the finite field groups of RFC 7919, which no browser needs. With ffdhe8192, one recorded
/// ClientHello costs the server as much CPU time as a hundred ordinary handshakes.
/// </remarks>
internal static unsafe class KeyExchangeGroups
{
    /// <summary>OpenSSL 3.5, in the format of <c>OPENSSL_VERSION_NUMBER</c>.</summary>
    private const uint FirstPostQuantumVersion = 0x3050_0000;

    /// <summary>The groups as a null-terminated string for <c>SSL_CTRL_SET_GROUPS_LIST</c>.</summary>
    public static ReadOnlySpan<byte> List => OpenSSL_version_num() >= FirstPostQuantumVersion
        ? "X25519MLKEM768/X25519:P-256:P-384:P-521\0"u8
        : "X25519:P-256:P-384:P-521\0"u8;

    /// <summary>Sets the groups for each connection, because openssl.cnf would override those of a context.</summary>
    public static void Apply(nint context) =>
        SSL_CTX_set_client_hello_cb(context, (delegate* unmanaged<nint, nint, nint, int>)&OnClientHello, 0);

    /// <returns>1 to continue the handshake, or 0 to fail it.</returns>
    [UnmanagedCallersOnly]
    private static int OnClientHello(nint connection, nint alert, nint argument)
    {
        fixed (byte* groups = List)
            return (int)SSL_ctrl(connection, SSL_CTRL_SET_GROUPS_LIST, 0, groups);
    }
}
