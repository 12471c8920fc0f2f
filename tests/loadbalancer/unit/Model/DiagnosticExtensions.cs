using Clarion.Model.Validation;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Model;

internal static class DiagnosticExtensions
{
    public static ValidationReason GetReason(this Diagnostic diagnostic) =>
        Enum.Parse<ValidationReason>(diagnostic.Code);
}
