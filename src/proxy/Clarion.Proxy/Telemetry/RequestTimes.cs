namespace Clarion.Proxy.Telemetry;

/// <summary>The time that a request has waited for each party.</summary>
internal readonly record struct RequestTimes(TimeSpan Login, TimeSpan Backend, TimeSpan Client)
{
    public TimeSpan Total => Login + Backend + Client;
}
