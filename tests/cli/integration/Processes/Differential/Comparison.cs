using System.Text.RegularExpressions;

namespace Clarion.Tests.Integration.Processes.Differential;

/// <summary>Collects the unexplained differences, and the explanations that match no difference.</summary>
internal sealed class Comparison(IReadOnlyList<Difference> differences)
{
    private const string Absent = "absent";

    private readonly List<string> problems = [];
    private readonly HashSet<string> usedNames = [];
    private readonly HashSet<string> usedPatterns = [];

    private IEnumerable<string> Patterns => differences.SelectMany(difference => difference.Anywhere);

    public void Add(Probe probe, Dictionary<string, string> clarion, Dictionary<string, string> traefik)
    {
        List<string> lines = [.. FindUnmetExpectations(probe, clarion, traefik)];
        usedNames.UnionWith(probe.Because);
        foreach (var aspect in GetComparedAspects(probe, clarion, traefik).Except(probe.Traefik.Keys))
        {
            var line = $"{aspect}: {GetValue(clarion, aspect)} | {GetValue(traefik, aspect)}";
            if (GetValue(clarion, aspect) != GetValue(traefik, aspect) && !TryExplain(line))
                lines.Add($"Unexplained difference (Clarion | Traefik) in {line}");
        }

        if (lines.Count > 0)
            problems.Add($"{probe.Name}: {probe.Send}\n  {string.Join("\n  ", lines)}");
    }

    public List<string> GetProblems() =>
    [
        .. problems,
        .. usedNames.Except(differences.Select(difference => difference.Name))
            .Select(name => $"Difference {name} is missing from differences.yaml."),
        .. differences.Where(difference => difference.Anywhere.Length == 0 && !usedNames.Contains(difference.Name))
            .Select(difference => $"No request refers to difference {difference.Name}. Remove it."),
        .. Patterns.Except(usedPatterns).Select(pattern => $"The difference \"{pattern}\" no longer occurs."),
    ];

    private static string GetValue(Dictionary<string, string> result, string aspect) =>
        result.GetValueOrDefault(aspect, Absent);

    private static IEnumerable<string> FindUnmetExpectations(
        Probe probe, Dictionary<string, string> clarion, Dictionary<string, string> traefik)
    {
        foreach (var (aspect, expected) in probe.Expect)
        {
            if (GetValue(clarion, aspect) != expected.ToString())
                yield return $"Clarion has {aspect}: {GetValue(clarion, aspect)} instead of {expected}";
        }

        foreach (var (aspect, expected) in probe.Traefik)
        {
            if (GetValue(traefik, aspect) != expected.ToString())
                yield return $"Traefik has {aspect}: {GetValue(traefik, aspect)} instead of {expected}";
            if (!probe.Expect.TryGetValue(aspect, out var own) || own.ToString() == expected.ToString())
                yield return $"The table must expect another value of {aspect} from Clarion than from Traefik.";
        }

        if ((probe.Traefik.Count == 0) != (probe.Because.Length == 0))
            yield return "The fields traefik and because must be set together.";
    }

    /// <summary>
    /// Returns all aspects, unless the status codes differ, which changes most other aspects too, or the request is
    /// repeated, which makes some aspects random.
    /// </summary>
    private static IEnumerable<string> GetComparedAspects(
        Probe probe, Dictionary<string, string> clarion, Dictionary<string, string> traefik)
    {
        if (clarion["status"] != traefik["status"])
            return ["status"];
        return probe.Times > 1 ? probe.Expect.Keys : clarion.Keys.Union(traefik.Keys).Order(StringComparer.Ordinal);
    }

    private bool TryExplain(string line)
    {
        var matches = Patterns.Where(pattern => Regex.IsMatch(line, $"^(?:{pattern})$")).ToList();
        usedPatterns.UnionWith(matches);
        return matches.Count > 0;
    }
}
