using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Runs <c>clarion migrate</c> on each <see cref="CaseFile"/>, and compares the report.</summary>
public sealed partial class MigrateCaseTests
{
    /// <summary>The case with the report on ingress-nginx's defaults, which the other cases do not repeat.</summary>
    private const string DefaultCase = "Classes/default-installation.txt";

    private static readonly Lazy<Task<CliRun>> DefaultRun = new(() => RunAsync(CaseFile.Read(DefaultCase)));

    public static TheoryData<string> Cases => [.. CaseFile.FindNames()];

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Report_matches_the_case_file(string name)
    {
        var file = CaseFile.Read(name);

        var run = await RunAsync(file);

        var report = NextSteps().Replace(run.Error, "");
        if (file.Arguments.Contains("json"))
        {
            var defaults = name == DefaultCase ? null : JsonNode.Parse((await DefaultRun.Value).Output);
            report += new ReportSummary(defaults).Format(JsonNode.Parse(run.Output)!);
        }

        file.Verify($"exit {run.ExitCode}\n{report}");
    }

    private static Task<CliRun> RunAsync(CaseFile file) =>
        CliRun.RunAsync(["migrate", "-", .. file.Arguments], file.Input);

    /// <summary>Matches the section of the text report that is nearly the same for every input.</summary>
    [GeneratedRegex(@"Next steps\n(.+\n)+\n")]
    private static partial Regex NextSteps();
}
