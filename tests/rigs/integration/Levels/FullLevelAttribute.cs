using Xunit.v3;

namespace Clarion.Tests.Integration.Levels;

/// <summary>
/// The base class of the attributes that move a test from the basic level to the full level. The subclass names the
/// reason. Plain <c>./test</c> and <c>dotnet test</c> leave out the tests that have the trait.
/// </summary>
internal abstract class FullLevelAttribute : Attribute, ITraitAttribute
{
    public const string TraitName = "level";
    public const string TraitValue = "full";

    public virtual IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new(TraitName, TraitValue)];
}
