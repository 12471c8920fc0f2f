using System.Text;
using System.Text.RegularExpressions;
using Clarion.Api.Gateways;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Paths;

/// <summary>Generates the paths of rules, and request targets that some server may read as such a path.</summary>
internal sealed partial class PathGenerator(int seed)
{
    private static readonly string[] Words = ["admin", "Api", "a", "v1.0", ".git", "my files", "café", "🔒", "a%b"];
    private static readonly string[] Types =
        ["Exact", "PathPrefix", "StringPrefix", "RegularExpression", "RegexPrefix"];

    private static readonly string[] Separators = ["/", "/", "/", "//", "%2F", "%2f", "\\", "%5C", ";x/", "%3B/", ";"];
    private static readonly string[] Detours = ["x", "x", ".", "..", "..", "%2e", "%2E%2e", ".%2e", ""];

    /// <summary>Whitespace in Latin-1, the start of an overlong encoding, and other bytes.</summary>
    private static readonly string[] StrayBytes = ["%85", "%A0", "%C0", "%C0%AF", "%AE", "%FF"];

    private readonly Random random = new(seed);

    [GeneratedRegex("%[89A-F][0-9A-F]")]
    private static partial Regex EncodedHighByte { get; }

    public bool IsChosen(int percent) => random.Next(100) < percent;

    /// <summary>Returns a match, and the decoded segments of the resource that it stands for.</summary>
    /// <param name="parent">The first segments.</param>
    /// <param name="allowsEncodedSlash">False for nginx, in which a path with <c>%2F</c> never matches.</param>
    public (HttpPathMatch Match, string[] Segments) CreateMatch(string[] parent, bool allowsEncodedSlash)
    {
        var type = Pick(Types);
        var isPattern = type is "RegularExpression" or "RegexPrefix";
        string[] segments = [.. parent, .. Enumerable.Range(0, random.Next(1, 3)).Select(_ => CreateWord(isPattern))];
        if (!allowsEncodedSlash)
            segments = [.. segments.SelectMany(segment => segment.Split('/'))];
        var value = string.Concat(segments.Select(segment => "/" + string.Concat(segment.EnumerateRunes().Select(
            rune => rune.Value is '%' or '/' || IsChosen(15) ? Encode(rune) : Quote($"{rune}")))));
        return (new HttpPathMatch(type, value), segments);

        string Quote(string text) => isPattern ? Regex.Escape(text) : text;
    }

    /// <summary>Returns a target in which only the percent-encoding varies.</summary>
    public string Spell(string[] segments) => string.Concat(segments.Select(segment => $"/{Spell(segment)}"));

    /// <summary>Returns a target with unusual separators, detours and letter case.</summary>
    public string Disguise(string[] segments)
    {
        var parts = new List<string>();
        foreach (var segment in segments)
        {
            AddDetours(parts);
            parts.Add(Spell(IsChosen(10) ? segment.ToUpperInvariant() : segment));
        }

        AddDetours(parts);
        return $"/{parts[0]}{string.Concat(parts.Skip(1).Select(part => Pick(Separators) + part))}";
    }

    /// <summary>Adds an encoded byte that is not UTF-8 to the end of some segments.</summary>
    public string AddStrayBytes(string target) => "/" + string.Join('/', target.Split('/').Skip(1).Select(
        segment => IsChosen(10) ? segment + Pick(StrayBytes) : segment));

    /// <summary>Replaces most uppercase encodings of bytes above 127 with those bytes.</summary>
    public string Unescape(string target) => EncodedHighByte.Replace(
        target, match => IsChosen(80) ? $"{(char)Convert.ToByte(match.Value[1..], 16)}" : match.Value);

    private void AddDetours(List<string> parts)
    {
        while (IsChosen(35))
            parts.AddRange(IsChosen(50) ? ["x", Pick(Detours)] : new[] { Pick(Detours) });
    }

    /// <param name="isPattern">Whether to omit separators, whose other spellings an expression does not cover.</param>
    private string CreateWord(bool isPattern)
    {
        var character = IsChosen(20) ? Pick(['/', '\\', ';']) : (char)random.Next(' ', '~' + 1);
        return IsChosen(50) || (isPattern && character is '/' or '\\' or ';') ? Pick(Words) : $"p{character}q";
    }

    private string Spell(string segment) => string.Concat(segment.EnumerateRunes().Select(rune =>
        rune.Value is <= ' ' or > '~' or '%' or '/' or '?' or '#' || IsChosen(Rune.IsLetter(rune) ? 5 : 50)
            ? Encode(rune)
            : $"{rune}"));

    private string Encode(Rune rune) => string.Concat(
        Encoding.UTF8.GetBytes($"{rune}").Select(value => IsChosen(50) ? $"%{value:X2}" : $"%{value:x2}"));

    private T Pick<T>(T[] choices) => choices[random.Next(choices.Length)];
}
