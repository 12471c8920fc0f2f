using Clarion.Inspection.Sites;

namespace Clarion.Commands.Check;

/// <summary>The subject that the user has named on the command line of <c>clarion check</c>.</summary>
internal abstract record CheckArgument
{
    /// <returns>The argument, or null if the text names nothing that can be checked.</returns>
    public static CheckArgument? Parse(string text)
    {
        if (IpAddress.TryParse(text, out var address))
            return new Address(address);
        var service = ServiceArgument.Parse(text);
        if (RoutingObjectArgument.Parse(text) is { Kind: "Ingress" or "HTTPRoute" } route)
            return new Route(route, service);
        if (service is not null)
            return new Service(service);
        return SiteArgument.Parse(text) is { } site ? new Site(site) : null;
    }

    /// <summary>Applies <c>-n</c>, and decides whether <c>ingress/NAME</c> is an Ingress or a Service.</summary>
    /// <param name="ns">The namespace to use if the argument contains none, or null.</param>
    public CheckArgument Resolve(string? ns, ClusterView cluster)
    {
        switch (this)
        {
            case Service(var service):
                return new Service(service with { Namespace = service.Namespace ?? ns });
            case Route(var route, var namesake):
                route = route with { Namespace = route.Namespace ?? ns };
                return namesake is not null && route.YieldsToService($"{namesake}", cluster)
                    ? new Service(namesake)
                    : new Route(route, Namesake: null);
            default:
                return this;
        }
    }

    /// <summary>A load balancer IP.</summary>
    public sealed record Address(IpAddress Value) : CheckArgument;

    public sealed record Service(ServiceArgument Value) : CheckArgument;

    /// <summary>An Ingress or an HTTPRoute.</summary>
    /// <param name="Namesake">The Service that the same text names as NAMESPACE/NAME, or null.</param>
    public sealed record Route(RoutingObjectArgument Value, ServiceArgument? Namesake) : CheckArgument;

    /// <summary>A hostname or a URL.</summary>
    public sealed record Site(SiteArgument Value) : CheckArgument;
}
