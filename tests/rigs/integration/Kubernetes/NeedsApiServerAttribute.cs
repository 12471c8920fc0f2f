using Clarion.Tests.Integration.Levels;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>
/// Marks tests that start a real kube-apiserver. <c>./test --all</c> repeats them on other Kubernetes versions.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
internal sealed class NeedsApiServerAttribute : FullLevelAttribute
{
    public override IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() =>
        [.. base.GetTraits(), new("needs", "kube-apiserver")];
}
