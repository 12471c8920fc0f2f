using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// The configuration that determines a request's filters. Scopes are equal if they refer to the same objects.
/// </summary>
internal readonly record struct RequestRoute
{
    private readonly ByReference<GatewayPort> port;
    private readonly ByReference<GatewayListener> listener;
    private readonly ByReference<HttpRule?> rule;

    public RequestRoute(GatewayPort port, GatewayListener listener, HttpRule? rule)
    {
        this.port = new ByReference<GatewayPort>(port);
        this.listener = new ByReference<GatewayListener>(listener);
        this.rule = new ByReference<HttpRule?>(rule);
    }

    public GatewayPort Port => port.Value;

    public GatewayListener Listener => listener.Value;

    /// <summary>The matched rule, or null if no rule matches.</summary>
    public HttpRule? Rule => rule.Value;

    /// <summary>The NAMESPACE/NAME of the route or Gateway that the work of the filters counts toward.</summary>
    public string Owner => Rule?.Route ?? Port.Gateway;
}
