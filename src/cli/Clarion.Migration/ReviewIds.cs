using System.Security.Cryptography;
using System.Text;
using Clarion.Migration.Sources;
using Clarion.Schemas;

namespace Clarion.Migration;

/// <summary>Computes the IDs with which the user marks entries as reviewed. An ID changes with its subject.</summary>
public static class ReviewIds
{
    /// <summary>The number of hexadecimal digits. A tenant must not be able to find two versions with one ID.</summary>
    private const int Length = 32;

    /// <summary>The start of the ID of a site that would not respond. The title of its object follows.</summary>
    private const string LeaveBehindPrefix = "leave-behind:";

    public static string Create(string content, Diagnostic diagnostic)
    {
        var bytes = Encoding.UTF8.GetBytes($"{diagnostic.Field}\n{diagnostic.Message}\n{content}");
        return Convert.ToHexStringLower(SHA256.HashData(bytes))[..Length];
    }

    /// <summary>Returns whether a word in the user's file has the form of an ID.</summary>
    public static bool IsValid(string word) => (word.Length == Length && word.All(char.IsAsciiHexDigitLower))
        || word.StartsWith(LeaveBehindPrefix, StringComparison.Ordinal);

    /// <summary>Returns the ID of all losses because of which a site would not respond.</summary>
    internal static string CreateForOutage(InputObject site) => LeaveBehindPrefix + site.Title;

    /// <summary>Returns an object as text, without the fields that change although no user edits it.</summary>
    internal static string GetContent(InputObject item)
    {
        var copy = item.Json.DeepClone().AsObject();
        copy.Remove("status");
        copy.GetObject("spec")?.Remove("replicas");
        copy["metadata"] = copy.GetObject("metadata")?.CopyFields("name", "namespace", "labels", "annotations");
        return copy.ToJsonString();
    }
}
