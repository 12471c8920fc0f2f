using Clarion.Api.Gateways;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Gateways;

/// <summary>
/// Finds access controls that are set where the proxy cannot enforce them. The affected listener or route fails closed.
/// </summary>
internal static class UnenforceableControls
{
    /// <summary>Returns whether a listener has access controls that the Gateway's other listeners may lack.</summary>
    public static bool HasOwnControls(Listener listener) => listener.Filters?.Requests?.Count > 0;

    /// <returns>The error that keeps the listener from being served, or null.</returns>
    public static Diagnostic? Find(Listener listener, Gateway gateway)
    {
        var isHttp = listener.Protocol is "HTTP" or "HTTPS";
        if (!isHttp && listener.Filters?.Requests?.Count > 0)
            return Create(listener, $"filters cannot protect protocol {listener.Protocol}", "Remove the filters.");

        // With passthrough, the backend can validate clients itself. For a listener without TLS, the Gateway API
        // conformance suite requires that the settings have no effect.
        var skipsValidation = listener is { Protocol: "TLS", Tls: not { Mode: "Passthrough" } };
        var portSettings = gateway.Spec.Tls?.Frontend?.PerPort?.FirstOrDefault(entry => entry.Port == listener.Port);
        if (skipsValidation && portSettings?.Tls?.Validation is not null)
        {
            return Create(
                listener, $"tls.frontend.perPort cannot validate client certificates for protocol {listener.Protocol}",
                "Use protocol HTTPS, or remove the entry for the port.");
        }

        return null;
    }

    private static Diagnostic Create(Listener listener, string cause, string remedy) =>
        RoutingReason.UnsupportedValue.ToDiagnostic(
            $"Listener \"{listener.Name}\" is not served because {cause}.", remedy).AsFailingClosed();
}
