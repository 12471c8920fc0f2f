using System.Net.Security;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using static Clarion.Tls.LibSsl;

namespace Clarion.Tls;

/// <summary>Creates and configures OpenSSL's objects for connections. It is thread-safe.</summary>
/// <remarks>
/// All connections share one <c>SSL_CTX</c>, which holds the random keys of the session tickets, so sessions resume
/// with any number of certificates. Replacing the context rotates the keys. Each <c>SSL</c> object holds a reference to
/// its context, certificates and key.
/// </remarks>
public sealed unsafe class SslFactory(TimeProvider time) : IDisposable
{
    /// <summary>The age at which the ticket keys are replaced. Each client then needs one full handshake.</summary>
    public static readonly TimeSpan KeyLifetime = TimeSpan.FromHours(6);

    /// <summary>Guards the context, so that it is not freed before a new connection holds its reference.</summary>
    private readonly Lock gate = new();

    private nint context;
    private long createdAt;

    private static ReadOnlySpan<byte> DefaultTls12Suites =>
        "ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES256-GCM-SHA384:"u8
        + "ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305:"u8
        + "ECDHE-ECDSA-AES256-SHA384:ECDHE-ECDSA-AES128-SHA256:ECDHE-RSA-AES256-SHA384:ECDHE-RSA-AES128-SHA256\0"u8;

    /// <exception cref="IOException">OpenSSL has rejected a setting, for example a key that is too short.</exception>
    internal SslHandle Create(TlsServerOptions options)
    {
        ERR_clear_error();
        var ssl = CreateWithCurrentKeys();
        try
        {
            Check(ssl.IsInvalid ? 0 : 1);
            SslCallbacks.Attach(ssl);
            SetCertificate(ssl, options);
            SetCipherSuites(ssl, options);
            SetClientValidation(ssl, options);
            var sessionId = GetSessionIdContext(options);
            Check(SSL_set_session_id_context(ssl, sessionId, sessionId.Length));
            return ssl;
        }
        catch
        {
            ssl.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        lock (gate)
        {
            SSL_CTX_free(context);
            context = 0;
        }
    }

    /// <summary>Creates a context. It accepts no early data, which is OpenSSL's default.</summary>
    private static nint CreateContext()
    {
        var created = Check(SSL_CTX_new(TLS_server_method()));
        try
        {
            SSL_CTX_set_options(created, SSL_OP_NO_RENEGOTIATION | SSL_OP_CIPHER_SERVER_PREFERENCE);
            SSL_CTX_ctrl(created, SSL_CTRL_MODE, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN, null);
            SSL_CTX_ctrl(created, SSL_CTRL_SET_SESS_CACHE_MODE, SSL_SESS_CACHE_OFF, null);
            SSL_CTX_ctrl(created, SSL_CTRL_SET_MAX_CERT_LIST, PeerChainLimits.MaxChainBytes, null);
            Check(SSL_CTX_ctrl(created, SSL_CTRL_SET_MIN_PROTO_VERSION, TLS1_2_VERSION, null));
            Check(SSL_CTX_set_num_tickets(created, 1));
            fixed (byte* suites = DefaultTls12Suites, groups = KeyExchangeGroups.List)
            {
                Check(SSL_CTX_set_cipher_list(created, suites));
                Check(SSL_CTX_ctrl(created, SSL_CTRL_SET_GROUPS_LIST, 0, groups));
            }

            SslCallbacks.Register(created);
            return created;
        }
        catch
        {
            SSL_CTX_free(created);
            throw;
        }
    }

    private static void SetCertificate(SslHandle ssl, TlsServerOptions options)
    {
        var chain = options.Chain;
        Check(SSL_use_cert_and_key(ssl, chain[0].Handle, options.Key, 0, replaces: 1));
        for (var i = 1; i < chain.Count; i++)
            Check(SSL_ctrl(ssl, SSL_CTRL_CHAIN_CERT, 1, chain[i].Handle));
        // The handles are plain pointers, which a finalizer would free.
        GC.KeepAlive(chain);
    }

    private static void SetCipherSuites(SslHandle ssl, TlsServerOptions options)
    {
        var allowsTls12 = !options.RequiresTls13;
        if (options.CipherSuites is { } suites)
        {
            var tls12Names = suites.Where(suite => !IsTls13(suite))
                .Select(suite => Marshal.PtrToStringUTF8(OPENSSL_cipher_name(suite.ToString())));
            Check(SSL_set_ciphersuites(ssl, string.Join(':', suites.Where(IsTls13))));
            // The call fails if the list has no suite that OpenSSL supports.
            allowsTls12 &= SSL_set_cipher_list(ssl, string.Join(':', tls12Names)) == 1;
        }

        if (!allowsTls12)
            Check(SSL_ctrl(ssl, SSL_CTRL_SET_MIN_PROTO_VERSION, TLS1_3_VERSION, 0));

        // RFC 8446, appendix B.4.
        static bool IsTls13(TlsCipherSuite suite) => (ushort)suite >> 8 == 0x13;
    }

    private static void SetClientValidation(SslHandle ssl, TlsServerOptions options)
    {
        if (options.AcceptsClientChain is null)
            return;
        SSL_set_verify(ssl, SSL_VERIFY_PEER | (options.AllowsAnonymousClient ? 0 : SSL_VERIFY_FAIL_IF_NO_PEER_CERT), 0);
        // A resumed session would skip the validation.
        SSL_set_options(ssl, SSL_OP_NO_TICKET);
        Check(SSL_set_num_tickets(ssl, 0));
    }

    /// <summary>Returns the value in a ticket that OpenSSL compares before it resumes a session.</summary>
    private static byte[] GetSessionIdContext(TlsServerOptions options)
    {
        var suites = string.Join(':', options.CipherSuites ?? []);
        var certificate = options.Chain[0].Thumbprint;
        var validatesClient = options.AcceptsClientChain is not null;
        return SHA256.HashData(Encoding.UTF8.GetBytes(
            $"{certificate} {options.RequiresTls13} {suites} {validatesClient} {options.SessionScope}"));
    }

    private SslHandle CreateWithCurrentKeys()
    {
        lock (gate)
        {
            if (context == 0 || time.GetElapsedTime(createdAt) >= KeyLifetime)
            {
                var next = CreateContext();
                SSL_CTX_free(context);
                context = next;
                createdAt = time.GetTimestamp();
            }

            return SSL_new(context);
        }
    }
}
