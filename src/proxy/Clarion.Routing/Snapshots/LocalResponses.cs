using Clarion.Api.Gateways;

namespace Clarion.Routing.Snapshots;

/// <summary>
/// The configured responses that take the place of a rule's backends, in the order in which a request meets them. The
/// proxy creates its filters from this value, and the gateway controller describes the rule from it.
/// </summary>
/// <param name="DeniesAll">Whether the rule fails closed.</param>
/// <param name="RedirectsToHttps">Whether cleartext requests are redirected, except for HTTP-01 challenges.</param>
/// <param name="RegexRedirect">The redirect for the paths that match its pattern. It follows the logins.</param>
/// <param name="Redirect">The rule's <c>RequestRedirect</c> filter, which precedes its ExternalAuth filters.</param>
/// <param name="DirectResponse">The fixed response, which follows the rule's ExternalAuth filters.</param>
public sealed record LocalResponses(
    bool DeniesAll,
    bool RedirectsToHttps,
    RegexRedirectRule? RegexRedirect,
    HttpRequestRedirect? Redirect,
    DirectResponseRule? DirectResponse)
{
    /// <param name="rule">The rule, or null for the requests that match none.</param>
    public static LocalResponses Create(GatewayPort port, HttpRule? rule, EffectivePolicy policy)
    {
        ArgumentNullException.ThrowIfNull(port);
        ArgumentNullException.ThrowIfNull(policy);
        return new LocalResponses(
            policy.DeniesAll,
            port.Protocol != PortProtocol.Tls && policy.Find(entry => entry.RedirectsToHttps) == true,
            policy.Find(entry => entry.RegexRedirect),
            rule?.Filters.FirstOrDefault(filter => filter.RequestRedirect is not null)?.RequestRedirect,
            policy.Find(entry => entry.DirectResponse));
    }
}
