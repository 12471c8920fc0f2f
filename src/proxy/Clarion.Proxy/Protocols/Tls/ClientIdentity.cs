using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Protocols.Tls;

/// <summary>A client's certificate, in the formats of nginx's <c>$ssl_client_*</c> variables.</summary>
internal sealed class ClientIdentity
{
    /// <summary>The memory for each byte of a certificate as URL-encoded PEM in UTF-16, in bytes.</summary>
    private const int EscapedBytesPerByte = 4;

    private readonly byte[] encoded;
    private SubjectMatch? lastMatch;

    /// <param name="error">The reason why the certificate is invalid, or null if it is verified.</param>
    public ClientIdentity(X509Certificate certificate, string? error)
    {
        var parsed = (X509Certificate2)certificate;
        encoded = parsed.RawData;
        Subject = DistinguishedNames.Format(parsed.SubjectName);
        Issuer = DistinguishedNames.Format(parsed.IssuerName);
        IsVerified = error is null;
        Verification = IsVerified ? "SUCCESS" : $"FAILED:{error}";
    }

    public bool IsVerified { get; }

    /// <summary><c>SUCCESS</c>, or <c>FAILED:</c> and the reason.</summary>
    public string Verification { get; }

    public string Subject { get; }

    public string Issuer { get; }

    /// <summary>The certificate as URL-encoded PEM.</summary>
    public string EscapedPem => field ??= Uri.EscapeDataString($"{PemEncoding.WriteString("CERTIFICATE", encoded)}\n");

    /// <summary>Returns why a client certificate is invalid, or null if it is valid.</summary>
    public static string? FindError(X509Chain? chain, SslPolicyErrors errors, int? maxIntermediates)
    {
        if (errors != SslPolicyErrors.None)
            return chain?.ChainStatus is [var first, ..] ? first.Status.ToString() : errors.ToString();
        return TrustedCas.ExceedsDepth(chain, maxIntermediates) ? "ChainTooLong" : null;
    }

    /// <summary>Returns the memory that the header values occupy, in bytes.</summary>
    public long GetSize(ClientCertificateOptions? options)
    {
        var escapedBytes = options?.Headers == SslClientHeaders.NamesAndCertificate
            ? (long)EscapedBytesPerByte * encoded.Length
            : 0;
        return (sizeof(char) * (long)(Subject.Length + Issuer.Length)) + escapedBytes;
    }

    /// <summary>Returns whether the certificate is verified and has an allowed subject.</summary>
    public bool IsAllowedBy(ClientCertificateOptions options)
    {
        var match = lastMatch;
        if (match is null || match.Pattern != options.SubjectPattern)
        {
            match = new SubjectMatch(options.SubjectPattern, IsVerified && options.AllowsSubject(Subject));
            lastMatch = match;
        }

        return match.IsAllowed;
    }

    private sealed record SubjectMatch(string? Pattern, bool IsAllowed);
}
