using Clarion.Testing.Sources;

namespace Clarion.Tests.Tooling.Scripts;

/// <summary>Checks that the published tables and charts match bench/results.json.</summary>
public sealed class BenchmarkRenderTests
{
    [Fact]
    public Task Tables_and_charts_match_the_results_file() =>
        Script.RunAsync(TestTools.GetProgram("python3"), Repository.GetPath("bench/render"), "--check");
}
