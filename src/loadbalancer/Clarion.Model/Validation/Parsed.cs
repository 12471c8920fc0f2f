namespace Clarion.Model.Validation;

/// <summary>The result of parsing an object: its value and its validation errors.</summary>
/// <param name="Value">The parsed value. If there are errors, the invalid parts are omitted.</param>
/// <param name="Errors">The validation errors. Empty if the object is valid.</param>
public sealed record Parsed<T>(T Value, ImmutableArray<Diagnostic> Errors)
{
    /// <summary>Gets the problems that should be fixed but do not make the object invalid.</summary>
    public ImmutableArray<Diagnostic> Warnings { get; init; } = [];

    public bool IsValid => Errors.IsEmpty;
}
