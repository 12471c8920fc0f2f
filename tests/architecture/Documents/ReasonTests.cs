using System.Reflection;
using System.Text.RegularExpressions;
using Clarion.Primitives;
using Clarion.Tests.Architecture.References;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>Checks that every reason code is documented, either through a catalog or in a reference table.</summary>
public sealed partial class ReasonTests
{
    /// <summary>
    /// The types that have no catalog because a reference table explains their codes, each with the page of that table.
    /// These codes appear in logs and metrics.
    /// </summary>
    private static readonly Dictionary<string, string> TablePages = new()
    {
        ["LocalReplyReason"] = "docs/reference/errors.md",
        ["FailureCause"] = "docs/reference/errors.md",
        ["CloseReason"] = "docs/reference/metrics.md",
        ["StaleCause"] = "docs/operations/troubleshooting.md",
        ["DatagramDropReason"] = "docs/reference/metrics.md",
        ["TakeoverCause"] = "docs/reference/metrics.md",
    };

    /// <summary>Maps each type that needs no catalog to the justification for the exemption.</summary>
    private static readonly Dictionary<string, string> Exemptions = new()
    {
        ["ApiErrorReason"] = "Only the retry logic uses it. Users see the message of the error.",
        ["BfdDiagnostic"] = "It is a protocol field that RFC 5880 defines.",
        ["BfdPacketError"] = "Ignored packets are not explained to users.",
        ["DropReason"] = "Dropped packets are counted but not explained.",
        ["GossipFault"] = "It is reported as a DatagramDropReason.",
        ["HtpasswdProblem"] = "It is reported as the detail of SettingIgnored or UserLocked.",
        ["NotificationCode"] = "It is a protocol field that is shown with the names from RFC 4271 and related RFCs.",
        ["SampleFailure"] = "Only the comparison of proxies uses it. Users see the error of the connection.",
        ["SessionCloseCause"] = "Only the code uses it. Users see a detail text that quotes the peer or the kernel.",
        ["StopReason"] = "It is not a problem, so it has no fix.",
        ["VisitFault"] = "It is reported as a FindingReason.",
    };

    [Fact]
    public void Reason_reference_matches_the_catalogs()
    {
        if (Environment.GetEnvironmentVariable("CLARION_UPDATE") == "1")
            File.WriteAllText(Repository.GetPath(ReasonPage.Path), ReasonPage.Render());
        Assert.Equal(ReasonPage.Render(), File.ReadAllText(Repository.GetPath(ReasonPage.Path)));
    }

    [Fact]
    public void Every_reason_has_a_description_a_remedy_and_a_heading()
    {
        var page = ReasonPage.Render().Split('\n').ToHashSet();
        var texts = GetCatalogFields().SelectMany(GetTexts).ToList();
        Assert.NotEmpty(texts);
        Rule.AssertNoViolations(
        [
            .. texts.Where(text => !text.Sentence.EndsWith('.'))
                .Select(text => $"The description of {text.Code} must end with a period."),
            .. texts.Where(text => !text.Remedy.EndsWith('.'))
                .Select(text => $"The remedy of {text.Code} must end with a period."),
            .. texts.Where(text => !page.Contains($"### {text.Code}"))
                .Select(text => $"{text.Code} has no heading in {ReasonPage.Path}. Add its catalog to ReasonPage."),
        ]);
    }

    [Fact]
    public void Every_reason_type_has_a_catalog_or_an_exemption()
    {
        var documentedAsReasons = Repository.FindSources("*.cs")
            .SelectMany(path => EnumWithReasonSummary().Matches(File.ReadAllText(Repository.GetPath(path))))
            .Select(match => match.Groups[1].Value).ToHashSet();
        var typesWithoutCatalog = GetAllTypes()
            .Where(type => type.IsEnum || type is { IsAbstract: true, IsSealed: true })
            .Except(GetCatalogFields().Select(field => field.FieldType.GenericTypeArguments[0]))
            .Select(type => type.Name)
            .Where(name => ReasonTypeName().IsMatch(name) || documentedAsReasons.Contains(name))
            .ToList();
        string[] exemptTypes = [.. TablePages.Keys, .. Exemptions.Keys];
        Rule.AssertNoViolations(
        [
            .. typesWithoutCatalog.Except(exemptTypes).Select(
                name => $"{name} has no catalog. Add one, or exempt it in ReasonTests."),
            .. exemptTypes.Except(typesWithoutCatalog).Select(
                name => $"{name} needs no exemption. Remove it from ReasonTests."),
        ]);
    }

    [Fact]
    public void Every_code_without_a_catalog_is_in_its_reference_table() => Rule.AssertNoViolations(
        from type in GetAllTypes()
        where TablePages.ContainsKey(type.Name)
        let page = File.ReadAllText(Repository.GetPath(TablePages[type.Name]))
        from code in type.GetFields(BindingFlags.Static | BindingFlags.Public)
        let name = code.GetValue(null) as string ?? code.Name
        where !Regex.IsMatch(page, $@"(?m)^\|.*\b{name}\b")
        select $"{type.Name}.{code.Name} is missing from the table in {TablePages[type.Name]}.");

    private static IEnumerable<ReasonText> GetTexts(FieldInfo catalog) =>
        (IEnumerable<ReasonText>)catalog.FieldType.GetProperty("All")!.GetValue(catalog.GetValue(null))!;

    private static IEnumerable<FieldInfo> GetCatalogFields() =>
        from type in GetAllTypes()
        from field in type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
        where field.FieldType.IsGenericType
            && field.FieldType.GetGenericTypeDefinition() == typeof(ReasonCatalog<>)
        select field;

    private static IEnumerable<Type> GetAllTypes() =>
        ReferenceRules.All.SelectMany(name => Assembly.Load(name).GetTypes());

    [GeneratedRegex("(Reason|Verdict|Problem|Cause|Fault|Failure)$")]
    private static partial Regex ReasonTypeName();

    /// <summary>Matches an enum whose summary has "why" or "reason" in its first line.</summary>
    [GeneratedRegex(@"<summary>\s*(?:/// )?.*\b(?i:why|reasons?)\b.*\n(?:\s*///.*\n)*\s*\w+ enum (\w+)")]
    private static partial Regex EnumWithReasonSummary();
}
