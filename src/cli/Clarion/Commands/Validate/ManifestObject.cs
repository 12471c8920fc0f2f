using System.Text.Json.Nodes;
using Clarion.Kubernetes.Yaml;
using Clarion.Model.Validation;
using Clarion.Schemas;

namespace Clarion.Commands.Validate;

/// <summary>A Kubernetes object that was read from a manifest file, with its location.</summary>
/// <param name="File">The file name as given on the command line.</param>
/// <param name="Lines">The line numbers of the fields in the YAML document.</param>
/// <param name="Path">
/// The path of the object within the document. It is empty unless the object is an item of a List.
/// </param>
internal sealed record ManifestObject(string File, YamlLineMap Lines, string Path, JsonObject Json)
{
    public string ApiVersion => Json.GetString("apiVersion") ?? "";

    /// <summary>Gets the API group, or an empty string for the core group.</summary>
    public string Group => ApiVersion.Split('/') is [var group, _] ? group : "";

    public string Kind => Json.GetString("kind") ?? "";

    /// <summary>Gets <c>metadata.name</c>, or an empty string if it is not set.</summary>
    public string Name => Json.GetObject("metadata").GetString("name") ?? "";

    /// <summary>
    /// Gets <c>metadata.namespace</c>, or an empty string if the namespace is chosen when the manifest is applied.
    /// </summary>
    public string Namespace => Json.GetObject("metadata").GetString("namespace") ?? "";

    public string Title => $"{Kind}/{Name}";

    /// <summary>Finds the line of a diagnostic about this object.</summary>
    public ManifestDiagnostic Locate(Diagnostic diagnostic) => new(
        File, Lines.GetLine(GetDocumentPath(diagnostic.Field)), diagnostic with { Subject = new ObjectId(Kind, Name) });

    /// <summary>Creates an error for a field of this object.</summary>
    /// <param name="fix">A complete sentence, or null if the catalog's remedy for the reason fits.</param>
    public ManifestDiagnostic CreateError(string field, ValidationReason reason, string detail, string? fix = null) =>
        Locate(new Diagnostic(ValidationReasons.Catalog[reason], detail)
        {
            Field = field,
            Fix = fix,
            Effect = DiagnosticEffect.Rejected,
        });

    /// <summary>Creates a warning for a field of this object.</summary>
    /// <param name="fix">A complete sentence, or null if the catalog's remedy for the reason fits.</param>
    public ManifestDiagnostic CreateWarning(string field, ValidationReason reason, string detail, string? fix = null) =>
        Locate(new Diagnostic(ValidationReasons.Catalog[reason], detail)
        {
            Field = field,
            Fix = fix,
            Severity = DiagnosticSeverity.Warning,
        });

    /// <summary>Converts a field path within this object to a path within the YAML document.</summary>
    public string GetDocumentPath(string field) => field.Length == 0 ? Path : FieldPath.AppendField(Path, field);
}

/// <summary>A diagnostic with its location in a manifest file.</summary>
/// <param name="File">The file name as given on the command line.</param>
/// <param name="Line">The 1-based line number.</param>
/// <param name="Diagnostic">The problem. Its subject is empty if the text is not a valid object.</param>
internal sealed record ManifestDiagnostic(string File, long Line, Diagnostic Diagnostic)
{
    /// <summary>
    /// Gets whether the diagnostic comes from a CEL validation rule in the CRD. If Clarion's own validation reports an
    /// error for the same field, that error replaces it.
    /// </summary>
    public bool IsFromCelRule { get; init; }

    /// <summary>Creates an error for text that is not a valid object.</summary>
    public static ManifestDiagnostic CreateFileError(string file, long line, string detail, string fix) => new(
        file,
        line,
        new Diagnostic(ValidationReasons.Catalog[ValidationReason.Malformed], detail)
        {
            Fix = fix,
            Effect = DiagnosticEffect.Rejected,
        });

    /// <summary>Formats the diagnostic like that of a compiler, so that editors can jump to its location.</summary>
    public override string ToString() => $"{File}:{Line}: {(Diagnostic.IsError ? "error" : "warning")}: {Diagnostic}";
}
