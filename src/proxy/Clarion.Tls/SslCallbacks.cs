using System.Runtime.InteropServices;
using static Clarion.Tls.LibSsl;

namespace Clarion.Tls;

/// <summary>Passes OpenSSL's callbacks to the <see cref="TlsSession"/> that has called OpenSSL.</summary>
/// <remarks>
/// These invariants make the callbacks safe:
/// <list type="bullet">
/// <item>OpenSSL calls back only on the thread of a call, so it stores no pointer to a managed object.</item>
/// <item>No callback keeps a pointer that it receives.</item>
/// <item>No exception reaches OpenSSL, where it would end the process.</item>
/// </list>
/// </remarks>
internal static unsafe class SslCallbacks
{
    /// <summary>The type of the BIO that reads and writes the queues of a session. It is never freed.</summary>
    private static readonly nint BioMethod = CreateBioMethod();

    [ThreadStatic]
    private static TlsSession? caller;

    /// <summary>Prepares a call that can cause callbacks. Dispose of the result after the call.</summary>
    public static Scope Enter(TlsSession session)
    {
        // SSL_get_error reads the thread's error queue, which can hold an entry from another connection.
        ERR_clear_error();
        caller = session;
        return default;
    }

    /// <summary>Replaces the callbacks of <c>TlsDefaults</c>, which are for the contexts of .NET.</summary>
    public static void Register(nint context)
    {
        SSL_CTX_set_info_callback(context, null);
        SSL_CTX_set_client_hello_cb(context, null, 0);
        SSL_CTX_set_cert_verify_callback(context, (delegate* unmanaged<nint, nint, int>)&VerifyChain, 0);
        SSL_CTX_set_alpn_select_cb(
            context, (delegate* unmanaged<nint, byte**, byte*, byte*, uint, nint, int>)&SelectProtocol, 0);
    }

    /// <summary>Gives a connection its BIO, which the connection then owns.</summary>
    public static void Attach(SslHandle ssl)
    {
        var bio = Check(BIO_new(BioMethod));
        BIO_set_init(bio, 1);
        // A read without data always means "try again". The session's owner handles the end of the input.
        BIO_set_flags(bio, BIO_FLAGS_READ | BIO_FLAGS_SHOULD_RETRY);
        SSL_set_bio(ssl, bio, bio);
    }

    private static nint CreateBioMethod()
    {
        var method = Check(BIO_meth_new(BIO_TYPE_SOURCE_SINK, (byte*)Marshal.StringToCoTaskMemUTF8("queues")));
        Check(BIO_meth_set_read(method, (delegate* unmanaged<nint, byte*, int, int>)&Read));
        Check(BIO_meth_set_write(method, (delegate* unmanaged<nint, byte*, int, int>)&Write));
        Check(BIO_meth_set_ctrl(method, (delegate* unmanaged<nint, int, nint, nint, nint>)&Control));
        return method;
    }

    [UnmanagedCallersOnly]
    private static int Read(nint bio, byte* buffer, int length) =>
        caller?.OnRead(new Span<byte>(buffer, length)) is > 0 and var copied ? copied : -1;

    [UnmanagedCallersOnly]
    private static int Write(nint bio, byte* data, int length)
    {
        try
        {
            caller!.OnWrite(new ReadOnlySpan<byte>(data, length));
            return length;
        }
        catch (Exception exception)
        {
            caller?.CallbackError = exception;
            return -1;
        }
    }

    [UnmanagedCallersOnly]
    private static nint Control(nint bio, int command, nint number, nint pointer) => command == BIO_CTRL_FLUSH ? 1 : 0;

    /// <returns>1 to continue the handshake, or 0 to fail it.</returns>
    [UnmanagedCallersOnly]
    private static int VerifyChain(nint store, nint argument)
    {
        try
        {
            var isAccepted = caller!.Options.AcceptsClientChain!(X509_STORE_CTX_get0_untrusted(store));
            // An error from the calls of .NET would fail the handshake later.
            ERR_clear_error();
            if (isAccepted)
                return 1;
        }
        catch (Exception exception)
        {
            caller?.CallbackError = exception;
        }

        X509_STORE_CTX_set_error(store, X509_V_ERR_CERT_REJECTED);
        return 0;
    }

    [UnmanagedCallersOnly]
    private static int SelectProtocol(nint ssl, byte** name, byte* nameLength, byte* offer, uint length, nint argument)
    {
        if (caller is not { Options.IsHttp: true })
            return SSL_TLSEXT_ERR_NOACK;
        var offset = caller.OnProtocolsOffered(new ReadOnlySpan<byte>(offer, (int)length));
        if (offset < 0)
            return SSL_TLSEXT_ERR_ALERT_FATAL;
        *nameLength = offer[offset];
        *name = offer + offset + 1;
        return SSL_TLSEXT_ERR_OK;
    }

    /// <summary>Ends a call, so that the thread does not keep the session's connection in memory.</summary>
    internal readonly struct Scope : IDisposable
    {
        public void Dispose() => caller = null;
    }
}
