using Clarion.Api.Meta;

namespace Clarion.Translation.Inputs;

/// <summary>The reason why a certificate, a key or a CA bundle is unusable. It contains no part of a key.</summary>
/// <param name="Cause">A clause without a period that names the file, such as "tls.key is empty".</param>
/// <param name="Fix">A complete sentence.</param>
public sealed record PemProblem(string Cause, string Fix)
{
    /// <summary>The proxies connect to backends with the TLS client of .NET, which lacks this key type.</summary>
    internal static PemProblem Ed25519ForBackend { get; } = new(
        "tls.key is an Ed25519 key, which the proxies cannot present to backends",
        "Use a client certificate with an ECDSA or RSA key.");

    /// <summary>Returns a sentence about the object that contains the file.</summary>
    internal string Describe(string kind, ObjectKey key) => $"In {kind} {key}, {Cause}.";
}
