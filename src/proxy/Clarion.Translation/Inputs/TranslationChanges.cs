using Clarion.Api.Meta;

namespace Clarion.Translation.Inputs;

/// <summary>The changes to the input of a translation. Listing an object that has not changed is harmless.</summary>
public sealed class TranslationChanges
{
    /// <summary>The kind that stands for all kinds of <see cref="GatewayObjects.ForeignPolicies"/>.</summary>
    public const string ForeignPolicyKind = "ForeignPolicy";

    /// <summary>The new version of each changed object, or null if it was deleted.</summary>
    /// <remarks>
    /// An object that <see cref="GatewayObjects"/> looks up by name is looked up again, so it needs no version.
    /// EndpointSlices are listed under the key of their Service, and a write error counts as a change of its Service.
    /// </remarks>
    public Dictionary<ResourceId, IObject?> Objects { get; } = [];

    /// <summary>Whether <see cref="GatewayObjects.AllocateProxyPorts"/> could now give another result.</summary>
    public bool AffectsProxyPorts { get; set; }

    /// <summary>Adds an entry to <see cref="Objects"/>, and returns this instance.</summary>
    public TranslationChanges Add(string kind, ObjectKey key, IObject? version = null)
    {
        Objects[new ResourceId(kind, key)] = version;
        return this;
    }
}
