using Clarion.Api.Discovery;
using Clarion.Api.Meta;

namespace Clarion.Translation.Inputs;

/// <summary>Provides all objects for <see cref="InputLoader"/>, from informers or from manifests.</summary>
public interface IObjectSource
{
    /// <summary>Returns all objects of a kind, in any order. Later changes do not affect the result.</summary>
    IEnumerable<T> List<T>(ObjectKind<T> kind)
        where T : class, IObject;

    /// <summary>Returns an object, or null if it is not available.</summary>
    T? Find<T>(ObjectKind<T> kind, ObjectKey key)
        where T : class, IObject;

    /// <summary>Returns the entries of a Secret of any type, or the reason why they are not available.</summary>
    ObjectContent FindSecretContent(ObjectKey key);

    ObjectContent FindConfigMapContent(ObjectKey key);

    /// <summary>Returns the chain and key in a Secret of an Ingress that <see cref="Find"/> does not return.</summary>
    ObjectContent FindOpaqueTlsSecret(ObjectKey key);

    IEnumerable<EndpointSlice> GetEndpointSlices(ObjectKey service);
}
