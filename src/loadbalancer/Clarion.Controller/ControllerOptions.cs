namespace Clarion.Controller;

/// <summary>Holds the controller's startup options.</summary>
/// <param name="Pod">
/// The name of the controller's pod (<c>--pod-name</c>), which is its identity in the leader election Lease.
/// </param>
/// <param name="Namespace">The controller's namespace, which contains the configuration (<c>--namespace</c>).</param>
public sealed record ControllerOptions(string Pod, string Namespace)
{
    /// <summary>
    /// Gets the <c>spec.loadBalancerClass</c> of the Services to manage (<c>--lb-class</c>). If it is empty, only
    /// Services without a class are managed.
    /// </summary>
    public string LoadBalancerClass { get; init; } = "";

    /// <summary>
    /// Gets the CIDRs and ranges of the pool that the controller maintains (<c>--addresses</c>). If there are none,
    /// the controller creates no pool.
    /// </summary>
    public ImmutableArray<string> Addresses { get; init; } = [];

    /// <summary>
    /// Gets how long a Service keeps an address that is no longer in any pool (<c>--orphan-grace</c>). The value must
    /// not be negative.
    /// </summary>
    public TimeSpan OrphanGrace { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Gets the port of the admission webhook (<c>--webhook-port</c>), or null if the webhook is disabled.
    /// </summary>
    public int? WebhookPort { get; init; }

    /// <summary>
    /// Gets whether to mark the pods of a dead node as not ready (<c>--remove-dead-endpoints</c>).
    /// </summary>
    public bool ShouldRemoveDeadEndpoints { get; init; }

    /// <summary>
    /// Gets the namespace of the Gateway proxies (<c>--gateway-namespace</c>), or null to look for them in
    /// <see cref="Namespace"/>.
    /// </summary>
    public string? GatewayNamespace { get; init; }

    /// <summary>Gets whether dead endpoint removal covers the backends of Ingresses (<c>--ingress</c>).</summary>
    public bool IsIngressEnabled { get; init; }

    /// <summary>Gets the IPs to reserve for the Service of the IngressClass (<c>--ingress-ips</c>).</summary>
    public ImmutableArray<IpAddress> IngressAddresses { get; init; } = [];

    /// <summary>Gets the virtual IPs to reserve in addition to those of the agents' pods (<c>--vips</c>).</summary>
    public ImmutableArray<IpAddress> VipAddresses { get; init; } = [];

    /// <summary>
    /// Gets how long a Service must be Down before the controller reports it. The delay covers short gaps, such
    /// as while the Service's first pods start or a speaker is rescheduled. There is no command-line option for it.
    /// </summary>
    public TimeSpan HealthGracePeriod { get; init; } = TimeSpan.FromSeconds(10);
}
