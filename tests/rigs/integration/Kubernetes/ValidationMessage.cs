using System.Text.RegularExpressions;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>Makes the validation messages of different Kubernetes versions comparable.</summary>
internal static partial class ValidationMessage
{
    /// <summary>
    /// Removes the value after "Invalid value:", and keeps the field and the explanation. Depending on its version,
    /// kube-apiserver prints the value as JSON, in Go syntax, as the name of its type, or not at all.
    /// </summary>
    public static string RemoveValue(string? message) => InvalidValuePattern().Replace(message ?? "", "");

    [GeneratedRegex("""(?<=Invalid value: )("[^"]*"|\[[^\]]*\](string\{[^}]*\})?|[\w.-]+): """)]
    private static partial Regex InvalidValuePattern();
}
