using Xunit.v3;

namespace Clarion.Tests.E2E.Setup;

/// <summary>
/// Marks a test that cannot run on an external cluster. Such a test powers off a node, cuts a link, stops the API
/// server, runs the conformance suite, or needs clients on the same link as the nodes' primary addresses.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class NeedsLabClusterAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("needs", "lab-cluster")];
}
