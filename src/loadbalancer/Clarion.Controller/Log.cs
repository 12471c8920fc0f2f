using Clarion.Model.Pools;
using Clarion.Model.Services;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller;

/// <summary>Defines the controller's log messages, which use event IDs 1200 to 1299.</summary>
internal static partial class Log
{
    [LoggerMessage(1200, LogLevel.Information,
        "Initial sync complete: {Services} Services, {Pools} pools. Assigning addresses")]
    public static partial void InitialSyncComplete(ILogger logger, int services, int pools);

    [LoggerMessage(1201, LogLevel.Information, "{Service}: {Outcome}")]
    public static partial void AllocationChanged(ILogger logger, ServiceName service, string outcome);

    [LoggerMessage(1202, LogLevel.Warning, "Cannot update the status of {Service}, retrying: {Error}")]
    public static partial void ServiceStatusUpdateFailed(ILogger logger, ServiceName service, string error);

    [LoggerMessage(1203, LogLevel.Warning,
        "Invalid configuration; the last valid version, if any, stays in effect: {Error}")]
    public static partial void InvalidConfiguration(ILogger logger, string error);

    [LoggerMessage(1204, LogLevel.Warning, "{Warning}")]
    public static partial void ConfigurationWarning(ILogger logger, string warning);

    [LoggerMessage(1205, LogLevel.Warning, "Cannot update the status of pool {Pool}, retrying: {Error}")]
    public static partial void PoolStatusUpdateFailed(ILogger logger, PoolName pool, string error);

    [LoggerMessage(1206, LogLevel.Information, "Became leader: this controller now assigns load balancer IPs")]
    public static partial void BecameLeader(ILogger logger);

    [LoggerMessage(1207, LogLevel.Information, "No longer the leader")]
    public static partial void LostLeadership(ILogger logger);

    [LoggerMessage(1208, LogLevel.Warning,
        "Found {Count} duplicate load balancer IPs in Service status; each stays with the Service that held it first")]
    public static partial void DuplicateAddressesFound(ILogger logger, int count);

    [LoggerMessage(1209, LogLevel.Warning,
        "Cannot list all Services, retrying; no addresses are assigned until then: {Error}")]
    public static partial void ServiceListFailed(ILogger logger, string error);

    [LoggerMessage(1210, LogLevel.Warning, "{Service}: {Conflict}")]
    public static partial void CompetingControllerDetected(ILogger logger, ServiceName service, string conflict);

    [LoggerMessage(1211, LogLevel.Warning, "Cannot store the speakers' gossip encryption key, retrying: {Error}")]
    public static partial void GossipKeyStoreFailed(ILogger logger, string error);

    [LoggerMessage(1212, LogLevel.Information, "Stored a new certificate for the webhook in Secret {Namespace}/{Name}")]
    public static partial void WebhookCertificateIssued(ILogger logger, string @namespace, string name);

    [LoggerMessage(1213, LogLevel.Warning,
        "Cannot install the webhook certificate, retrying; invalid configuration may be admitted until then: "
        + "{Error}")]
    public static partial void WebhookCertificateUpdateFailed(ILogger logger, string error);

    [LoggerMessage(1214, LogLevel.Warning,
        "Cannot serve the webhook on port {Port}, retrying; free the port or set --webhook-port: {Error}")]
    public static partial void WebhookListenFailed(ILogger logger, int port, string error);

    [LoggerMessage(1215, LogLevel.Warning, "Cannot apply the Helm value \"addresses\", retrying: {Error}")]
    public static partial void DefaultPoolFailed(ILogger logger, string error);

    [LoggerMessage(1216, LogLevel.Information, "{Action} {Kind} {Name} to match the Helm value \"addresses\"")]
    public static partial void DefaultPoolApplied(ILogger logger, string action, string kind, string name);
}
