using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;

namespace Clarion.Model.Validation;

/// <summary>Collects the validation errors and warnings of one object during parsing.</summary>
internal sealed class DiagnosticCollector(ObjectId subject)
{
    private readonly ImmutableArray<Diagnostic>.Builder errors = ImmutableArray.CreateBuilder<Diagnostic>();
    private readonly ImmutableArray<Diagnostic>.Builder warnings = ImmutableArray.CreateBuilder<Diagnostic>();

    /// <summary>Gets the number of errors, excluding warnings.</summary>
    public int Count => errors.Count;

    public ObjectId Subject => subject;

    /// <summary>
    /// Creates a collector for a Kubernetes object. If a field of the object could not be deserialized, the collector
    /// starts with an error for it. Status fields are exempt because they configure nothing.
    /// </summary>
    public static DiagnosticCollector Create(string kind, ObjectMeta metadata)
    {
        var collector = new DiagnosticCollector(new ObjectId(kind, metadata.Name));
        if (metadata.Unreadable is { } field && !field.StartsWith("status", StringComparison.Ordinal))
            collector.Add(field, ValidationReason.Malformed, "the value has the wrong type for this field");
        return collector;
    }

    public void Add(Diagnostic diagnostic) => (diagnostic.IsError ? errors : warnings).Add(diagnostic);

    /// <inheritdoc cref="ValidationReasons.ToError"/>
    public void Add(string field, ValidationReason reason, string detail, string? fix = null) =>
        Add(reason.ToError(subject, field, detail, fix));

    /// <summary>Adds a warning, which does not make the object invalid.</summary>
    public void AddWarning(string field, ValidationReason reason, string detail, string? fix = null) =>
        Add(reason.ToWarning(subject, field, detail, fix));

    /// <summary>
    /// Adds a warning for each annotation that has Clarion's prefix but does not apply to the object.
    /// </summary>
    public void WarnAboutUnknownAnnotations(ObjectMeta metadata, params string[] knownNames)
    {
        var fix = knownNames.Length == 0 ? "Remove it." : $"Use {string.Join(" or ", knownNames)}.";
        foreach (var (name, _) in Annotations.GetClarionAnnotations(metadata))
        {
            if (!knownNames.Contains(name))
            {
                AddWarning($"metadata.annotations[{name}]", ValidationReason.SettingIgnored,
                    $"unknown annotation \"{name}\" is ignored", fix);
            }
        }
    }

    /// <summary>Returns the distinct values in their original order and reports an error for each duplicate.</summary>
    public ImmutableArray<string> RejectDuplicates(IEnumerable<string> values, string field)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        var distinct = ImmutableArray.CreateBuilder<string>();
        var index = 0;
        foreach (var value in values)
        {
            if (seen.Add(value))
                distinct.Add(value);
            else
                Add($"{field}[{index}]", ValidationReason.Duplicate, $"\"{value}\" is listed twice", "Remove one.");
            index++;
        }

        return distinct.ToImmutable();
    }

    public Parsed<T> ToResult<T>(T value) => new(value, ToImmutable()) { Warnings = warnings.ToImmutable() };

    public ImmutableArray<Diagnostic> ToImmutable() => errors.ToImmutable();
}
