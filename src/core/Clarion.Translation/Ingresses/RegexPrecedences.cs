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
    /// <summary>The expression with the shortest literal prefix so far, for each namespace but the owner's.</summary>
    private readonly Dictionary<string, (int Precedence, string Pattern)> lowest = new(StringComparer.Ordinal);

    private HashSet<string>? ownerStems;

    /// <summary>
    /// Returns the precedence of a path, and reports the path if the owner receives its requests. The calls for one
    /// namespace must be in nginx's order, which the results preserve.
    /// </summary>
    public int Assign(IngressState ingress, PathSpec path)
    {
        if (shared.IsOfOwner(ingress))
            return path.Pattern.Length;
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
