using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Policies.Reading;

/// <summary>The lines of an htpasswd file. As in nginx, only the first line of each user counts.</summary>
[SuppressMessage("Security", "CA5350", Justification = "SHA-1 only replaces passwords that have no hash at all.")]
internal sealed class HtpasswdFile
{
    private readonly Dictionary<string, string> users = new(StringComparer.Ordinal);
    private readonly HashSet<string> unusableUsers = new(StringComparer.Ordinal);

    /// <inheritdoc cref="BasicAuthRule.Users"/>
    public IReadOnlyDictionary<string, string> Users => users;

    /// <summary>Whether any line names a user, who may be unable to log in.</summary>
    public bool NamesUsers => users.Count + unusableUsers.Count > 0;

    /// <summary>The first location and the number of the lines with each problem.</summary>
    public OrderedDictionary<HtpasswdProblem, (string Location, int Count)> Problems { get; } = [];

    private static ReadOnlySpan<byte> PlainPrefix => "{PLAIN}"u8;

    /// <summary>Adds lines. They are bytes, because a file and its clients can use any encoding.</summary>
    /// <param name="describeLine">Returns the location of a line for messages, from its number.</param>
    public void Add(ReadOnlySpan<byte> lines, Func<int, string> describeLine)
    {
        var number = 0;
        foreach (var range in lines.Split((byte)'\n'))
        {
            number++;
            if (AddLine(lines[range]) is not { } problem)
                continue;
            Problems[problem] = Problems.TryGetValue(problem, out var earlier)
                ? (earlier.Location, earlier.Count + 1)
                : (describeLine(number), 1);
        }
    }

    /// <summary>Hashes a plain password, so that it is not sent to the proxies.</summary>
    private static string ReadHash(ReadOnlySpan<byte> field) => field.StartsWith(PlainPrefix)
        ? $"{{SHA}}{Convert.ToBase64String(SHA1.HashData(field[PlainPrefix.Length..]))}"
        : Encoding.UTF8.GetString(field).Trim();

    private static HtpasswdProblem? Validate(string hash) => HtpasswdHash.Parse(hash) switch
    {
        { IsTooExpensive: true } => HtpasswdProblem.TooExpensive,
        not null => null,
        _ when hash is "" or ['!' or '*', ..] => HtpasswdProblem.Locked,
        _ => HtpasswdProblem.Unsupported,
    };

    private HtpasswdProblem? AddLine(ReadOnlySpan<byte> line)
    {
        if (line.StartsWith(Encoding.UTF8.Preamble))
            line = line[Encoding.UTF8.Preamble.Length..];
        line = line[Ascii.TrimStart(line)].TrimEnd((byte)'\r');
        if (line is [] or [(byte)'#', ..])
            return null;
        var colon = line.IndexOf((byte)':');
        if (colon <= 0 || line[..colon].ContainsAnyInRange((byte)0, (byte)0x1F))
            return HtpasswdProblem.Malformed;
        var user = BasicAuthRule.GetUserKey(line[..colon]);
        if (users.ContainsKey(user) || unusableUsers.Contains(user))
            return HtpasswdProblem.Repeated;

        // A third field is a comment.
        var rest = line[(colon + 1)..];
        var hash = ReadHash(rest.IndexOf((byte)':') is >= 0 and var end ? rest[..end] : rest);
        var problem = Validate(hash);
        if (problem is null)
            users.Add(user, hash);
        else
            unusableUsers.Add(user);
        return problem;
    }
}

/// <summary>The reason why a line of an htpasswd file admits no user.</summary>
internal enum HtpasswdProblem
{
    Malformed,
    Repeated,
    Locked,
    Unsupported,
    TooExpensive,
}
