namespace Clarion.Routing.Snapshots;

/// <summary>
/// One active health check of one backend. Routes share the results only if their targets are equal, so a check never
/// affects a route that has another check, no check or another namespace.
/// </summary>
/// <param name="Namespace">The namespace of the routes that use the check.</param>
/// <param name="ClientCertificate">The value of <see cref="GatewayPort.BackendClientCertificate"/>.</param>
/// <param name="IsPassthrough">Whether the endpoints terminate the clients' TLS connections.</param>
public sealed record HealthCheckTarget(
    string Namespace,
    BackendId Backend,
    HealthCheckRule Rule,
    bool UsesHttp2,
    string? ClientCertificate,
    bool IsPassthrough)
{
    /// <summary>The number of targets that a proxy checks for one namespace. Further checks do not run.</summary>
    public const int MaxPerNamespace = 250;

    /// <param name="backend">A backend that has a name.</param>
    public static HealthCheckTarget Create(
        GatewayPort port, GatewayListener listener, RouteId route, WeightedBackend backend, HealthCheckRule rule)
    {
        ArgumentNullException.ThrowIfNull(port);
        ArgumentNullException.ThrowIfNull(listener);
        ArgumentNullException.ThrowIfNull(route);
        ArgumentNullException.ThrowIfNull(backend);
        return new HealthCheckTarget(
            route.Namespace.ToString(), backend.Name!, rule, backend.UsesHttp2, port.BackendClientCertificate,
            listener.IsPassthrough);
    }
}
