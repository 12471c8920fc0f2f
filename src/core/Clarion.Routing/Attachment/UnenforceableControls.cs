using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Reasons;

namespace Clarion.Routing.Attachment;

/// <summary>
/// Finds access controls that are set where the proxy cannot enforce them. The affected listener or route fails closed.
/// </summary>
internal static class UnenforceableControls
{
    private static readonly string[] AccessAnnotations = [Annotations.SourceRanges, Annotations.ExternalAuth];

    /// <summary>Returns whether a listener has access controls that the Gateway's other listeners may lack.</summary>
    /// <param name="set">The ListenerSet that defines the listener, or null if the Gateway defines it.</param>
    public static bool HasOwnControls(Listener listener, ListenerSet? set) =>
        listener.Filters?.Requests?.Count > 0 || FindAccessAnnotation(set) is not null;

    /// <param name="set">The ListenerSet that defines the listener, or null if the Gateway defines it.</param>
    /// <returns>The error that keeps the listener from being served, or null.</returns>
    public static RoutingError? Find(Listener listener, Gateway gateway, ListenerSet? set)
    {
        if (FindAccessAnnotation(set) is { } annotation)
        {
            return Create(
                listener, $"annotation {annotation} is not supported on a ListenerSet",
                "Move the annotation to the Gateway or to the routes.");
        }

        var isHttp = listener.Protocol is "HTTP" or "HTTPS";
        if (!isHttp && HasAnnotation(gateway.Metadata, Annotations.ExternalAuth))
        {
            return Create(
                listener, $"annotation {Annotations.ExternalAuth} cannot protect protocol {listener.Protocol}",
                "Move the annotation from the Gateway to its HTTPRoutes and GRPCRoutes.");
        }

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

    /// <summary>Returns the error that disables a TLSRoute, TCPRoute or UDPRoute, or null.</summary>
    public static RoutingError? FindOnStreamRoute(string kind, ObjectMeta route)
    {
        if (!HasAnnotation(route, Annotations.ExternalAuth))
            return null;
        return new RoutingError(
            RoutingReason.UnsupportedValue,
            $"{kind} {route.Key} rejects all clients because annotation {Annotations.ExternalAuth} can protect only "
                + "HTTP requests.",
            $"Remove the annotation, or restrict clients with {Annotations.SourceRanges}.");
    }

    private static string? FindAccessAnnotation(ListenerSet? set) =>
        set is null ? null : Array.Find(AccessAnnotations, name => HasAnnotation(set.Metadata, name));

    private static bool HasAnnotation(ObjectMeta metadata, string name) =>
        metadata.Annotations?.ContainsKey(name) == true;

    private static RoutingError Create(Listener listener, string cause, string remedy) => new(
        RoutingReason.UnsupportedValue, $"Listener \"{listener.Name}\" is not served because {cause}.", remedy);
}
