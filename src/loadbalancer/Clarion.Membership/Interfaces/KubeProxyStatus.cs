namespace Clarion.Membership.Interfaces;

/// <summary>
/// The result of a node's health check on port 10256, which kube-proxy or its replacement serves. The values are part
/// of the wire format, and the names appear in the SpeakerReport.
/// </summary>
public enum KubeProxyStatus : byte
{
    /// <summary>The port has never responded, or its result has changed recently.</summary>
    Unknown = 0,

    /// <summary>The check passes.</summary>
    Running = 1,

    /// <summary>The check returns 503.</summary>
    Unhealthy = 2,

    /// <summary>The port no longer responds.</summary>
    Stopped = 3,
}
