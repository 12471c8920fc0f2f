using Xunit.v3;

namespace Clarion.Tests.E2E.Setup;

/// <summary>
/// Assigns a class to the second of the two clusters that <c>./test</c> runs at the same time. Any class can run on
/// either cluster. Move the attribute between classes to keep the durations of both halves similar, above all in the
/// full level.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class SecondClusterAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("cluster", "second")];
}
