using System.Buffers;
using System.Globalization;
using System.Text;

namespace Clarion.Proxy.Protocols.Http;

/// <summary>
/// The steps with which servers normalize a path. Each server applies its own selection, in its own order. Every path
/// in this class is empty or starts with a slash, and has valid percent-encoding.
/// </summary>
internal static class PathNormalizations
{
    /// <summary>The limit on the number of normalizations of one path. A typical S3 key has fewer than 10.</summary>
    private const int MaxCount = 128;

    /// <summary>
    /// The limit on the total length of the targets that result from one target, in characters. It bounds the work for
    /// normalizing and matching them.
    /// </summary>
    private const int MaxTotalLength = 128 * 1024;

    /// <summary>The reserved characters that a path segment can contain unencoded (RFC 3986, section 3.3).</summary>
    private const string SegmentDelimiters = "!$&'()*+,;=:@";

    private static readonly SearchValues<char> SpecialCharacters = SearchValues.Create("%\\;");

    /// <summary>The steps that can turn other text into a dot segment, in the order that reveals the most.</summary>
    private static readonly Func<string, string>[] DecodingSteps =
    [
        DecodeUnreserved,
        DecodeSegmentDelimiters,
        path => path.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase),
        path => path.Replace("%5C", "\\", StringComparison.OrdinalIgnoreCase),
        path => path.Replace('\\', '/'),
        RemoveParameters,
    ];

    private static readonly Func<string, string>[] AllSteps = [.. DecodingSteps, MergeSlashes, RemoveDotSegments];

    /// <summary>Returns whether a quick check shows that no step changes a path.</summary>
    public static bool IsPlain(ReadOnlySpan<char> path) => !path.ContainsAny(SpecialCharacters)
        && !path.Contains("//", StringComparison.Ordinal) && !path.Contains("/.", StringComparison.Ordinal);

    /// <summary>Returns a path and every other path that a sequence of steps produces from it.</summary>
    /// <param name="extraLength">The number of characters in the request target that are not part of the path.</param>
    /// <returns>The distinct paths, or null if they exceed the limits.</returns>
    public static List<string>? FindAll(string path, int extraLength)
    {
        var paths = new List<string> { path };
        var seen = new HashSet<string>(StringComparer.Ordinal) { path };
        var totalLength = 0;
        for (var i = 0; i < paths.Count; i++)
        {
            foreach (var step in AllSteps)
            {
                var result = step(paths[i]);
                if (!seen.Add(result))
                    continue;
                paths.Add(result);
                totalLength += result.Length + extraLength;
                if (paths.Count > MaxCount || totalLength > MaxTotalLength)
                    return null;
            }
        }

        return paths;
    }

    /// <summary>Returns whether any normalization of a path has a <c>.</c> or <c>..</c> segment.</summary>
    public static bool CanHaveDotSegments(string path)
    {
        var decoded = DecodingSteps.Aggregate(path, (current, step) => step(current));
        return RemoveDotSegments(decoded) != decoded;
    }

    /// <summary>Returns whether a <c>..</c> segment refers to the parent of the path's root.</summary>
    public static bool LeavesRoot(ReadOnlySpan<char> path)
    {
        var segments = path.IsEmpty ? path : path[1..];
        var depth = 0;
        foreach (var range in segments.Split('/'))
        {
            if (segments[range] is "..")
                depth--;
            else if (segments[range] is not ".")
                depth++;
            if (depth < 0)
                return true;
        }

        return false;
    }

    /// <summary>Decodes percent-encoded unreserved characters (RFC 3986, section 6.2.2.2).</summary>
    public static string DecodeUnreserved(string path) => Decode(
        path, character => char.IsAsciiLetterOrDigit(character) || character is '-' or '.' or '_' or '~',
        useUppercase: false);

    /// <summary>Resolves the <c>.</c> and <c>..</c> segments (RFC 3986, section 5.2.4).</summary>
    public static string RemoveDotSegments(string path)
    {
        if (!path.Contains("/.", StringComparison.Ordinal))
            return path;
        var outputSegments = new List<string>();
        var segments = path.Split('/')[1..];
        foreach (var (i, segment) in segments.Index())
        {
            if (segment is not ("." or ".."))
                outputSegments.Add(segment);
            else if (segment == ".." && outputSegments.Count > 0)
                outputSegments.RemoveAt(outputSegments.Count - 1);
            // A path that ends in a dot segment keeps a trailing slash.
            if (segment is "." or ".." && i == segments.Length - 1)
                outputSegments.Add("");
        }

        return "/" + string.Join('/', outputSegments);
    }

    /// <summary>
    /// Decodes the <see cref="SegmentDelimiters"/> and writes other percent-encodings in uppercase. The result is the
    /// spelling that a route typically uses for the path that a backend obtains by decoding.
    /// </summary>
    private static string DecodeSegmentDelimiters(string path) => Decode(
        path, character => SegmentDelimiters.Contains(character, StringComparison.Ordinal), useUppercase: true);

    /// <param name="useUppercase">Whether the remaining percent-encodings are converted to uppercase.</param>
    private static string Decode(string path, Func<char, bool> shouldDecode, bool useUppercase)
    {
        if (!path.Contains('%', StringComparison.Ordinal))
            return path;
        var decoded = new StringBuilder(path.Length);
        for (var i = 0; i < path.Length; i++)
        {
            if (path[i] != '%')
            {
                decoded.Append(path[i]);
                continue;
            }

            var digits = path.AsSpan(i + 1, 2);
            var character = (char)byte.Parse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
            if (shouldDecode(character))
                decoded.Append(character);
            else if (useUppercase)
                decoded.Append('%').Append(char.ToUpperInvariant(digits[0])).Append(char.ToUpperInvariant(digits[1]));
            else
                decoded.Append('%').Append(digits);
            i += digits.Length;
        }

        return decoded.Equals(path.AsSpan()) ? path : decoded.ToString();
    }

    /// <summary>Ends each segment at its first semicolon, as Java servlet containers do.</summary>
    private static string RemoveParameters(string path) => path.Contains(';', StringComparison.Ordinal)
        ? string.Join('/', path.Split('/').Select(segment => segment.Split(';', 2)[0]))
        : path;

    private static string MergeSlashes(string path)
    {
        while (path.Contains("//", StringComparison.Ordinal))
            path = path.Replace("//", "/", StringComparison.Ordinal);
        return path;
    }
}
