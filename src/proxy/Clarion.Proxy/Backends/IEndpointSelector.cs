namespace Clarion.Proxy.Backends;

/// <summary>Selects the endpoints for the attempts of a request or a connection.</summary>
internal interface IEndpointSelector
{
    /// <summary>The endpoints that can be selected.</summary>
    BackendEndpoint[] Endpoints { get; }

    /// <param name="failed">
    /// The endpoints of the earlier attempts, in order. They are avoided if there are others, especially the last one.
    /// </param>
    /// <returns>The endpoint, or null if the backend has none.</returns>
    BackendEndpoint? Choose(params BackendEndpoint[] failed);
}

internal static class EndpointSelectorExtensions
{
    /// <summary>Returns whether an endpoint other than the failed ones can be selected.</summary>
    public static bool HasAlternativeTo(this IEndpointSelector selector, BackendEndpoint[] failed) =>
        selector.Endpoints.Except(failed).Any();

    /// <summary>Returns whether all endpoints other than the given one have failed or are ejected.</summary>
    public static bool IsLastResort(this IEndpointSelector selector, BackendEndpoint endpoint, BackendEndpoint[] failed)
    {
        foreach (var candidate in selector.Endpoints)
        {
            if (candidate != endpoint && !candidate.IsEjected && !failed.Contains(candidate))
                return false;
        }

        return true;
    }
}
