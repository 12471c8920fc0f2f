using System.Reflection;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Network.Bgp;

/// <summary>docs/bgp.md says of each router what <see cref="InteroperationTests"/> tests with it.</summary>
public sealed class FeatureTableTests
{
    private static readonly (string Name, string Title)[] Routers =
    [
        ("frr", "FRR"), ("bird", "BIRD"), ("gobgp", "GoBGP"), ("openbgpd", "OpenBGPD"), ("exabgp", "ExaBGP"),
    ];

    [Fact]
    public void The_documents_say_what_is_tested_with_which_router()
    {
        var document = File.ReadAllText(Path.Combine(SourceTree.Root, "docs/bgp.md"));
        var rows = typeof(InteroperationTests).GetMethods().SelectMany(
            method => method.GetCustomAttributes<TraitAttribute>(), (method, feature) => RowOf(feature.Value, method));
        Assert.Contains(
            $"| | {string.Join(" | ", Routers.Select(router => router.Title))} |\n|---|---|---|---|---|---|\n"
            + string.Join('\n', rows) + "\n",
            document, StringComparison.Ordinal);
    }

    private static string RowOf(string feature, MethodInfo test)
    {
        var tested = test.GetCustomAttributes<InlineDataAttribute>().Select(data => data.Data[0]).ToHashSet();
        // One that has no choice is about FRR.
        return $"| {feature} | " + string.Join(" | ", Routers.Select(router =>
            tested.Contains(router.Name) || (tested.Count == 0 && router.Name == "frr") ? "yes" : "")) + " |";
    }
}
