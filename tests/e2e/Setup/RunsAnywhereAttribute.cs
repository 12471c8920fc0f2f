using Xunit.v3;

namespace Clarion.Tests.E2E.Setup;

/// <summary>Needs only kubectl, helm and a route to the pool, so it runs wherever the cluster's nodes are.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class RunsAnywhereAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("runs", "anywhere")];
}
