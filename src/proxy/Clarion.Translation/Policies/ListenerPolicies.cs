using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Policies;

/// <summary>The policies that affect a listener. Both lists go from the lowest precedence to the highest.</summary>
/// <param name="Inherited">The bindings to the GatewayClass and the Gateway.</param>
/// <param name="Own">The bindings to the listener and its ListenerSet.</param>
internal sealed record ListenerPolicies(IReadOnlyList<PolicyBinding> Inherited, IReadOnlyList<PolicyBinding> Own)
{
    public static ListenerPolicies None { get; } = new([], []);

    /// <summary>The protection that the Gateway's other listeners may lack.</summary>
    public Protection OwnProtection => Protection.Combine(Own.Select(binding => binding.Protection));

    public bool AllowsUnderscores =>
        PolicyBinding.FindWinner(All, PolicyField.AllowUnderscores)?.PortSettings?.AllowsUnderscores == true;

    private IEnumerable<PolicyBinding> All => Inherited.Concat(Own);

    /// <summary>Returns the error for a listener whose protocol cannot have the required authentication.</summary>
    public Diagnostic? FindUnenforceable(Listener listener)
    {
        if (listener.Protocol is "HTTP" or "HTTPS")
            return null;
        var errors =
            from binding in All
            from entry in binding.Policy.Fields
            where entry.IsAuthentication
            select RoutingReason.UnsupportedValue.ToDiagnostic(
                $"Listener \"{listener.Name}\" is not served because spec.{entry.Name} of TrafficPolicy "
                    + $"{binding.Policy.Key} cannot protect protocol {listener.Protocol}.",
                "Make the policy target only HTTP and HTTPS listeners or their routes.");
        return errors.FirstOrDefault()?.AsFailingClosed();
    }

    /// <summary>Returns the settings for a listener that terminates TLS, or null if no policy has any.</summary>
    public ListenerTlsSettings? FindTlsSettings()
    {
        var settings = new ListenerTlsSettings(
            PolicyBinding.FindWinner(All, PolicyField.MinVersion)?.Spec.Tls!.MinVersion,
            PolicyBinding.FindWinner(All, PolicyField.CipherSuites)?.Spec.Tls!.CipherSuites,
            PolicyBinding.FindWinner(All, PolicyField.ForwardClientCertificate)?.Spec.Tls!.ForwardClientCertificate);
        return settings == new ListenerTlsSettings() ? null : settings;
    }
}
