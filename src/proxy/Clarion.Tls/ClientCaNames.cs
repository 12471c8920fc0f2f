using System.Security.Cryptography.X509Certificates;
using static Clarion.Tls.LibSsl;

namespace Clarion.Tls;

/// <summary>
/// The CA names in a request for a client certificate (RFC 8446, section 4.2.4), by which a client selects one of its
/// certificates or none. It is immutable.
/// </summary>
public sealed class ClientCaNames
{
    /// <summary>
    /// The limit on the encoded list, in bytes. Java rejects a handshake message above 32 KiB, and any client can
    /// request the list.
    /// </summary>
    private const int MaxLength = 16 * 1024;

    private const int LengthPrefixBytes = 2;

    private readonly List<X509Certificate2> certificates;

    /// <summary>Names all CAs of a bundle or none, because a partial list would exclude valid clients.</summary>
    /// <param name="bundle">The CA certificates. They must not be disposed while this object is in use.</param>
    public ClientCaNames(IEnumerable<X509Certificate2> bundle)
    {
        var distinct = bundle.DistinctBy(certificate => Convert.ToHexString(certificate.SubjectName.RawData)).ToList();
        var length = distinct.Sum(certificate => LengthPrefixBytes + certificate.SubjectName.RawData.Length);
        certificates = length <= MaxLength ? distinct : [];
    }

    /// <summary>
    /// Lets a connection use the names until the result is disposed. Copies would cost each handshake milliseconds, and
    /// ten times the length of the list in memory.
    /// </summary>
    internal Loan LendTo(SslHandle ssl)
    {
        var stack = Check(OPENSSL_sk_new_null());
        SSL_set_client_CA_list(ssl, stack);
        var loan = new Loan(this, ssl, stack);
        try
        {
            foreach (var certificate in certificates)
                Check(OPENSSL_sk_push(stack, X509_get_subject_name(certificate.Handle)));
            return loan;
        }
        catch
        {
            loan.Dispose();
            throw;
        }
    }

    /// <summary>A <c>STACK_OF(X509_NAME)</c> that the connection owns, with names that the certificates own.</summary>
    internal readonly struct Loan(ClientCaNames owner, SslHandle ssl, nint stack) : IDisposable
    {
        public void Dispose()
        {
            // OpenSSL frees the names together with the stack, so it must be empty.
            OPENSSL_sk_zero(stack);
            SSL_set_client_CA_list(ssl, 0);
            GC.KeepAlive(owner);
        }
    }
}
