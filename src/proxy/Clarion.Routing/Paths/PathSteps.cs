using System.Buffers;

namespace Clarion.Routing.Paths;

/// <summary>
/// The steps with which servers interpret a path. Each step takes linear time, works in place, and returns the part of
/// the memory that holds its result.
/// </summary>
public static class PathSteps
{
    private static readonly SearchValues<char> SpecialCharacters = SearchValues.Create("%\\;");
    private static readonly SearchValues<char> HostTerminators = SearchValues.Create("\"%':;<>^`{|}");

    /// <summary>Returns whether no step changes a path.</summary>
    public static bool IsPlain(ReadOnlySpan<char> path) => !path.ContainsAny(SpecialCharacters)
        && !path.Contains("//", StringComparison.Ordinal) && FindDotSegment(path) < 0;

    /// <summary>Returns whether any sequence of steps can find a <c>.</c> or <c>..</c> segment in a path.</summary>
    public static bool CanHaveDotSegments(ReadOnlySpan<char> path)
    {
        if (IsPlain(path))
            return false;
        using var buffer = new PathBuffer(path);
        return FindDotSegment(Fold(PathEncoding.DecodeInPlace(buffer.Span, DecodedCharacters.All))) >= 0;
    }

    /// <summary>Returns whether a path starts with all segments of a prefix that has no trailing slash.</summary>
    public static bool StartsWithSegments(ReadOnlySpan<char> path, ReadOnlySpan<char> prefix) =>
        path.StartsWith(prefix) && path[prefix.Length..] is [] or ['/', ..];

    /// <summary>Removes the parameters of a decoded path, and makes each kind of separator a single slash.</summary>
    internal static Span<char> Fold(Span<char> path) =>
        MergeSlashes(RemoveParameters(ReplaceBackslashes(DecodeSlashes(path))));

    /// <summary>Decodes <c>%2F</c> and merges slashes, as nginx does before it resolves dot segments.</summary>
    internal static Span<char> MergeAllSlashes(Span<char> path) => MergeSlashes(DecodeSlashes(path));

    /// <param name="leavesRoot">Whether a server can arrive outside the path's root, as with <c>/..</c>.</param>
    internal static Span<char> Apply(PathStep step, Span<char> path, out bool leavesRoot)
    {
        leavesRoot = false;
        return step switch
        {
            PathStep.Decode => PathEncoding.DecodeInPlace(path, DecodedCharacters.All),
            PathStep.DecodeUnreserved => PathEncoding.DecodeInPlace(path, DecodedCharacters.Unreserved),
            PathStep.DecodeSlashes => DecodeSlashes(path),
            PathStep.ReplaceBackslashes => ReplaceBackslashes(path),
            PathStep.RemoveParameters => RemoveParameters(path),
            PathStep.EndAtSemicolon => path.IndexOf(';') is >= 0 and var end ? path[..end] : path,
            PathStep.RemoveAuthority => RemoveAuthority(path),
            PathStep.RemoveUserAndHost => RemoveUserAndHost(path, out leavesRoot),
            PathStep.MergeSlashes => MergeSlashes(path),
            PathStep.ResolveDots => ResolveDots(path, out leavesRoot),
            _ => throw new ArgumentOutOfRangeException(nameof(step)),
        };
    }

    private static Span<char> DecodeSlashes(Span<char> path)
    {
        var editor = new Editor(path);
        while (editor.TryKeep(editor.Rest.IndexOf("%2F", StringComparison.OrdinalIgnoreCase)))
            editor.ReplaceWithSlash("%2F".Length);
        return editor.KeepRest();
    }

    private static Span<char> ReplaceBackslashes(Span<char> path)
    {
        path.Replace('\\', '/');
        return path;
    }

    private static Span<char> RemoveParameters(Span<char> path)
    {
        var editor = new Editor(path);
        while (editor.TryKeep(editor.Rest.IndexOf(';')))
            editor.Skip(editor.Rest.IndexOf('/') is >= 0 and var end ? end : editor.Rest.Length);
        return editor.KeepRest();
    }

    private static Span<char> RemoveAuthority(Span<char> path)
    {
        if (path is not ['/', '/', ..])
            return path;
        var authority = path.TrimStart('/');
        if (authority.IndexOf('/') is not (>= 0 and var end))
            return path[..1];
        authority[end..].CopyTo(path);
        return path[..(authority.Length - end)];
    }

    /// <param name="leavesRoot">
    /// Whether the host has a character at which Node.js's <c>url.parse</c> can start a path without a slash.
    /// </param>
    private static Span<char> RemoveUserAndHost(Span<char> path, out bool leavesRoot)
    {
        leavesRoot = false;
        if (path is not ['/', '/', .. var rest])
            return path;
        var authority = rest.IndexOf('/') is >= 0 and var end ? rest[..end] : rest;
        if (authority.IndexOf('@') is not (> 0 and var separator) || separator == authority.Length - 1)
            return path;
        leavesRoot = authority[separator..].ContainsAny(HostTerminators);
        return RemoveAuthority(path);
    }

    private static Span<char> MergeSlashes(Span<char> path)
    {
        var editor = new Editor(path);
        while (editor.TryKeep(editor.Rest.IndexOf("//")))
            editor.ReplaceWithSlash(editor.Rest.Length - editor.Rest.TrimStart('/').Length);
        return editor.KeepRest();
    }

    private static Span<char> ResolveDots(Span<char> path, out bool leavesRoot)
    {
        leavesRoot = false;
        var editor = new Editor(path);
        while (editor.TryKeep(FindDotSegment(editor.Rest)))
        {
            var segment = editor.Rest.StartsWith("/..") ? "/.." : "/.";
            if (segment == "/.." && !editor.TryRemoveLastSegment())
                leavesRoot = true;

            // A path that ends in a dot segment keeps a trailing slash.
            if (editor.Rest.Length == segment.Length)
                editor.ReplaceWithSlash(segment.Length);
            else
                editor.Skip(segment.Length);
        }

        return editor.KeepRest();
    }

    /// <returns>The position of the slash before the first dot segment, or -1.</returns>
    private static int FindDotSegment(ReadOnlySpan<char> path)
    {
        var rest = path;
        while (rest.IndexOf("/.") is >= 0 and var index)
        {
            rest = rest[(index + "/.".Length)..];
            if (rest is [] or ['/', ..] or ['.'] or ['.', '/', ..])
                return path.Length - rest.Length - "/.".Length;
        }

        return -1;
    }

    /// <summary>Reads a path from left to right, and writes the result over the part that has been read.</summary>
    private ref struct Editor(Span<char> path)
    {
        private readonly Span<char> path = path;
        private int read;
        private int written;

        public readonly ReadOnlySpan<char> Rest => path[read..];

        /// <summary>Keeps the text before the result of a search. Returns false if the search has failed.</summary>
        public bool TryKeep(int count)
        {
            if (count < 0)
                return false;
            Rest[..count].CopyTo(path[written..]);
            read += count;
            written += count;
            return true;
        }

        public void Skip(int count) => read += count;

        public void ReplaceWithSlash(int count)
        {
            read += count;
            path[written++] = '/';
        }

        public bool TryRemoveLastSegment()
        {
            var start = path[..written].LastIndexOf('/');
            written = Math.Max(start, 0);
            return start >= 0;
        }

        public readonly Span<char> KeepRest()
        {
            Rest.CopyTo(path[written..]);
            return path[..(written + Rest.Length)];
        }
    }
}

/// <summary>One of the <see cref="PathSteps"/>.</summary>
internal enum PathStep
{
    /// <summary>Produces the canonical form of <see cref="PathEncoding"/>, which keeps <c>%2F</c>.</summary>
    Decode,
    DecodeUnreserved,

    /// <summary>Decodes <c>%2F</c> after <see cref="Decode"/>.</summary>
    DecodeSlashes,
    ReplaceBackslashes,

    /// <summary>Ends each segment at its first semicolon.</summary>
    RemoveParameters,

    /// <summary>Ends the whole path at its first semicolon.</summary>
    EndAtSemicolon,

    /// <summary>Reads <c>//host/path</c> as a relative URL with a host (RFC 3986, section 4.2).</summary>
    RemoveAuthority,

    /// <summary>Removes the authority only from a path that starts like <c>//user@host</c>.</summary>
    RemoveUserAndHost,
    MergeSlashes,

    /// <summary>Resolves the <c>.</c> and <c>..</c> segments (RFC 3986, section 5.2.4).</summary>
    ResolveDots,
}
