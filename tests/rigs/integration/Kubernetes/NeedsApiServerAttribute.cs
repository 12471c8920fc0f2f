using Xunit.v3;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>
/// Marks tests that start a real kube-apiserver. <c>./test --all</c> repeats them on other Kubernetes versions.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
internal sealed class NeedsApiServerAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("needs", "kube-apiserver")];
}
