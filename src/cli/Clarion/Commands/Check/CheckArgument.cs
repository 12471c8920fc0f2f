using Clarion.Inspection.Sites;

namespace Clarion.Commands.Check;

/// <summary>The subject that the user has named on the command line of <c>clarion check</c>.</summary>
internal abstract record CheckArgument
{
    /// <returns>The argument, or null if the text names nothing that can be checked.</returns>
    public static CheckArgument? Parse(string text)
    {
        if (IpAddress.TryParse(text, out var address))
            return new ForAddress(address);
        var service = ServiceArgument.Parse(text);
        if (RoutingObjectArgument.Parse(text) is { Kind: "Ingress" or "HTTPRoute" } route)
            return new ForRoute(route, service);
        if (service is not null)
            return new ForService(service);
        return SiteArgument.Parse(text) is { } site ? new ForSite(site) : null;
    }

    /// <summary>Applies <c>-n</c>, and decides whether <c>ingress/NAME</c> is an Ingress or a Service.</summary>
    /// <param name="ns">The namespace to use if the argument contains none, or null.</param>
    public CheckArgument Resolve(string? ns, ClusterView cluster)
    {
        switch (this)
        {
            case ForService(var service):
                return new ForService(service with { Namespace = service.Namespace ?? ns });
            case ForRoute(var route, var namesake):
                route = route with { Namespace = route.Namespace ?? ns };
                return namesake is not null && route.YieldsToService($"{namesake}", cluster)
                    ? new ForService(namesake)
                    : new ForRoute(route, Namesake: null);
            default:
                return this;
        }
    }

    /// <summary>A load balancer IP.</summary>
    public sealed record ForAddress(IpAddress Value) : CheckArgument;

    public sealed record ForService(ServiceArgument Value) : CheckArgument;

    /// <summary>An Ingress or an HTTPRoute.</summary>
    /// <param name="Namesake">The Service that the same text names as NAMESPACE/NAME, or null.</param>
    public sealed record ForRoute(RoutingObjectArgument Value, ServiceArgument? Namesake) : CheckArgument;

    /// <summary>A hostname or a URL.</summary>
    public sealed record ForSite(SiteArgument Value) : CheckArgument;
}
