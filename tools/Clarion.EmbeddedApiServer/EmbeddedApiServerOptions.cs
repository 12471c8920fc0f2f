using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.EmbeddedApiServer;

/// <summary>The options of the embedded API server.</summary>
/// <param name="Directory">
/// The state directory for the CA, tokens and kubeconfig files. It is created if it does not exist.
/// </param>
public sealed record EmbeddedApiServerOptions(string Directory)
{
    /// <summary>The address to listen on. Any address other than loopback exposes the server to the network.</summary>
    public IPAddress ListenAddress { get; init; } = IPAddress.Loopback;

    /// <summary>The TCP port, from 0 to 65535. 0 selects a free port.</summary>
    public int Port { get; init; }

    public ILoggerFactory LoggerFactory { get; init; } = NullLoggerFactory.Instance;
}

/// <summary>Thrown when the embedded API server cannot start. The message contains the cause and a fix.</summary>
public sealed class EmbeddedApiServerStartException(string message) : Exception(message);
