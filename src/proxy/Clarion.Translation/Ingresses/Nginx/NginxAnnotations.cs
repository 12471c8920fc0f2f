using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Parses the annotations of ingress-nginx, and reports those of other ingress controllers.</summary>
public static class NginxAnnotations
{
    public const string Prefix = IngressAnnotationPrefixes.Nginx;

    /// <summary>The limit on reported problems. It exceeds the number of annotations that ingress-nginx has.</summary>
    internal const int MaxProblems = 200;

    /// <summary>Returns whether a setting that ingress-nginx ignores may be meant to restrict access.</summary>
    public static bool ResemblesAccessControl(string name, string value) =>
        UnreadAnnotations.ResemblesAccessControl(name, value, UnreadAnnotations.FindSuggestion(name));

    /// <summary>Reads the annotations of an Ingress. No input causes an exception.</summary>
    /// <param name="ingress">The Ingress, whose namespace is the default for references.</param>
    /// <param name="annotations">All annotations of the Ingress, or null if it has none.</param>
    /// <param name="isNginxClass">Whether ingress-nginx served the Ingress, and ignored other annotations.</param>
    /// <param name="ignoresPassthrough">Whether the class turns <c>ssl-passthrough</c> off.</param>
    public static NginxSettings Read(
        ObjectKey ingress, IReadOnlyDictionary<string, string>? annotations, bool isNginxClass = false,
        bool ignoresPassthrough = false)
    {
        if (annotations is null || annotations.Count == 0)
            return NginxSettings.Empty;
        var reader = new AnnotationReader(ingress, annotations);
        var settings = RoutingAnnotations.Read(reader, NginxSettings.Empty);
        if (ignoresPassthrough)
            settings = settings with { IsPassthrough = false };
        settings = BackendAnnotations.Read(reader, settings);
        settings = LimitAnnotations.Read(reader, settings);
        settings = AuthAnnotations.Read(reader, settings);
        settings = SnippetAnnotations.Read(reader, settings);
        settings = SignInAnnotations.Read(reader, settings);
        UnreadAnnotations.Report(reader, isNginxClass);
        var problems = reader.Problems
            .OrderByDescending(problem => problem.FailsClosed)
            .ThenBy(problem => problem.Annotation, StringComparer.Ordinal)
            .Take(MaxProblems)
            .ToList();
        return settings with
        {
            Problems = problems,
            Policy = settings.Policy with { DeniesAll = problems.Exists(problem => problem.FailsClosed) },
        };
    }

    /// <summary>Splits <c>server-alias</c> at commas and, as nginx does, at white space.</summary>
    public static IEnumerable<string> SplitAliases(string list) => list.ToLowerInvariant()
        .Split([',', ' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Distinct();
}
