using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Clarion.Tls;

/// <summary>Declares the OpenSSL 3 functions that Clarion calls. All names are those of the C headers.</summary>
internal static unsafe partial class LibSsl
{
    public const int BIO_CTRL_FLUSH = 11;
    public const int BIO_FLAGS_READ = 0x1;
    public const int BIO_FLAGS_SHOULD_RETRY = 0x8;
    public const int BIO_TYPE_SOURCE_SINK = 0x400;
    public const int CRYPTO_EX_INDEX_SSL_CTX = 1;
    public const int SSL_CB_HANDSHAKE_START = 0x10;
    public const int SSL_CTRL_MODE = 33;
    public const int SSL_CTRL_SET_SESS_CACHE_MODE = 44;
    public const int SSL_CTRL_SET_MAX_CERT_LIST = 51;
    public const int SSL_CTRL_CHAIN_CERT = 89;
    public const int SSL_CTRL_SET_GROUPS_LIST = 92;
    public const int SSL_CTRL_SET_MIN_PROTO_VERSION = 123;
    public const int SSL_ERROR_WANT_READ = 2;
    public const int SSL_ERROR_ZERO_RETURN = 6;
    public const int SSL_MODE_NO_AUTO_CHAIN = 0x8;
    public const int SSL_MODE_RELEASE_BUFFERS = 0x10;
    public const ulong SSL_OP_NO_TICKET = 1 << 14;
    public const ulong SSL_OP_CIPHER_SERVER_PREFERENCE = 1 << 22;
    public const ulong SSL_OP_NO_RENEGOTIATION = 1 << 30;
    public const int SSL_SESS_CACHE_OFF = 0;
    public const int SSL_TLSEXT_ERR_OK = 0;
    public const int SSL_TLSEXT_ERR_ALERT_FATAL = 2;
    public const int SSL_TLSEXT_ERR_NOACK = 3;
    public const int SSL_VERIFY_PEER = 1;
    public const int SSL_VERIFY_FAIL_IF_NO_PEER_CERT = 2;
    public const int TLS1_2_VERSION = 0x0303;
    public const int TLS1_3_VERSION = 0x0304;
    public const int X509_V_ERR_CERT_REJECTED = 28;

    /// <summary>The library that .NET loads. The functions of libcrypto are found through it.</summary>
    private const string Library = "libssl.so.3";

    [LibraryImport(Library)] public static partial nuint OpenSSL_version_num();
    [LibraryImport(Library)] public static partial nint OPENSSL_sk_new_null();
    [LibraryImport(Library)] public static partial int OPENSSL_sk_push(nint stack, nint value);
    [LibraryImport(Library)] public static partial void OPENSSL_sk_zero(nint stack);
    [LibraryImport(Library)] public static partial int OPENSSL_sk_num(nint stack);
    [LibraryImport(Library)] public static partial nint OPENSSL_sk_value(nint stack, int index);
    [LibraryImport(Library)] public static partial nint d2i_AutoPrivateKey(nint target, byte** position, nint length);

    [LibraryImport(Library)]
    public static partial int CRYPTO_get_ex_new_index(
        int objectClass, nint number, nint argument, void* onCreated, void* onCopied, void* onFreed);

    [LibraryImport(Library)] public static partial nint BIO_meth_new(int type, byte* name);
    [LibraryImport(Library)] public static partial int BIO_meth_set_read(nint method, void* callback);
    [LibraryImport(Library)] public static partial int BIO_meth_set_write(nint method, void* callback);
    [LibraryImport(Library)] public static partial int BIO_meth_set_ctrl(nint method, void* callback);
    [LibraryImport(Library)] public static partial nint BIO_new(nint method);
    [LibraryImport(Library)] public static partial void BIO_set_init(nint bio, int isInitialized);
    [LibraryImport(Library)] public static partial void BIO_set_flags(nint bio, int flags);

    [LibraryImport(Library)] public static partial void ERR_clear_error();
    [LibraryImport(Library)] public static partial nuint ERR_peek_error();
    [LibraryImport(Library)] public static partial nuint ERR_peek_last_error();
    [LibraryImport(Library)] public static partial nint ERR_reason_error_string(nuint error);

    [LibraryImport(Library)] public static partial nint X509_get_subject_name(nint certificate);
    [LibraryImport(Library)] public static partial nint X509_STORE_CTX_get0_untrusted(nint store);
    [LibraryImport(Library)] public static partial nint X509_STORE_CTX_get_ex_data(nint store, int index);
    [LibraryImport(Library)] public static partial void X509_STORE_CTX_set_error(nint store, int error);
    [LibraryImport(Library)] public static partial int SSL_get_ex_data_X509_STORE_CTX_idx();

    [LibraryImport(Library)] public static partial nint TLS_server_method();
    [LibraryImport(Library)] public static partial nint SSL_CTX_new(nint method);
    [LibraryImport(Library)] public static partial void SSL_CTX_free(nint ctx);
    [LibraryImport(Library)] public static partial nint SSL_CTX_ctrl(nint ctx, int command, nint number, byte* text);
    [LibraryImport(Library)] public static partial ulong SSL_CTX_set_options(nint ctx, ulong options);
    [LibraryImport(Library)] public static partial int SSL_CTX_set_cipher_list(nint ctx, byte* names);
    [LibraryImport(Library)] public static partial int SSL_CTX_set_num_tickets(nint ctx, nuint count);
    [LibraryImport(Library)] public static partial void SSL_CTX_set_alpn_select_cb(nint ctx, void* call, nint data);
    [LibraryImport(Library)] public static partial void SSL_CTX_set_info_callback(nint ctx, void* call);
    [LibraryImport(Library)] public static partial void SSL_CTX_set_client_hello_cb(nint ctx, void* call, nint data);

    [LibraryImport(Library)]
    public static partial void SSL_CTX_set_cert_verify_callback(nint ctx, void* call, nint data);

    [LibraryImport(Library)] public static partial SslHandle SSL_new(nint ctx);
    [LibraryImport(Library)] public static partial void SSL_free(nint ssl);
    [LibraryImport(Library)] public static partial nint SSL_ctrl(SslHandle ssl, int command, nint number, nint pointer);
    [LibraryImport(Library)] public static partial void SSL_set_bio(SslHandle ssl, nint input, nint output);
    [LibraryImport(Library)] public static partial ulong SSL_set_options(SslHandle ssl, ulong options);
    [LibraryImport(Library)] public static partial int SSL_set_num_tickets(SslHandle ssl, nuint count);
    [LibraryImport(Library)] public static partial void SSL_set_verify(SslHandle ssl, int mode, nint callback);
    [LibraryImport(Library)] public static partial void SSL_set_client_CA_list(SslHandle ssl, nint names);

    [LibraryImport(Library)]
    public static partial int SSL_set_session_id_context(SslHandle ssl, ReadOnlySpan<byte> id, int length);

    [LibraryImport(Library)]
    public static partial int SSL_use_cert_and_key(
        SslHandle ssl, nint certificate, SafeEvpPKeyHandle key, nint chain, int replaces);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SSL_set_cipher_list(SslHandle ssl, string names);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SSL_set_ciphersuites(SslHandle ssl, string names);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint OPENSSL_cipher_name(string standardName);

    [LibraryImport(Library)] public static partial int SSL_accept(SslHandle ssl);
    [LibraryImport(Library)] public static partial int SSL_read(SslHandle ssl, Span<byte> buffer, int length);
    [LibraryImport(Library)] public static partial int SSL_write(SslHandle ssl, ReadOnlySpan<byte> data, int length);
    [LibraryImport(Library)] public static partial int SSL_shutdown(SslHandle ssl);
    [LibraryImport(Library)] public static partial int SSL_get_error(SslHandle ssl, int result);
    [LibraryImport(Library)] public static partial int SSL_pending(SslHandle ssl);
    [LibraryImport(Library)] public static partial int SSL_version(SslHandle ssl);
    [LibraryImport(Library)] public static partial nint SSL_get_current_cipher(SslHandle ssl);
    [LibraryImport(Library)] public static partial ushort SSL_CIPHER_get_protocol_id(nint cipher);

    // These overloads are for the connections of .NET, which a callback receives as pointers.
    [LibraryImport(Library)] public static partial nint SSL_ctrl(nint ssl, int command, nint number, byte* text);
    [LibraryImport(Library)] public static partial nint SSL_get_SSL_CTX(nint ssl);
    [LibraryImport(Library)] public static partial void SSL_set_verify(nint ssl, int mode, nint callback);

    /// <summary>Describes an entry of the calling thread's error queue.</summary>
    public static string DescribeError(nuint error) =>
        Marshal.PtrToStringUTF8(ERR_reason_error_string(error)) ?? "unknown error";

    /// <summary>Checks the result of a function that returns 0 or null for a failure.</summary>
    /// <exception cref="IOException">The function has failed.</exception>
    public static nint Check(nint result) => result != 0
        ? result
        : throw new IOException($"OpenSSL rejected the TLS settings: {DescribeError(ERR_peek_error())}.");

    /// <summary>An <c>SSL</c> object. A call with a disposed handle throws instead of using freed memory.</summary>
    internal sealed class SslHandle() : SafeHandle(0, ownsHandle: true)
    {
        public override bool IsInvalid => handle == 0;

        protected override bool ReleaseHandle()
        {
            SSL_free(handle);
            return true;
        }
    }
}
