using Xunit.v3;

namespace Clarion.Tests.E2E.Setup;

/// <summary>
/// Marks a test that needs only kubectl, Helm and a route to the pool, so it can run on any external cluster.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class RunsAnywhereAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("runs", "anywhere")];
}
