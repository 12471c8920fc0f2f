using Clarion.Inspection.Findings;
using Clarion.Translation.Views;

namespace Clarion.Commands.Explain;

/// <summary>Builds the table that shows who may enter, and whether the identity provider works.</summary>
internal static class LoginTable
{
    /// <summary>The number of logins that fit on a screen.</summary>
    private const int MaxListedRows = 20;

    private static readonly Column[] Columns =
    [
        new Column("LOGIN", "login"), new Column("HOSTS", "hosts"), new Column("ALLOWS", "allow"),
        new Column("SKIPPED FOR", "skipSourceRanges"), new Column("PROVIDER", "provider"),
        new Column("PROVIDER STATE", "providerState"),
    ];

    /// <summary>Returns the table with one row for each login of some rules, or nothing if there is none.</summary>
    /// <param name="includes">Selects the logins, or is null for all.</param>
    public static IEnumerable<Section> Create(
        GatewayView view, IEnumerable<ServedRule> rules, Func<ServedLogin, bool>? includes = null)
    {
        var rows = (
            from rule in rules
            from login in view.Served.GetLogins(rule)
            where includes?.Invoke(login) != false
            group rule by login into uses
            select CreateRow(view, uses.Key, [.. uses])).ToList();
        if (rows.Count == 0)
            yield break;
        yield return new TableSection("logins", Columns, [.. rows])
        {
            Title = "Logins",
            IdentityColumnCount = 3,
            Limit = (MaxListedRows, "use -o json to list all"),
        };
    }

    private static Cell[] CreateRow(GatewayView view, ServedLogin login, List<ServedRule> rules) =>
    [
        login.Group is null ? login.Kind : $"{login.Kind} (alternative)",
        Cell.FromList(rules.SelectMany(rule => rule.Hosts).Distinct()),
        Cell.FromList(login.Allow ?? []),
        Cell.FromList(login.SkippedRanges ?? []),
        login.IsSignIn ? (Cell)login.Issuer with { Subject = $"{login.Provider}" } : Cell.None,
        login.IsSignIn ? CreateState(view, login, rules) : Cell.None,
    ];

    private static Cell CreateState(GatewayView view, ServedLogin login, List<ServedRule> rules)
    {
        var findings = rules.Select(rule => rule.Route).Distinct()
            .SelectMany(route => SignInFindings.FindForRoute(view, route));
        if (findings.Any(finding => finding.Related == login.Provider))
            return ((Cell)"failing").WithTone(Tone.Bad);
        return view.Failures.ContactedProviders.Contains($"{login.Provider.Namespace}/{login.Provider.Name}")
            ? ((Cell)"ok").WithTone(Tone.Good)
            : ((Cell)"not checked").WithTone(Tone.Warning);
    }
}
