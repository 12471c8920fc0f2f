using Clarion.Api.Meta;

namespace Clarion.Api.MetalLb;

/// <summary>
/// A status object in which a speaker reports that its node announces (layer 2) or advertises (BGP) a Service.
/// </summary>
public interface IServiceStatus : IObject
{
    /// <summary>
    /// The Service and the node, or null if the object has been created but its status has not been written yet.
    /// </summary>
    AnnouncedService? Announced { get; }

    /// <summary>The names of the interfaces (layer 2) or peers (BGP) through which the Service is reachable.</summary>
    IEnumerable<string?> Names { get; }
}
