namespace Clarion.Tests.Integration.Processes.Stalls;

/// <summary>The configuration of the attacked routes, which also determines the role of the scripted server.</summary>
internal enum StallRoute
{
    Streamed,
    Buffered,
    Retried,
    Compressed,
    LocalReply,
    ProxyProtocol,
    ClientCertificate,
    Relay,
    TlsRelay,
    TlsEndpoint,
    ExternalName,
    HttpAuth,
    GrpcAuth,
    ErrorPage,
    Mirror,
    Jwks,
}

/// <summary>A state in which the proxy waits for a peer, and the way to get there.</summary>
/// <param name="Name">The peer for which the proxy waits, a slash, and what the proxy waits for.</param>
/// <param name="Server">The server that each request must reach, or null if the request can stall earlier.</param>
/// <param name="Reply">
/// What a single client receives in this state, or null if the proxy may also refuse the sizes at once.
/// See <see cref="StallingClients.ProbeAsync"/>.
/// </param>
internal sealed record StallState(
    string Name, StallRoute Route, ClientScript Client, ServerScript? Server = null, string? Reply = "")
{
    /// <summary>Whether the proxy may stop waiting so soon that the attack fills no budget.</summary>
    public bool MayEnd { get; init; }

    /// <summary>Anonymous clients can attack every namespace, but a server belongs to one tenant.</summary>
    public int NamespaceCount => Name.StartsWith("client/", StringComparison.Ordinal) ? StallingClients.Spread : 1;

    /// <summary>Whether the state needs its own resolv.conf, or an address other than a loopback address.</summary>
    public bool NeedsIsolation => Route is StallRoute.ExternalName or StallRoute.Jwks;
}
