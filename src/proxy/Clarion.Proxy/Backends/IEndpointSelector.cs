namespace Clarion.Proxy.Backends;

/// <summary>Selects the endpoints for the attempts of a request or a connection.</summary>
internal interface IEndpointSelector
{
    /// <param name="excluded">An endpoint to avoid if there are others, or null.</param>
    /// <returns>The endpoint, or null if the backend has none.</returns>
    BackendEndpoint? Choose(BackendEndpoint? excluded = null);

    /// <summary>Returns whether an endpoint other than the given one can be selected.</summary>
    bool HasAlternativeTo(BackendEndpoint endpoint);

    /// <summary>Returns whether all other endpoints that can be selected are ejected.</summary>
    bool IsLastResort(BackendEndpoint endpoint);
}
