using System.Text.Json.Nodes;
using Clarion.Api;

namespace Clarion.Inspection.Findings;

/// <summary>Formats diagnostics, so that every inspection command and the dashboard show them alike.</summary>
internal static class FindingCells
{
    /// <summary>
    /// The kinds whose details need the field in front. The details about Gateway API objects, Ingresses and policies
    /// name the field themselves.
    /// </summary>
    private static readonly string[] KindsWithFieldPrefix =
    [
        Kinds.IPAddressPool.Kind, Kinds.L2Advertisement.Kind, Kinds.BgpAdvertisement.Kind, Kinds.BgpPeer.Kind,
        Kinds.Community.Kind, Kinds.BfdProfile.Kind, Kinds.ConfigMap.Kind, Kinds.Service.Kind,
    ];

    public static DiagnosticPrefix GetPrefix(Diagnostic diagnostic) =>
        KindsWithFieldPrefix.Contains(diagnostic.Subject.Kind) ? DiagnosticPrefix.Field : DiagnosticPrefix.None;

    public static Cell CreateSeverity(Diagnostic diagnostic) => diagnostic.IsError
        ? new Cell("problem", "error") { Tone = Tone.Bad }
        : new Cell("notice", "warning") { Tone = Tone.Warning };

    /// <summary>Creates the cell that names the object, or counts the objects of a finding about a kind.</summary>
    public static Cell CreateSubject(Diagnostic diagnostic)
    {
        var subject = diagnostic.Subject;
        var count = subject.Name.Length == 0 ? diagnostic.Affected.Count(item => item.Kind == subject.Kind) : 0;
        var cell = count > 0 ? FindingGroups.FormatCount(count, subject.Kind) : ObjectCells.CreateLink(subject);
        return cell with { Value = ToJson(subject) };
    }

    /// <summary>Creates a cell with the field, the detail and the fix. JSON adds the other properties.</summary>
    public static Cell CreateMessage(Diagnostic diagnostic)
    {
        var value = new JsonObject
        {
            ["code"] = diagnostic.Code,
            ["field"] = diagnostic.Field,
            ["detail"] = diagnostic.Message,
            ["fix"] = diagnostic.Fix,
            ["effect"] = diagnostic.Effect.ToString(),
            ["affected"] = new JsonArray([.. diagnostic.Affected.Select(ToJson)]),
            ["docs"] = diagnostic.Reason.Link,
        };
        return Cell.FromDiagnostic(diagnostic, GetPrefix(diagnostic), value);
    }

    /// <summary>Returns a line for the "What to do" section of <c>clarion explain</c>.</summary>
    public static string FormatAdvice(Diagnostic diagnostic) =>
        $"{diagnostic.Subject}: {DiagnosticText.Format(diagnostic, GetPrefix(diagnostic))}";

    private static JsonObject ToJson(ObjectId item) =>
        new() { ["kind"] = item.Kind, ["namespace"] = item.Namespace, ["name"] = item.Name };
}
