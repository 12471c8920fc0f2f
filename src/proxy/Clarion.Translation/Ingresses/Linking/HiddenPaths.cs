using Clarion.Routing.Patterns;
using Clarion.Translation.Budgets;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Ordering;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Linking;

/// <summary>
/// Finds the paths whose requests go to a different path of another Ingress, by routing sample requests. As in nginx,
/// the longer expression wins, so <c>/api(/|$)(.*)</c> receives the requests for <c>/api/admin</c>.
/// </summary>
internal static class HiddenPaths
{
    /// <summary>The limit for one host, in steps per location. The complete search takes quadratic time.</summary>
    private const int StepsPerLocation = 4_000;

    /// <summary>The number of choices of an alternation that get a sample.</summary>
    private const int MaxChoices = 4;

    /// <summary>The characters that can represent a character class in a sample.</summary>
    private const string SampleCharacters = "z1abcdefghijklmnopqrstuvwxy023456789/-_.";

    /// <summary>Returns the problems. The search never exhausts the meter, because no rule depends on it.</summary>
    public static List<IngressProblem> Find(MergedHost host, WorkMeter meter)
    {
        var problems = new List<IngressProblem>();
        var maxSteps = Math.Min((long)host.Locations.Count * StepsPerLocation, meter.RemainingSteps / 4);
        var steps = new MatchMeter(maxSteps);
        foreach (var location in GetCandidates(host).OrderByDescending(location => location.Ingress.IsProtected))
        {
            var conflict = steps.IsExhausted ? null : FindConflict(host, location, steps);
            if (steps.IsExhausted && location.Ingress.IsProtected)
                problems.Add(CreateUncheckedWarning(host, location.Ingress));
            else if (conflict is not null)
                problems.Add(LocationProblems.Describe(host, conflict));
        }

        meter.Spend(maxSteps - Math.Max(steps.RemainingSteps, 0));
        return problems;
    }

    /// <summary>Without expressions, only the same path with another type can hide a path.</summary>
    private static IEnumerable<Location> GetCandidates(MergedHost host)
    {
        if (host.All.Count == 1)
            return [];
        var paths = host.Locations.Where(location => location is { Kind: LocationKind.Backend, IsExact: false });
        return host.Locations.Exists(location => location.IsExpression)
            ? paths
            : paths.GroupBy(location => location.Path.Stem).SelectMany(group => group.Skip(1));
    }

    private static LocationConflict? FindConflict(MergedHost host, Location location, MatchMeter steps)
    {
        var conflicts = new List<LocationConflict>();
        var samples = GetSamples(location, steps).Distinct().Where(sample => location.Matches(sample, steps)).ToList();
        foreach (var sample in samples)
        {
            if (host.FindLocation(sample, steps) is not { } winner || winner.Ingress == location.Ingress)
                continue;

            // A path that spells out the whole sample is a deliberate exception, such as "/api$" next to "/api".
            var conflict = new LocationConflict(location, winner);
            if (winner.LiteralStart.Length < sample.Length && host.LosesProtection(conflict))
                return conflict;
            conflicts.Add(conflict);
        }

        return conflicts.Count == samples.Count ? conflicts.LastOrDefault() : null;
    }

    /// <summary>Returns the shortest paths that a location matches, and a path below each of them.</summary>
    private static IEnumerable<string> GetSamples(Location location, MatchMeter steps)
    {
        IEnumerable<string> paths = [location.LiteralStart];
        if (location is { IsExpression: true, Path.Expression.IsSimple: false })
        {
            var tree = PatternParser.ParseTree(location.Path.Pattern, maxCaptures: 0).Root!;
            steps.TrySpend((location.Path.Pattern.Length + tree.Size) * WorkMeter.StepsPerSymbol);
            paths = Enumerable.Range(0, MaxChoices).Select(choice => CreateSample(tree, choice));
        }

        return paths.Where(path => path.StartsWith('/')).SelectMany(path => new[] { path, $"{path.TrimEnd('/')}/z" });
    }

    private static string CreateSample(PatternNode node, int choice) => node switch
    {
        PatternNode.Literal literal => $"{literal.Value}",
        PatternNode.Class characters => $"{SampleCharacters.FirstOrDefault(characters.Members.Contains, 'Z')}",
        PatternNode.Sequence sequence => string.Concat(sequence.Items.Select(item => CreateSample(item, choice))),
        PatternNode.Alternation { Choices: var choices } => CreateSample(choices[choice % choices.Count], choice),
        PatternNode.Repetition loop => string.Concat(Enumerable.Repeat(CreateSample(loop.Item, choice), loop.Min)),
        _ => "",
    };

    private static IngressProblem CreateUncheckedWarning(MergedHost host, IngressState ingress) => new(
        ingress,
        RoutingReason.PathsNotChecked,
        $"The check for expressions that hide a protected path ran out of translation steps on {host.Description}.",
        "Test the protected paths yourself, or use fewer regular expressions on the host.");
}
