using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Clarion.Routing.Snapshots;
using Clarion.Tls;

namespace Clarion.Proxy.Tls;

/// <summary>
/// A client's certificate and the result of its verification under one <see cref="ClientValidation"/>. It is the source
/// of all headers that describe the certificate.
/// </summary>
internal sealed record ClientIdentity
{
    /// <summary>The memory for each byte of a certificate as URL-encoded PEM in UTF-16, in bytes.</summary>
    private const int EscapedBytesPerByte = 4;

    private readonly byte[] encoded;
    private readonly bool hasAllowedSubject;

    /// <param name="chain">The chain that was built with the CAs of <paramref name="validation"/>.</param>
    /// <param name="isTrusted">Whether the chain is valid.</param>
    public ClientIdentity(ClientValidation validation, X509Certificate2 certificate, X509Chain? chain, bool isTrusted)
    {
        Validation = validation;
        encoded = certificate.RawData;
        Subject = DistinguishedNames.Format(certificate.SubjectName);
        Issuer = DistinguishedNames.Format(certificate.IssuerName);
        var error = FindError(chain, isTrusted, validation.Options?.MaxIntermediates);
        IsVerified = error is null;
        MissingRootError = ChainPolicies.DescribeMissingRoot(chain);
        Verification = IsVerified ? "SUCCESS" : $"FAILED:{error}";
        hasAllowedSubject = IsVerified && validation.Options?.AllowsSubject(Subject) != false;
        ClientCertHeader = IsVerified ? $":{Convert.ToBase64String(encoded)}:" : null;
    }

    private ClientIdentity(ClientValidation validation, ClientIdentity other, string error)
    {
        Validation = validation;
        encoded = other.encoded;
        Subject = other.Subject;
        Issuer = other.Issuer;
        Verification = $"FAILED:{error}";
    }

    /// <summary>The settings under which the certificate was checked. The result applies to no others.</summary>
    public ClientValidation Validation { get; private init; }

    public bool IsVerified { get; }

    /// <summary><c>SUCCESS</c>, or <c>FAILED:</c> and the reason.</summary>
    public string Verification { get; }

    /// <summary>The sentence that names the missing root of the chain, if any.</summary>
    public string? MissingRootError { get; }

    public string Subject { get; }

    public string Issuer { get; }

    /// <summary>The certificate as URL-encoded PEM.</summary>
    public string EscapedPem => field ??= Uri.EscapeDataString($"{PemEncoding.WriteString("CERTIFICATE", encoded)}\n");

    /// <summary>The value of <c>Client-Cert</c> (RFC 9440), or null unless the certificate is verified.</summary>
    public string? ClientCertHeader { get; }

    /// <summary>Returns whether the settings accept a client, regardless of its subject.</summary>
    /// <param name="identity">The client's identity under these settings, or null if it has no certificate.</param>
    public static bool IsAccepted(ClientIdentity? identity, ClientValidation settings) =>
        settings.AllowsInsecureFallback
        || (identity?.IsVerified ?? settings.Options is { AllowsMissingCertificate: true });

    /// <summary>Returns whether the settings accept both a client and its subject.</summary>
    /// <param name="identity">The client's identity under these settings, or null if it has no certificate.</param>
    public static bool IsAllowed(ClientIdentity? identity, ClientValidation settings) => IsAccepted(identity, settings)
        && (settings.Options?.SubjectPattern is null || identity is { hasAllowedSubject: true });

    /// <summary>Returns the identity under settings for which no chain could be built.</summary>
    public ClientIdentity ToUntrusted(ClientValidation settings, CryptographicException cause) =>
        new(settings, this, Uri.EscapeDataString(cause.Message));

    /// <summary>
    /// Returns the same result if the settings are equal, and null otherwise. The result refers to the given instance,
    /// so that later requests do not compare the CA certificates again.
    /// </summary>
    public ClientIdentity? ReuseFor(ClientValidation settings) =>
        Validation == settings ? this with { Validation = settings } : null;

    /// <summary>Returns the memory that the header values occupy, in bytes.</summary>
    public long GetSize()
    {
        var escapedBytes = Validation.Options?.Headers == SslClientHeaders.NamesAndCertificate
            ? (long)EscapedBytesPerByte * encoded.Length
            : 0;
        return (sizeof(char) * (long)(Subject.Length + Issuer.Length + (MissingRootError?.Length ?? 0)))
            + escapedBytes;
    }

    private static string? FindError(X509Chain? chain, bool isTrusted, int? maxIntermediates)
    {
        if (!isTrusted)
            return chain?.ChainStatus is [var first, ..] ? first.Status.ToString() : "InvalidChain";
        return TrustedCas.ExceedsDepth(chain, maxIntermediates) ? "ChainTooLong" : null;
    }
}
