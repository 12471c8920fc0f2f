using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Policies.Reading;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Policies;

/// <summary>Finds a misspelled or misplaced <see cref="Annotations.SignIn"/>, which must fail closed.</summary>
internal static class MistakenSignIns
{
    /// <summary>Returns whether an annotation's name or value shows that it was meant to be a sign-in.</summary>
    public static bool ResemblesSignIn(string annotation, string value)
    {
        var parts = annotation.Split('/', 2);
        if (parts is [var prefix, _] && !prefix.Contains("clarion", StringComparison.OrdinalIgnoreCase))
        {
            return annotation.Length >= Annotations.SignIn.Length - 2
                && SpellingSuggestions.FindClosestMatch(annotation, [Annotations.SignIn]) is not null;
        }

        var letters = string.Concat(parts[^1].Where(char.IsAsciiLetter));
        if (parts.Length == 1)
            return letters.Contains("signin", StringComparison.OrdinalIgnoreCase) && HasEntry(value);
        return letters.Contains("signin", StringComparison.OrdinalIgnoreCase) || HasEntry(value)
            || SpellingSuggestions.FindClosestMatch(letters, ["signin"]) is not null;
    }

    /// <summary>Returns the error for an object other than an Ingress that has a sign-in annotation, or null.</summary>
    public static Diagnostic? FindMisplaced(string kind, ObjectMeta metadata)
    {
        var name = metadata.Annotations?.Where(entry => ResemblesSignIn(entry.Key, entry.Value ?? ""))
            .Select(entry => entry.Key).Min(StringComparer.Ordinal);
        return name is null
            ? null
            : RoutingReason.PolicyNotEnforceable.ToDiagnostic(
                $"All traffic of the {kind} is rejected because annotation {name} protects only an Ingress.",
                $"Replace the annotation with a TrafficPolicy for the {kind} that has signIn.").AtAnnotation(name);
    }

    private static bool HasEntry(string value) => AllowListReader.Parse(value.Trim().Split(',', '\n')[0]) is not null;
}
