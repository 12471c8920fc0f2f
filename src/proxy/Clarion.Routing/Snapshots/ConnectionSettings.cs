namespace Clarion.Routing.Snapshots;

/// <summary>Determines whether connections from trusted proxies start with a PROXY protocol header.</summary>
public enum ProxyProtocolMode
{
    /// <summary>The header is detected where the protocol allows it.</summary>
    Optional,

    /// <summary>A connection from a trusted proxy is closed if it has no header.</summary>
    Required,

    Disabled,
}

/// <summary>The formats of the PROXY protocol header that a backend can receive.</summary>
public enum ProxyProtocolVersion
{
    /// <summary>The text format.</summary>
    V1,

    /// <summary>The binary format.</summary>
    V2,
}

/// <summary>The settings of a listener that terminates TLS. A null parameter keeps the default.</summary>
/// <param name="MinVersion"><c>1.2</c> or <c>1.3</c>.</param>
/// <param name="CipherSuites">The IANA names of the allowed TLS 1.2 cipher suites.</param>
/// <param name="ForwardsClientCertificate">Whether backends receive the <c>Client-Cert</c> header (RFC 9440).</param>
public sealed record ListenerTlsSettings(
    string? MinVersion = null, IReadOnlyList<string>? CipherSuites = null, bool? ForwardsClientCertificate = null);
