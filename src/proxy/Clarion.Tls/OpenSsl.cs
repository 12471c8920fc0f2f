using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Clarion.Tls;

/// <summary>
/// Declares the OpenSSL functions that .NET does not expose. The constants have the same names as in the C headers.
/// </summary>
internal static unsafe partial class OpenSsl
{
    public const int CRYPTO_EX_INDEX_SSL_CTX = 1;
    public const int SSL_CTRL_SET_MAX_CERT_LIST = 51;
    public const int SSL_CTRL_CHAIN_CERT = 89;
    public const int SSL_CTRL_SET_GROUPS_LIST = 92;
    public const int SSL_VERIFY_PEER = 1;
    public const int X509_V_ERR_CERT_REJECTED = 28;

    /// <summary>The library that .NET loads. The functions of libcrypto are found through it.</summary>
    private const string Library = "libssl.so.3";

    [LibraryImport(Library, EntryPoint = "CRYPTO_get_ex_new_index")]
    public static partial int RegisterCallbacks(
        int objectClass, nint number, nint argument,
        delegate* unmanaged<nint, nint, nint, int, nint, nint, void> onCreated, nint onCopied, nint onFreed);

    [LibraryImport(Library, EntryPoint = "SSL_CTX_ctrl")]
    public static partial nint ControlContext(nint context, int command, nint number, nint argument);

    [LibraryImport(Library, EntryPoint = "SSL_ctrl")]
    public static partial nint ControlConnection(nint connection, int command, nint number, ReadOnlySpan<byte> text);

    [LibraryImport(Library, EntryPoint = "SSL_ctrl")]
    public static partial nint ControlConnection(nint connection, int command, nint number, nint argument);

    [LibraryImport(Library, EntryPoint = "TLS_server_method")]
    public static partial nint GetServerMethod();

    [LibraryImport(Library, EntryPoint = "SSL_CTX_new")]
    public static partial nint CreateContext(nint method);

    [LibraryImport(Library, EntryPoint = "SSL_new")]
    public static partial nint CreateConnection(nint context);

    [LibraryImport(Library, EntryPoint = "SSL_free")]
    public static partial void FreeConnection(nint connection);

    [LibraryImport(Library, EntryPoint = "SSL_use_cert_and_key")]
    public static partial int UseCertificateAndKey(
        nint connection, nint certificate, SafeEvpPKeyHandle key, nint chain, int replaces);

    [LibraryImport(Library, EntryPoint = "d2i_AutoPrivateKey")]
    public static partial nint DecodePrivateKey(nint target, byte** position, nint length);

    [LibraryImport(Library, EntryPoint = "ERR_clear_error")]
    public static partial void ClearErrors();

    [LibraryImport(Library, EntryPoint = "ERR_peek_last_error")]
    public static partial nuint PeekLastError();

    [LibraryImport(Library, EntryPoint = "ERR_reason_error_string")]
    public static partial nint GetErrorReason(nuint error);

    [LibraryImport(Library, EntryPoint = "OpenSSL_version_num")]
    public static partial nuint GetVersion();

    [LibraryImport(Library, EntryPoint = "SSL_CTX_set_client_hello_cb")]
    public static partial void SetClientHelloCallback(
        nint context, delegate* unmanaged<nint, nint, nint, int> callback, nint argument);

    [LibraryImport(Library, EntryPoint = "SSL_CTX_set_cert_verify_callback")]
    public static partial void SetChainVerifier(
        nint context, delegate* unmanaged<nint, nint, int> verify, nint argument);

    [LibraryImport(Library, EntryPoint = "SSL_set_verify")]
    public static partial void SetVerifyMode(nint connection, int mode, nint callback);

    [LibraryImport(Library, EntryPoint = "SSL_get_ex_data_X509_STORE_CTX_idx")]
    public static partial int GetConnectionIndex();

    [LibraryImport(Library, EntryPoint = "X509_STORE_CTX_get_ex_data")]
    public static partial nint GetStoreData(nint store, int index);

    [LibraryImport(Library, EntryPoint = "X509_STORE_CTX_get0_untrusted")]
    public static partial nint GetPeerCertificates(nint store);

    [LibraryImport(Library, EntryPoint = "X509_STORE_CTX_set_error")]
    public static partial void SetStoreError(nint store, int error);

    [LibraryImport(Library, EntryPoint = "OPENSSL_sk_num")]
    public static partial int GetCount(nint stack);

    [LibraryImport(Library, EntryPoint = "OPENSSL_sk_value")]
    public static partial nint GetItem(nint stack, int index);
}
