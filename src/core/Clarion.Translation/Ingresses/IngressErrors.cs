using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>The wording that several errors of Ingresses share.</summary>
public static class IngressErrors
{
    /// <summary>The phrase that marks a problem with an <c>auth-url</c> whose path may have been taken over.</summary>
    public const string NamespaceWithoutHost = "another namespace that is not known to own the host";

    /// <summary>Extends the message of an error because of which an Ingress fails closed.</summary>
    internal static RoutingError AddDenial(RoutingError error) =>
        error.Append("Until then, the requests of the Ingress are rejected.");
}
