using System.Reflection;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Network.Bgp;

/// <summary>Checks that the documented interoperability table matches <see cref="InteroperationTests"/>.</summary>
public sealed class FeatureTableTests
{
    private static readonly (string Name, string Title)[] Routers =
    [
        ("frr", "FRR"), ("bird", "BIRD"), ("gobgp", "GoBGP"), ("openbgpd", "OpenBGPD"), ("exabgp", "ExaBGP"),
    ];

    [Fact]
    public void Documented_interoperability_table_matches_the_tests()
    {
        var document = File.ReadAllText(Path.Combine(SourceTree.Root, "docs/guides/bgp-routers.md"));
        var rows = typeof(InteroperationTests).GetMethods().SelectMany(
            method => method.GetCustomAttributes<TraitAttribute>()
                .Where(trait => trait.Name == InteroperationTests.Feature),
            (method, feature) => FormatRow(feature.Value, method));
        Assert.Contains(
            $"| Feature | {string.Join(" | ", Routers.Select(router => router.Title))} |\n"
            + "|---|---|---|---|---|---|\n" + string.Join('\n', rows) + "\n",
            document, StringComparison.Ordinal);
    }

    private static string FormatRow(string feature, MethodInfo test)
    {
        var testedRouters = test.GetCustomAttributes<InlineDataAttribute>().Select(data => data.Data[0]).ToHashSet();
        // A test without a router parameter runs against FRR.
        var cells = Routers.Select(router =>
            testedRouters.Contains(router.Name) || (testedRouters.Count == 0 && router.Name == "frr") ? "yes" : "");
        return $"| {feature} | {string.Join(" | ", cells)} |";
    }
}
