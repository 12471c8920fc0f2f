using Clarion.Migration;
using Clarion.Model.Validation;

namespace Clarion.Commands.Migrate;

/// <summary>A loss or a note in the text report, with all objects that have it.</summary>
internal sealed record MigrationCause(string Text, IReadOnlyList<InputObject> Objects)
{
    /// <summary>The number of different values of one field above which the report shows only an example.</summary>
    private const int MaxVariants = 5;

    /// <summary>The IDs of the losses, which their effects on other objects share.</summary>
    public IReadOnlyList<string> Ids { get; init; } = [];

    /// <summary>Groups the losses that have one of the given impacts by their detail and their fix.</summary>
    public static IEnumerable<MigrationCause> GroupLosses(
        IEnumerable<ObjectReport> reports, params IReadOnlyList<LossImpact> impacts)
    {
        List<Loss> losses =
        [
            .. from report in reports
               from setting in report.Lost
               where impacts.Contains(setting.Impact) && setting.Cause is null
               select new Loss(report.Input, setting.Diagnostic, report.GetId(setting)),
        ];
        var repeatedFields = losses.Where(loss => loss.Diagnostic.Field.Length > 0)
            .GroupBy(loss => (loss.Diagnostic.Code, loss.Diagnostic.Field, GetSubcause(loss.Diagnostic)))
            .Where(HasManyVariants).ToList();
        var causes = losses.Except(repeatedFields.SelectMany(variants => variants))
            .GroupBy(loss => (loss.Diagnostic.Message, loss.Diagnostic.Fix))
            .Select(same => Create([.. same], ""));
        return repeatedFields.Select(variants => Create([.. variants], " The details differ for the other objects."))
            .Concat(causes);
    }

    public static IEnumerable<MigrationCause> GroupNotes(IEnumerable<ObjectReport> reports) =>
        from report in reports
        from note in report.Notes
        group report.Input by note into objects
        select new MigrationCause(objects.Key, [.. objects.Distinct()]);

    public static string Describe(Diagnostic diagnostic)
    {
        var text = DiagnosticText.Format(diagnostic);
        return diagnostic.Field.Length > 0 ? $"{diagnostic.Field}: {text}" : text;
    }

    /// <summary>Returns the fix if the code is too general to identify a cause. Other fixes can name objects.</summary>
    private static string? GetSubcause(Diagnostic diagnostic) =>
        diagnostic.Code is nameof(ValidationReason.SettingIgnored) or nameof(ValidationReason.Malformed)
            ? diagnostic.Fix
            : null;

    private static bool HasManyVariants(IEnumerable<Loss> losses) =>
        losses.DistinctBy(loss => loss.Input).DistinctBy(loss => loss.Diagnostic.Message).Count() > MaxVariants;

    private static MigrationCause Create(List<Loss> losses, string suffix)
    {
        var fields = losses.Select(loss => loss.Diagnostic.Field).Where(name => name.Length > 0).Distinct();
        var text = Describe(losses[0].Diagnostic with { Field = string.Join(", ", fields) });
        return new MigrationCause(text + suffix, [.. losses.Select(loss => loss.Input).Distinct()])
        {
            Ids = [.. losses.Select(loss => loss.Id)],
        };
    }

    private sealed record Loss(InputObject Input, Diagnostic Diagnostic, string Id);
}
