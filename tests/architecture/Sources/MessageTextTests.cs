namespace Clarion.Tests.Architecture.Sources;

/// <summary>Checks that no code decides by searching the text of a message.</summary>
public sealed class MessageTextTests
{
    /// <summary>The members that may look into a message, each with its justification.</summary>
    private static readonly string[] Exceptions =
    [
        // Formatting, which decides nothing: capitalization, and Clarion's namespace in the commands of a catalog.
        "ReasonText.ToSentence",
        "ClusterSnapshot.WithNamespace",

        // This removes the requests from the log in a container's termination message, and decides nothing.
        "AccessLogFilter.GetOwnMessages",

        // The YAML parser starts its messages with a position, which Clarion reports in separate fields.
        "YamlText.RunParser",

        // A condition has no field for the health state, so the state is a documented prefix of its message.
        "HealthConditions.IsDown",

        // .NET has no code that tells whether the server or the client ended an HTTP/2 stream.
        "Failure.IsResetByServer",
        "Failure.IsStreamReset",

        // The API server has no code that distinguishes a denial by RBAC from a denial by admission.
        "ErrorReader.FormatMessage",

        // This removes an object's name from the API server's message, and decides nothing.
        "TranslationLoop.DescribeWriteError",

        // This parses the syntax of a built-in table of validation rules, not a reported message.
        "CoreSchemas.ParseRule",
    ];

    [Fact]
    public void Production_code_does_not_search_messages()
    {
        var searches = (
            from path in Repository.FindSources("*.cs")
            from search in MessageTextRule.FindSearches(File.ReadAllText(Repository.GetPath(path)))
            select (Path: path, search.Member, search.Line)).ToList();

        Rule.AssertNoViolations(
            from search in searches
            where !Exceptions.Contains(search.Member)
            select $"{search.Path}:{search.Line}: {search.Member} searches the text of a message. Use the code, "
                + "subject, field or effect of a Diagnostic.");
        Assert.Empty(Exceptions.Except(searches.Select(search => search.Member)));
    }

    [Theory]
    [InlineData("error.Message.Contains(name)", true)]
    [InlineData("condition?.Message?.StartsWith(name)", true)]
    [InlineData("(error.Detail ?? name).Split(';')", true)]
    [InlineData("message!.EndsWith(name)", true)]
    [InlineData("Pattern().IsMatch(error.Fix)", true)]
    [InlineData("error.Message == \"not found\"", true)]
    [InlineData("error.Remedy is \"a\" or \"b\"", true)]
    [InlineData("error.Message == other.Message", false)]
    [InlineData("error.Detail is null or \"\"", false)]
    [InlineData("error.Field.StartsWith(name)", false)]
    [InlineData("prefix.Contains(address)", false)]
    public void The_rule_recognizes_searches_in_prose(string expression, bool isSearch) =>
        Assert.Equal(isSearch, MessageTextRule.FindSearches($"class A {{ object B() => {expression}; }}").Any());
}
