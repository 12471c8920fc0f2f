using Clarion.Commands.Help;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>Checks the man page. With <c>CLARION_UPDATE=1</c>, the test regenerates the page.</summary>
public sealed class ManualPageTests
{
    private const string Page = "docs/clarion.1";

    [Fact]
    public void Man_page_matches_the_command_line_definition()
    {
        if (Environment.GetEnvironmentVariable("CLARION_UPDATE") == "1")
            File.WriteAllText(Repository.GetPath(Page), ManualPage.Write(CommandTree.CreateDefault()));
        Assert.Equal(ManualPage.Write(CommandTree.CreateDefault()), File.ReadAllText(Repository.GetPath(Page)));
    }
}
