using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Unit.Routing.Snapshots;

/// <summary>
/// Compares protections that have alternatives with their truth tables. A set of three logins is a bit mask.
/// </summary>
public sealed class ProtectionChoiceTests
{
    private const int AllLogins = 0b111;

    [Fact]
    public void Protection_covers_another_exactly_if_it_admits_no_further_client()
    {
        var sets = Enumerable.Range(1, AllLogins).ToList();
        var cases = sets.SelectMany(first => sets.Select(second => new[] { first, second }))
            .Select(choices => (Choices: choices, Protection: Create(choices))).ToList();

        foreach (var (left, right) in cases.SelectMany(left => cases.Select(right => (left, right))))
        {
            var expected = sets.TrueForAll(client => !Admits(left.Choices, client) || Admits(right.Choices, client));
            Assert.True(
                expected == left.Protection.Covers(right.Protection),
                $"{string.Join('&', left.Choices)} and {string.Join('&', right.Choices)}");
            if (left.Protection.Equals(right.Protection))
                Assert.Equal(left.Protection.GetHashCode(), right.Protection.GetHashCode());
        }
    }

    [Fact]
    public void Choice_requires_an_identity_and_names_its_alternatives()
    {
        var protection = Create([0b011]);

        Assert.Equal((true, false), (protection.RequiresIdentity, protection.IsOpen));
        Assert.Equal("Basic authentication or JWT", protection.ToString());
    }

    private static bool Admits(int[] choices, int client) => choices.All(choice => (choice & client) != 0);

    private static Protection Create(int[] choices) => Protection.Create(choices.Select((choice, index) =>
        new ProxyPolicy
        {
            LoginGroup = $"a/{index}",
            BasicAuth = (choice & 0b001) == 0 ? null : ProtectionTests.CreateLogin("A", "ann").BasicAuth,
            Jwt = (choice & 0b010) == 0 ? null : new JwtRule("issuer"),
            SignIn = (choice & 0b100) == 0 ? null : new SignInRule([new(Group: "admins")]),
        }));
}
