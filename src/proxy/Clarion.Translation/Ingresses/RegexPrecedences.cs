using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Ranks the regular expressions of one host. Padding an expression must not let a namespace outrank the paths of the
/// host's owner, so only the literal prefix counts in other namespaces.
/// </summary>
/// <param name="servedPaths">The paths and the default backend that the host serves.</param>
internal sealed class RegexPrecedences(
    SharedHost shared, IEnumerable<(IngressState Ingress, PathSpec Path)> servedPaths)
{
    /// <summary>The order of expressions in ingress-nginx, which tries the greatest one first.</summary>
    public static readonly Comparer<string> PatternOrder = Comparer<string>.Create(
        (left, right) => left.Length == right.Length ? string.CompareOrdinal(left, right) : left.Length - right.Length);

    /// <summary>The expression with the shortest literal prefix so far, for each namespace but the owner's.</summary>
    private readonly Dictionary<string, (int Precedence, string Pattern)> lowest = new(StringComparer.Ordinal);

    /// <summary>The precedence of each protected prefix that <see cref="Sort"/> has moved forward.</summary>
    private readonly Dictionary<PathSpec, int> raised = new(ReferenceEqualityComparer.Instance);

    private HashSet<string>? ownerStems;

    /// <summary>
    /// Sorts paths as ingress-nginx does: longer expressions first, and those of the same length in descending order.
    /// In addition, a protected prefix such as <c>/api</c> competes as <c>/api/</c> with open paths such as
    /// <c>/(.*)</c>. It never passes a path with an access control that it lacks.
    /// </summary>
    public List<(IngressState Ingress, PathSpec Path)> Sort(List<(IngressState Ingress, PathSpec Path)> paths)
    {
        var sorted = new List<(IngressState, PathSpec)>();
        var open = new Queue<(IngressState Ingress, PathSpec Path)>();
        var nginxOrder = paths.OrderByDescending(entry => shared.IsOfOwner(entry.Ingress))
            .ThenByDescending(entry => shared.UsesRegex(entry.Ingress) ? entry.Path.Pattern : "", PatternOrder);
        foreach (var (ingress, path) in nginxOrder)
        {
            if (!ingress.ControlsAccessItself)
            {
                open.Enqueue((ingress, path));
                continue;
            }

            var canPass = shared.IsOfOwner(ingress) && shared.UsesRegex(ingress) && path.Expression.IsSimple
                && ShadowedPaths.RestrictsClients(ingress) && NginxLocations.AppendsSlash(ingress.Settings, path)
                && !ingress.Defaults.OverridesAllowList;
            var withSlash = $"{path.Pattern}/";
            while (open.TryPeek(out var next) && (!canPass || PatternOrder.Compare(next.Path.Pattern, withSlash) >= 0))
                sorted.Add(open.Dequeue());
            if (open.TryPeek(out var passed))
                raised.Add(path, passed.Path.Pattern.Length);
            sorted.Add((ingress, path));
        }

        return [.. sorted, .. open];
    }

    /// <summary>
    /// Returns the precedence of a path, and reports the path if the owner receives its requests. The calls for one
    /// namespace must be in nginx's order, which the results preserve.
    /// </summary>
    public int Assign(IngressState ingress, PathSpec path)
    {
        if (shared.IsOfOwner(ingress))
            return raised.GetValueOrDefault(path, path.Pattern.Length);
        var ns = ingress.Key.Namespace;
        var literal = path.Expression.LiteralPrefix;
        var literalLength = literal.TrimEnd('/').Length;
        if (!lowest.TryGetValue(ns, out var previous) || literalLength <= previous.Precedence)
            lowest[ns] = (literalLength, path.Pattern);
        var (precedence, cause) = lowest[ns];
        if (FindOwnerPrefix(literal.Length == 0 ? "/" : literal, precedence) is { } prefix)
        {
            shared.Report(
                ingress, RoutingReason.IngressConflict,
                $"Path {UserText.Quote(path.Pattern)} ranks below the prefix {UserText.Quote(prefix)} of "
                    + $"namespace {shared.Owner!.Key.Namespace}, which owns {shared.Description}, because the literal "
                    + $"start of the expression {UserText.Quote(cause)} is too short.",
                "Start that expression with a longer literal path, or use another host.");
        }

        return precedence;
    }

    /// <summary>Returns a prefix of the owner that covers a literal path and outranks a precedence, or null.</summary>
    private string? FindOwnerPrefix(string literal, int precedence)
    {
        ownerStems ??=
        [
            .. servedPaths.Where(entry => shared.IsOfOwner(entry.Ingress) && !entry.Path.Identity.IsExact)
                .Select(entry => entry.Path.Stem),
        ];

        // Only the shortest candidate is checked, because hashing all would take quadratic time for a long path.
        var end = literal.IndexOf('/', precedence);
        return end >= 0 && ownerStems.Contains(literal[..end]) ? literal[..(end + 1)] : null;
    }
}
