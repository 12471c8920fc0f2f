using System.Text.Json.Nodes;
using Clarion.Output;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Tests.Integration.Processes.Differential;

/// <summary>Checks that the differential test is complete and can fail.</summary>
public sealed class ComparisonTests
{
    [Fact]
    public void Cases_use_every_supported_annotation()
    {
        var used = CaseTable.Load().Ingresses.SelectMany(ingress => ingress.Annotations.Keys);
        var supported = NginxAnnotationCatalog.All.Where(info => info.Support == AnnotationSupport.Supported);

        // SnippetFuzzTests compares the snippets with nginx itself.
        Assert.Empty(supported.Select(info => info.Name).Except(used).Except(["server-snippet", "auth-snippet"]));
    }

    [Theory]
    [InlineData("200", "404", "b", "a", null)]
    [InlineData("200", "200", "b", "a", "Traefik has status: 200 instead of 404")]
    [InlineData("404", "404", "b", "a", "Clarion has status: 404 instead of 200")]
    [InlineData("200", "404", "a", "a", "no longer occurs")]
    [InlineData("200", "404", "b", "c", "Unexplained difference (Clarion | Traefik) in location: a | c")]
    public void Comparison_accepts_exactly_the_listed_differences(
        string clarionStatus, string traefikStatus, string traefikServer, string traefikLocation, string? problem)
    {
        var comparison = new Comparison(
            [new Difference("status", "", ""), new Difference("server", "", "") { Anywhere = [@"server: a \| b"] }]);
        var probe = new Probe("GET /", new Dictionary<string, JsonNode> { ["status"] = 200 });
        comparison.Add(
            probe with { Traefik = new Dictionary<string, JsonNode> { ["status"] = 404 }, Because = ["status"] },
            CreateResult(clarionStatus, "a", "a"), CreateResult(traefikStatus, "a", "a"));
        comparison.Add(probe, CreateResult("200", "a", "a"), CreateResult("200", traefikServer, traefikLocation));

        if (problem is null)
            Assert.Empty(comparison.GetProblems());
        else
            Assert.Contains(problem, Assert.Single(comparison.GetProblems()), StringComparison.Ordinal);
    }

    private static Dictionary<string, string> CreateResult(string status, string server, string location) =>
        new() { ["status"] = status, ["server"] = server, ["location"] = location };
}
