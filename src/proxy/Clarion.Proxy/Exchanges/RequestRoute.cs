using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Configuration;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// The configuration that serves a request. It holds nothing of the request itself, so it also identifies the filters
/// that requests share. Values are equal if they refer to the same objects.
/// </summary>
/// <param name="Snapshot">The snapshot. Later configuration changes do not affect a request in flight.</param>
/// <param name="Table">The listeners and rules of the port.</param>
/// <param name="Rule">The matched rule, or null if no rule matches or matching has not finished.</param>
internal readonly record struct RequestRoute(
    ServedSnapshot Snapshot, GatewayPort Port, RouteTable Table, GatewayListener Listener, HttpRule? Rule = null)
{
    private readonly ByReference<GatewayPort> port = new(Port);
    private readonly ByReference<GatewayListener> listener = new(Listener);
    private readonly ByReference<HttpRule?> rule = new(Rule);

    public GatewayPort Port => port.Value;

    public GatewayListener Listener => listener.Value;

    public HttpRule? Rule { get => rule.Value; init => rule = new ByReference<HttpRule?>(value); }

    /// <inheritdoc cref="RouteSelection.Hidden"/>
    public HiddenRules? Hidden { get; init; }

    /// <summary>Whether the proxy serves the request itself, as a step of a sign-in. It has no rule.</summary>
    public bool IsSignInStep { get; init; }

    /// <summary>Whether the request fetches a token from an HTTP-01 solver, and skips the class's logins.</summary>
    public bool IsForSolver { get; init; }

    /// <summary>The NAMESPACE/NAME of the route or Gateway that the work of the filters counts toward.</summary>
    public string Owner => Rule?.Route.Text ?? Port.Gateway;

    /// <summary>Returns the policies of the port, the listener, the rule and the hidden rules.</summary>
    /// <remarks>A step of a sign-in has no rule, and must admit the clients of all Ingresses.</remarks>
    public EffectivePolicy GetPolicy()
    {
        var policy = HiddenRules.AddTo(Snapshot.GetPolicy(Port, Listener, Rule?.Policies, IsForSolver), Hidden);
        return IsSignInStep ? policy.WithoutOverridableAllowLists() : policy;
    }

    /// <summary>Returns the shared client for a backend, which depends on the Gateway's client certificate.</summary>
    public Upstream GetUpstream(BackendId backend) => Snapshot.GetUpstream(backend, Port);
}
