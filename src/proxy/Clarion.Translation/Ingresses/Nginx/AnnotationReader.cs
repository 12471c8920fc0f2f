using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Patterns;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>
/// Reads typed values by the short names of annotations, and collects the problems. Each method that reads a value
/// returns null if the annotation is missing or invalid.
/// </summary>
internal sealed class AnnotationReader(ObjectKey ingress, IReadOnlyDictionary<string, string> annotations)
{
    /// <summary>The limit on the entries of a list, which the proxy may scan for each request.</summary>
    public const int MaxListLength = 256;

    private const int DigestBytes = 8;

    private readonly HashSet<string> readNames = [];

    private readonly HashSet<string> acknowledgedNames =
    [
        .. AnnotationSyntax.Split(annotations.GetValueOrDefault(Annotations.AcknowledgeUnsupported) ?? "")
            .Select(name => name.AsSpan().ContainsAny('/', '.') ? name : NginxAnnotations.Prefix + name),
    ];

    public List<AnnotationProblem> Problems { get; } = [];

    public string Namespace => ingress.Namespace;

    /// <summary>All annotations, by their complete names.</summary>
    public IReadOnlyDictionary<string, string> All => annotations;

    /// <summary>The annotations that have not been read, by their complete names.</summary>
    public IEnumerable<KeyValuePair<string, string>> Unread => annotations
        .Where(annotation => !readNames.Contains(annotation.Key))
        .OrderBy(annotation => annotation.Key, StringComparer.Ordinal);

    public bool Has(string name) => annotations.ContainsKey(NginxAnnotations.Prefix + name);

    /// <summary>Returns whether an annotation has a value other than white space, even an invalid one.</summary>
    public bool HasValue(string name) => !string.IsNullOrWhiteSpace(GetValue(name));

    /// <summary>Returns the name under which an annotation with an alias is set. The current name wins.</summary>
    public string Choose(string name, string alias) =>
        Has(alias) && string.IsNullOrEmpty(GetValue(name)) ? alias : name;

    /// <param name="fix">The sentence that describes the valid values.</param>
    public string? ReadText(string name, Func<string, bool> isValid, string fix)
    {
        if (Take(name) is not { } value)
            return null;
        if (value.Length is > 0 and <= AnnotationSyntax.MaxValueLength && isValid(value))
            return value;
        ReportInvalid(name, fix);
        return null;
    }

    /// <returns>The choice that equals the value, ignoring case.</returns>
    public string? ReadChoice(string name, params string[] choices)
    {
        string? Find(string? value) =>
            Array.Find(choices, choice => choice.Equals(value, StringComparison.OrdinalIgnoreCase));
        return Find(ReadText(name, value => Find(value) is not null, $"Use one of: {string.Join(", ", choices)}."));
    }

    public bool? ReadBoolean(string name) => AnnotationSyntax.ParseBoolean(
        ReadText(name, value => AnnotationSyntax.ParseBoolean(value) is not null, "Use \"true\" or \"false\"."));

    public int? ReadInteger(string name, int min = 0, int max = int.MaxValue)
    {
        var number = 0;
        var text = ReadText(
            name,
            value => int.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number)
                && number >= min && number <= max,
            string.Create(CultureInfo.InvariantCulture, $"Use a whole number from {min} to {max}, without a unit."));
        return text is null ? null : number;
    }

    /// <summary>Reads a comma-separated list. Invalid entries are left out, and the first one is reported.</summary>
    /// <returns>The valid entries, which can be none, or null if the annotation is missing.</returns>
    public List<string>? ReadList(
        string name, Func<string, bool> isValid, string fix, int maxLength = MaxListLength,
        Func<string, IEnumerable<string>>? split = null)
    {
        if (Take(name) is not { } value)
            return null;
        var entries = (split ?? AnnotationSyntax.Split)(value).Distinct().ToList();
        if (entries.Count > maxLength)
        {
            ReportInvalid(name, string.Create(CultureInfo.InvariantCulture, $"Use at most {maxLength} entries."));
            return [];
        }

        var byValidity = entries.ToLookup(entry => entry.Length <= AnnotationSyntax.MaxValueLength && isValid(entry));
        if (entries.Count == 0 || byValidity.Contains(false))
            ReportInvalid(name, fix, byValidity[false].FirstOrDefault());
        return [.. byValidity[true]];
    }

    /// <summary>Reads a reference in the form <c>NAME</c> or <c>NAMESPACE/NAME</c>.</summary>
    public ObjectKey? ReadSecret(string name)
    {
        var text = ReadText(
            name,
            value => value.Split('/') is { Length: <= 2 } parts && parts.All(DnsName.IsSubdomain),
            "Use the NAME or NAMESPACE/NAME of a Secret.");
        return text?.Split('/') switch
        {
            [var secret] => new ObjectKey(Namespace, secret),
            [var @namespace, var secret] => new ObjectKey(@namespace, secret),
            _ => null,
        };
    }

    /// <summary>Reads a regular expression that matches any part of a value, as nginx's do.</summary>
    /// <returns>An equivalent expression that matches the whole value.</returns>
    public string? ReadPattern(string name, string requiredPrefix = "")
    {
        var text = ReadText(
            name,
            value => value.StartsWith(requiredPrefix, StringComparison.Ordinal),
            $"Use a regular expression, such as {requiredPrefix}(alice|bob).");
        if (text is null)
            return null;
        var pattern = $"(?s:.*)(?:{text})(?s:.*)";
        if ((StringMatcher.ValidatePattern(text) ?? StringMatcher.ValidatePattern(pattern)) is not { } error)
            return pattern;
        ReportInvalid(name, $"Correct the regular expression, which {error}.");
        return null;
    }

    /// <param name="entry">The offending part of the value, or null for the whole value.</param>
    public void ReportInvalid(string name, string fix, string? entry = null)
    {
        var detail = $"Invalid value {Quote(name, entry)} in annotation {NginxAnnotations.Prefix}{name}.";
        Report(AnnotationProblemKind.InvalidValue, name, detail, fix);
    }

    /// <summary>Reports a value that ingress-nginx accepts and Clarion does not.</summary>
    /// <param name="reason">A clause that follows "because".</param>
    public void ReportUnsupported(string name, string reason, string fix) => Report(
        AnnotationProblemKind.Unsupported,
        name,
        $"Value {Quote(name)} in annotation {NginxAnnotations.Prefix}{name} is not supported, because {reason}.",
        fix);

    /// <summary>Adds a problem, and applies the acknowledgment to it.</summary>
    /// <returns>Whether the problem is acknowledged.</returns>
    public bool Add(AnnotationProblem problem)
    {
        if (problem is { CouldRestrictAccess: true, Kind: not AnnotationProblemKind.InvalidValue })
        {
            // The acknowledgment of a snippet must not cover directives that are added later.
            var entry = problem.Annotation.Contains("snippet", StringComparison.Ordinal)
                ? $"{problem.Annotation}@{GetDigest(problem.Value)}"
                : problem.Annotation;
            var shortEntry = entry.Replace(NginxAnnotations.Prefix, "", StringComparison.Ordinal);
            var hint =
                $"Only if the site is safe without it, add {shortEntry} to {Annotations.AcknowledgeUnsupported}.";
            problem = acknowledgedNames.Contains(entry)
                ? problem with { IsAcknowledged = true }
                : problem with { Diagnostic = problem.Diagnostic with { Fix = $"{problem.Diagnostic.Fix} {hint}" } };
        }

        Problems.Add(problem);
        return problem.IsAcknowledged;
    }

    private static string GetDigest(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, DigestBytes);

    private string Quote(string name, string? entry = null) =>
        UserText.Quote(AnnotationRedactor.Redact(name, entry ?? GetValue(name) ?? ""));

    private void Report(AnnotationProblemKind kind, string name, string detail, string fix) =>
        Add(new AnnotationProblem(kind, NginxAnnotations.Prefix + name, GetValue(name) ?? "", detail, fix)
        {
            CouldRestrictAccess = NginxAnnotationCatalog.Find(name)!.CouldRestrictAccess,
        });

    /// <summary>Reads a value without validating it.</summary>
    public string? Take(string name)
    {
        if (!Has(name))
            return null;
        readNames.Add(NginxAnnotations.Prefix + name);
        return GetValue(name)?.Trim() ?? "";
    }

    private string? GetValue(string name) => annotations.GetValueOrDefault(NginxAnnotations.Prefix + name);
}
