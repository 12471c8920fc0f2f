namespace Clarion.Migration.Verification;

/// <summary>The result of sending a <see cref="SampleRequest"/> to one proxy. The content is untrusted.</summary>
/// <param name="Status">The status code, or 0 if there is a <see cref="Failure"/>.</param>
public sealed record SampleResponse(int Status)
{
    public SampleFailure Failure { get; init; }

    /// <summary>The cause of the failure, or null.</summary>
    public string? Error { get; init; }

    /// <summary>The response headers, with lowercase names.</summary>
    public IReadOnlyList<(string Name, string Value)> Headers { get; init; } = [];

    public ServerCertificate? Certificate { get; init; }

    public IEnumerable<string> GetHeaders(string name) =>
        Headers.Where(header => header.Name == name).Select(header => header.Value);
}

/// <summary>The stage at which a request failed.</summary>
public enum SampleFailure
{
    None,

    /// <summary>The TCP connection failed.</summary>
    Unreachable,

    /// <summary>The proxy ended the TLS handshake or the connection, as it does without a client certificate.</summary>
    Rejected,

    Timeout,
}

/// <summary>The certificate that a proxy presented.</summary>
/// <param name="Fingerprint">The SHA-256 hash in hexadecimal.</param>
/// <param name="Problems">The reasons why a client would reject the certificate, such as "wrong hostname".</param>
public sealed record ServerCertificate(string Subject, string Fingerprint, IReadOnlyList<string> Problems)
{
    public const string WrongHostname = "wrong hostname";

    /// <summary>Whether the certificate is for another name, as when a proxy has none for the host.</summary>
    internal bool IsPlaceholder => Problems.Contains(WrongHostname);
}
