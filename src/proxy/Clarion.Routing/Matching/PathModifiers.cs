using Clarion.Api.Gateways;
using Clarion.Routing.Paths;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>Applies the path modifiers of URLRewrite and RequestRedirect filters.</summary>
public static class PathModifiers
{
    /// <summary>Returns the request target with a modified path and the original query.</summary>
    /// <param name="modifier">The modifier, or null to leave the target unchanged.</param>
    /// <param name="rule">The matched rule. Its first match provides the prefix to replace.</param>
    /// <param name="target">The request's path and query.</param>
    public static string Apply(HttpPathModifier? modifier, HttpRule rule, string target)
    {
        ArgumentNullException.ThrowIfNull(rule);
        ArgumentNullException.ThrowIfNull(target);
        if (modifier is null)
            return target;
        var queryStart = target.IndexOf('?', StringComparison.Ordinal);
        var pathEnd = queryStart >= 0 ? queryStart : target.Length;
        var path = modifier.ReplaceFullPath
            ?? ReplacePrefix(target[..pathEnd], rule.Matches[0].Path?.Value ?? "/", modifier.ReplacePrefixMatch ?? "");
        return $"{(path.StartsWith('/') ? "" : "/")}{path}{target[pathEnd..]}";
    }

    /// <summary>Replaces a path prefix. Trailing slashes in the prefix and the replacement are ignored.</summary>
    private static string ReplacePrefix(string path, string prefix, string replacement)
    {
        prefix = PathEncoding.Canonicalize(prefix).TrimEnd('/');
        return PathEncoding.Decode(path).StartsWith(prefix, StringComparison.Ordinal)
            ? replacement.TrimEnd('/') + path[PathEncoding.FindPosition(path, prefix.Length)..]
            : path;
    }
}
