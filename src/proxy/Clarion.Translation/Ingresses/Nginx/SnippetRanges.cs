using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Converts <c>allow</c> and <c>deny</c>, of which the first match decides, into source ranges.</summary>
internal sealed class SnippetRanges
{
    /// <summary>The limit on the denied ranges. An exception can split one range into 128.</summary>
    private const int MaxDenied = 1_024;

    private readonly List<Prefix> allowed = [];
    private readonly List<Prefix> denied = [];

    /// <summary>Whether a directive for <c>all</c> has decided about the remaining clients.</summary>
    private bool isComplete;

    /// <summary>The ranges, or null if no directive was added.</summary>
    public SourceRangeRule? Result { get; private set; }

    /// <summary>Returns the ranges that admit only the clients that both arguments admit. Null admits all.</summary>
    public static SourceRangeRule? Intersect(SourceRangeRule? first, SourceRangeRule? second)
    {
        if (first is null || second is null)
            return first ?? second;
        var allow = first.Allow ?? second.Allow;
        if (first.Allow is { } left && second.Allow is { } right)
            allow = [.. FindCovered(left, right).Union(FindCovered(right, left))];
        List<Prefix> deny = [.. first.Deny ?? [], .. second.Deny ?? []];
        return new SourceRangeRule(allow, deny.Count > 0 ? deny : null);
    }

    /// <returns>False for any other directive, for an invalid address, and if there are too many ranges.</returns>
    public bool TryAdd(string[] words)
    {
        if (words is not [("allow" or "deny") and var action, var address])
            return false;
        var range = LimitAnnotations.ParseRange(address);
        if (range is null && address != "all")
            return false;
        if (isComplete)
            return true;
        if (range is { } prefix && action == "allow")
            allowed.Add(prefix);
        else if (range is not null && !TryDeny(range.Value))
            return false;
        isComplete = range is null;
        var allowList = isComplete && action == "deny" ? allowed : null;
        Result = new SourceRangeRule(allowList, denied.Count > 0 ? denied : null);
        return true;
    }

    private static bool IsCovered(Prefix range, IEnumerable<Prefix> others) =>
        others.Any(other => other.Length <= range.Length && other.Contains(range.Network));

    private static IEnumerable<Prefix> FindCovered(IEnumerable<Prefix> ranges, IEnumerable<Prefix> others) =>
        ranges.Where(range => IsCovered(range, others));

    /// <summary>Splits a range into halves until each part is inside or outside of the exceptions.</summary>
    private static IEnumerable<Prefix> Subtract(Prefix range, List<Prefix> exceptions)
    {
        if (IsCovered(range, exceptions))
            return [];
        var inside = exceptions.FindAll(exception => range.Contains(exception.Network));
        if (inside.Count == 0)
            return [range];
        return new[] { range.Network, range.Last }
            .SelectMany(address => Subtract(Prefix.Create(address, range.Length + 1), inside));
    }

    private bool TryDeny(Prefix range)
    {
        // The ranges stay after an overflow, so that no further directive repeats the work.
        denied.AddRange(Subtract(range, allowed).Take(MaxDenied + 1 - denied.Count));
        return denied.Count <= MaxDenied;
    }
}
