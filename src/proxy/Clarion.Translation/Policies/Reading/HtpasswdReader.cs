using System.Buffers;
using System.Runtime.CompilerServices;
using Clarion.Api.Meta;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Policies.Reading;

/// <summary>Reads the users in an htpasswd Secret. Messages never contain any of the Secret's content.</summary>
internal static class HtpasswdReader
{
    /// <summary>The maximum bcrypt cost. Each step doubles the CPU time that a client can make a proxy spend.</summary>
    private const int MaxBcryptCost = 12;

    /// <summary>The minimum cost that the bcrypt format allows.</summary>
    private const int MinBcryptCost = 4;

    private const string Alphanumeric = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private static readonly SearchValues<char> CryptCharacters = SearchValues.Create("./" + Alphanumeric);
    private static readonly SearchValues<char> Base64Characters = SearchValues.Create("+/" + Alphanumeric);

    /// <summary>Caches each parsed file for as long as its text is alive.</summary>
    private static readonly ConditionalWeakTable<object, ParsedFile> FilesBySource = [];

    /// <summary>Reads the key <c>auth</c> or <c>.htpasswd</c>. After an error, the result has no users.</summary>
    /// <returns>The password hash of each user name.</returns>
    public static IReadOnlyDictionary<string, string> Read(PolicyContext context, ObjectKey secret, string field)
    {
        if (context.ReadSecret(secret, field, "auth", ".htpasswd") is not { } text)
            return ImmutableDictionary<string, string>.Empty;
        return GetUsers(context, secret, FilesBySource.GetValue(text, _ => Parse(text)));
    }

    /// <summary>Reads a Secret in which each key is a user name, as a file with one line for each key.</summary>
    public static IReadOnlyDictionary<string, string> ReadMap(
        PolicyContext context, ObjectKey secret, ObjectContent content)
    {
        if (content.Entries is not { } entries)
            return ImmutableDictionary<string, string>.Empty;
        var lines = entries.Select(entry => $"{entry.Key}:{entry.Value.Trim()}").Order(StringComparer.Ordinal);
        return GetUsers(context, secret, FilesBySource.GetValue(content, _ => Parse(string.Join('\n', lines))));
    }

    private static IReadOnlyDictionary<string, string> GetUsers(
        PolicyContext context, ObjectKey secret, ParsedFile file)
    {
        if (file.Problem is { } problem)
        {
            context.RejectReference(
                $"The htpasswd file in Secret {secret} {problem}.",
                $"Write one line for each user with 'htpasswd -B', with a cost of at most {MaxBcryptCost}.");
        }

        return file.Users;
    }

    private static ParsedFile Parse(string text)
    {
        var users = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (index, line) in text.Split('\n', StringSplitOptions.TrimEntries).Index())
        {
            if (line is "" or ['#', ..])
                continue;

            // A third field is a comment.
            if (line.Split(':', 3) is not [{ Length: > 0 } user, var hash, ..] || user.Any(char.IsControl))
                return CreateFailure($"has no USER:HASH pair in line {index + 1}");
            if (ValidateHash(hash) is { } problem)
                return CreateFailure($"has {problem} in line {index + 1}");
            if (!users.TryAdd(user, hash))
                return CreateFailure($"repeats a user in line {index + 1}");
        }

        return users.Count > 0 ? new ParsedFile(users, null) : CreateFailure("has no users");
    }

    /// <returns>A noun phrase for the problem, or null if the hash is usable.</returns>
    private static string? ValidateHash(string hash)
    {
        switch (hash.Split('$', 5))
        {
            case ["", "2a" or "2b" or "2y", [>= '0' and <= '9', >= '0' and <= '9'] digits, { Length: 53 } rest]
                when IsCryptText(rest):
                var cost = ((digits[0] - '0') * 10) + (digits[1] - '0');
                return cost is >= MinBcryptCost and <= MaxBcryptCost ? null : $"a bcrypt hash with cost {cost}";
            case ["", "apr1", { Length: >= 1 and <= 8 } salt, { Length: 22 } digest]
                when ValueReader.IsPrintableAscii(salt) && IsCryptText(digest):
                return null;
            case [['{', 'S', 'H', 'A', '}', .. { Length: 27 } digest, '=']]
                when !digest.AsSpan().ContainsAnyExcept(Base64Characters):
                return null;
            default:
                return "a password that is not a bcrypt, APR1 or SHA hash";
        }
    }

    private static bool IsCryptText(string text) => !text.AsSpan().ContainsAnyExcept(CryptCharacters);

    private static ParsedFile CreateFailure(string problem) => new(ImmutableDictionary<string, string>.Empty, problem);

    /// <param name="Problem">The rest of a sentence about the file, or null if the file is valid.</param>
    private sealed record ParsedFile(IReadOnlyDictionary<string, string> Users, string? Problem);
}
