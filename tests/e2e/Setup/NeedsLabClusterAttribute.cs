using Xunit.v3;

namespace Clarion.Tests.E2E.Setup;

/// <summary>
/// Cannot run on a contributor's own cluster: it switches a node, a cable or the API server off, or needs the
/// conformance suite, or clients on the link of the nodes' own addresses.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class NeedsLabClusterAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("needs", "lab-cluster")];
}
