using System.Reflection;
using System.Text.RegularExpressions;
using Clarion.Primitives;
using Clarion.Tests.Architecture.References;

namespace Clarion.Tests.Architecture.Documents;

public sealed partial class ReasonTests
{
    /// <summary>Codes in logs and metrics, and the page whose table explains each of them.</summary>
    private static readonly Dictionary<string, string> InTables = new()
    {
        ["AnswerReason"] = "docs/gateway.md",
        ["DatagramDropReason"] = "docs/metrics.md",
        ["TakeoverCause"] = "docs/metrics.md",
    };

    /// <summary>Those that need no catalogue, and why.</summary>
    private static readonly Dictionary<string, string> Exempt = new()
    {
        ["ApiErrorReason"] = "for the code that retries; people get the error's message",
        ["BfdDiagnostic"] = "a field on the wire, which RFC 5880 explains",
        ["BfdFault"] = "a packet that is ignored is not explained",
        ["ConnectionProblem"] = "words for the kernel's errors, an open set without codes; each has its remedy in it",
        ["DropReason"] = "a packet that is not answered is counted, not explained",
        ["GossipFault"] = "shown as a DatagramDropReason",
        ["NotificationCode"] = "a field on the wire, shown in the words of RFC 4271 and its kin",
        ["SessionEndCause"] = "for the code; people get SessionEnd.Detail, which quotes the peer or the kernel",
        ["StopReason"] = "no problem, and so no remedy",
    };

    [Fact]
    public void Every_reason_stands_in_the_documents_as_in_the_code()
    {
        if (Environment.GetEnvironmentVariable("CLARION_UPDATE") == "1")
            File.WriteAllText(Repository.PathOf(ReasonPage.Path), ReasonPage.Render());
        Assert.Equal(ReasonPage.Render(), File.ReadAllText(Repository.PathOf(ReasonPage.Path)));
    }

    [Fact]
    public void Every_reason_has_a_sentence_a_remedy_and_a_heading()
    {
        var page = ReasonPage.Render().Split('\n').ToHashSet();
        var texts = Catalogues().SelectMany(TextsOf).ToList();
        Assert.NotEmpty(texts);
        Rule.HasNoBreach(
        [
            .. texts.Where(text => !text.Sentence.EndsWith('.')).Select(text => $"{text.Code}: no sentence"),
            .. texts.Where(text => !text.Remedy.EndsWith('.')).Select(text => $"{text.Code}: no remedy"),
            .. texts.Where(text => !page.Contains($"### {text.Code}")).Select(text => $"{text.Code}: not on the page"),
        ]);
    }

    [Fact]
    public void Every_set_of_reasons_has_a_catalogue_or_says_why_not()
    {
        var saidToBeWhy = Repository.Files("src", "*.cs")
            .SelectMany(path => EnumThatSaysWhy().Matches(File.ReadAllText(Repository.PathOf(path))))
            .Select(match => match.Groups[1].Value).ToHashSet();
        var without = Types().Where(type => type.IsEnum || type is { IsAbstract: true, IsSealed: true })
            .Except(Catalogues().Select(field => field.FieldType.GenericTypeArguments[0]))
            .Select(type => type.Name).Where(name => NameOfReasons().IsMatch(name) || saidToBeWhy.Contains(name))
            .ToList();
        string[] listed = [.. InTables.Keys, .. Exempt.Keys];
        Rule.HasNoBreach(
        [
            .. without.Except(listed).Select(name => $"{name} has no catalogue"),
            .. listed.Except(without).Select(name => $"{name} need not be listed any more"),
        ]);
    }

    [Fact]
    public void Every_code_without_a_catalogue_stands_in_its_table() => Rule.HasNoBreach(
        from type in Types()
        where InTables.ContainsKey(type.Name)
        let page = File.ReadAllText(Repository.PathOf(InTables[type.Name]))
        from code in type.GetFields(BindingFlags.Static | BindingFlags.Public)
        where !Regex.IsMatch(page, $@"(?m)^\|.*\b{code.Name}\b")
        select $"{type.Name}.{code.Name} is not in {InTables[type.Name]}");

    private static IEnumerable<ReasonText> TextsOf(FieldInfo catalogue) =>
        (IEnumerable<ReasonText>)catalogue.FieldType.GetProperty("All")!.GetValue(catalogue.GetValue(null))!;

    private static IEnumerable<FieldInfo> Catalogues() =>
        from type in Types()
        from field in type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
        where field.FieldType.IsGenericType
            && field.FieldType.GetGenericTypeDefinition() == typeof(ReasonCatalogue<>)
        select field;

    private static IEnumerable<Type> Types() => ReferenceRules.All.SelectMany(name => Assembly.Load(name).GetTypes());

    [GeneratedRegex("(Reason|Verdict|Problem|Cause|Fault|Failure)$")]
    private static partial Regex NameOfReasons();

    /// <summary>Whatever it is called, its summary begins with "Why".</summary>
    [GeneratedRegex(@"<summary>\s*(?:/// )?Why .*\n(?:\s*///.*\n)*\s*\w+ enum (\w+)")]
    private static partial Regex EnumThatSaysWhy();
}
