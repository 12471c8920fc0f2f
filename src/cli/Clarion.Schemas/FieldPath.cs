using System.Globalization;

namespace Clarion.Schemas;

/// <summary>
/// Builds field paths in the notation of Kubernetes validation errors, such as <c>spec.ports[0].port</c>.
/// </summary>
public static class FieldPath
{
    public static string AppendField(string path, string name) => path.Length == 0 ? name : $"{path}.{name}";

    public static string AppendIndex(string path, int index) =>
        string.Create(CultureInfo.InvariantCulture, $"{path}[{index}]");
}
