using Clarion.Api.Meta;
using Microsoft.Extensions.Logging;

namespace Clarion.GatewayController;

/// <summary>Defines the log messages of the gateway controller, with event IDs between 1500 and 1599.</summary>
internal static partial class Log
{
    [LoggerMessage(1510, LogLevel.Information, "Initial sync complete: {Gateways} Gateways, {Routes} routes")]
    public static partial void InitialSyncComplete(ILogger logger, int gateways, int routes);

    [LoggerMessage(1511, LogLevel.Warning, "Cannot write {Kind} {Name}, retrying: {Error}")]
    public static partial void WriteFailed(ILogger logger, string kind, string name, string error);

    [LoggerMessage(1512, LogLevel.Warning, "Cannot update the certificates for the proxies, retrying: {Error}")]
    public static partial void CredentialUpdateFailed(ILogger logger, string error);

    [LoggerMessage(1540, LogLevel.Information, "Stored new certificates in Secret {Namespace}/{Name}")]
    public static partial void CredentialsStored(ILogger logger, string @namespace, string name);

    [LoggerMessage(1514, LogLevel.Warning,
        "Discarding a certificate in Secret {Namespace}/{Name} because it cannot be read: {Error}")]
    public static partial void StoredCertificateUnreadable(
        ILogger logger, string @namespace, string name, string error);

    [LoggerMessage(1515, LogLevel.Warning, "Cannot read {Kind} {Key}, which a policy references: {Error}")]
    public static partial void NamedObjectReadFailed(ILogger logger, string kind, ObjectKey key, string error);

    [LoggerMessage(1524, LogLevel.Warning, "A proxy is stale: {Detail}")]
    public static partial void ProxyStale(ILogger logger, string detail);
}
