using Clarion.Api.Meta;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;

/// <summary>
/// Describes how to make a supported annotation take effect. The parser is probed with the <see cref="Vocabulary"/> and
/// the words of the annotation's description, so a new entry in the catalog needs no code here.
/// </summary>
/// <param name="Key">The complete name of the annotation.</param>
/// <param name="Values">The values that the parser accepts.</param>
/// <param name="Prerequisite">The annotation that this one requires, with the values that enable it, or null.</param>
internal sealed record AnnotationValues(string Key, IReadOnlyList<string> Values, AnnotationValues? Prerequisite)
{
    /// <summary>The supported annotations for which a valid value was found.</summary>
    public static IReadOnlyList<AnnotationValues> All { get; } = Discover();

    /// <summary>This annotation and its direct and indirect prerequisites.</summary>
    public IEnumerable<AnnotationValues> Chain => (Prerequisite?.Chain ?? []).Append(this);

    private static List<AnnotationValues> Discover()
    {
        var pending = NginxAnnotationCatalog.All.Where(info => info.Support == AnnotationSupport.Supported).ToList();
        var found = Probe(pending, null);
        for (var i = 0; i < found.Count; i++)
        {
            pending.RemoveAll(info => found.Exists(entry => entry.Key == GetKey(info)));
            found.AddRange(Probe(pending, found[i]));
        }

        return found;
    }

    /// <summary>Returns those of the annotations that take effect together with a prerequisite.</summary>
    private static List<AnnotationValues> Probe(List<AnnotationInfo> annotations, AnnotationValues? prerequisite)
    {
        var found = new List<AnnotationValues>();
        foreach (var info in annotations)
        {
            var key = GetKey(info);
            var enabling = prerequisite?.Filter(variant => IsRead(key, variant));
            if (enabling is { Values: [] } || !IsRead(key, enabling))
                continue;
            var words = info.Description.Split(' ', ',', '.');
            var valid = new AnnotationValues(key, [.. Vocabulary.All], enabling).Filter(IsValid);

            // Where any name is valid, other values would crowd out those of existing objects, such as app-0.
            if (info.Name.EndsWith("-secret", StringComparison.Ordinal))
                valid = valid.Filter(variant => variant.Values[0].Contains('-', StringComparison.Ordinal));
            else if (!valid.Values.Contains("app-0"))
                valid = (valid with { Values = [.. valid.Values.Union(words)] }).Filter(IsValid);
            if (valid.Values.Count > 0)
                found.Add(valid);
        }

        return found;
    }

    private static string GetKey(AnnotationInfo info) => NginxAnnotations.Prefix + info.Name;

    private static bool IsValid(AnnotationValues annotation) => annotation.FindProblem() is null;

    private static bool IsRead(string key, AnnotationValues? prerequisite) =>
        new AnnotationValues(key, ["x"], prerequisite).FindProblem() != AnnotationProblemKind.NoEffect;

    /// <summary>Keeps the values for which a copy with only that value satisfies a condition.</summary>
    private AnnotationValues Filter(Func<AnnotationValues, bool> condition) =>
        this with { Values = [.. Values.Where(value => condition(this with { Values = [value] }))] };

    private AnnotationProblemKind? FindProblem()
    {
        var annotations = Chain.ToDictionary(entry => entry.Key, entry => Template.Expand(entry.Values[0]));
        return NginxAnnotations.Read(new ObjectKey("hostile", "probe"), annotations).Problems
            .FirstOrDefault(problem => problem.Annotation == Key)?.Kind;
    }
}
