using System.Runtime.CompilerServices;
using System.Text;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Policies.Reading;

/// <summary>Reads the users in an htpasswd Secret. Messages never contain any of the Secret's values.</summary>
internal static class HtpasswdReader
{
    private static readonly string[] FileKeys = ["auth", ".htpasswd"];

    /// <summary>Caches each parsed file for as long as its source is alive.</summary>
    private static readonly ConditionalWeakTable<object, HtpasswdFile> FilesBySource = [];

    /// <summary>Reads the key <c>auth</c> or <c>.htpasswd</c>. After an error, the result has no users.</summary>
    /// <returns>The password hash of each user name.</returns>
    public static IReadOnlyDictionary<string, string> Read(PolicyContext context, ObjectKey secret, string field)
    {
        if (context.ReadSecret(secret, field, FileKeys) is not { } text)
            return ImmutableDictionary<string, string>.Empty;
        var content = context.ReadSecretContent(secret, field);
        return GetUsers(context, secret, FilesBySource.GetValue(text, _ => ParseFile(content)));
    }

    /// <summary>Reads a Secret in which each key is a user name, as a file with one line for each key.</summary>
    public static IReadOnlyDictionary<string, string> ReadMap(
        PolicyContext context, ObjectKey secret, ObjectContent content) => content.Entries is null
        ? ImmutableDictionary<string, string>.Empty
        : GetUsers(context, secret, FilesBySource.GetValue(content, _ => ParseMap(content)));

    private static HtpasswdFile ParseFile(ObjectContent content)
    {
        var file = new HtpasswdFile();
        file.Add(content.GetBytes(FileKeys.First(content.Entries!.ContainsKey)), number => $"line {number}");
        return file;
    }

    private static HtpasswdFile ParseMap(ObjectContent content)
    {
        var file = new HtpasswdFile();
        foreach (var key in content.Entries!.Keys.OrderBy(key => $"{key}:", StringComparer.Ordinal))
        {
            var value = content.GetBytes(key).AsSpan();
            file.Add(
                [.. Encoding.UTF8.GetBytes($"{key}:"), .. value[Ascii.TrimStart(value)]],
                _ => $"key {UserText.Quote(key)}");
        }

        return file;
    }

    private static IReadOnlyDictionary<string, string> GetUsers(
        PolicyContext context, ObjectKey secret, HtpasswdFile file)
    {
        var subject = $"The htpasswd file in Secret {secret}";
        if (!file.NamesUsers)
        {
            context.RejectReference(
                $"{subject} has no users.", "Write one USER:HASH line for each user with 'htpasswd -B', in UTF-8.");
            return file.Users;
        }

        foreach (var (problem, (first, count)) in file.Problems)
        {
            var location = count == 1 ? first : $"{first} and {count - 1} more";
            context.Warn(Describe(problem, subject, location).WithRelated("Secret", secret));
        }

        return file.Users;
    }

    private static Diagnostic Describe(HtpasswdProblem problem, string subject, string location)
    {
        const string Effect = "Such a user cannot log in.";
        if (problem == HtpasswdProblem.Locked)
            return RoutingReason.UserLocked.ToDiagnostic($"{subject} has a locked user in {location}. {Effect}");

        var (detail, fix) = problem switch
        {
            HtpasswdProblem.Malformed => (
                $"has no USER:HASH pair in {location}.", "Remove the text, or prefix it with #."),
            HtpasswdProblem.Repeated => (
                $"repeats a user in {location}. Only the user's first line counts.", "Keep one line for each user."),
            HtpasswdProblem.TooExpensive => (
                $"has a hash that is too expensive in {location}. {Effect}",
                $"Use bcrypt with a cost of at most {HtpasswdHash.MaxBcryptCost}, or SHA-crypt with at most "
                    + $"{HtpasswdHash.MaxShaCryptRounds} rounds."),
            _ => (
                $"has an unsupported or damaged hash in {location}. {Effect}",
                "Set the password again with 'htpasswd -B'. DES crypt and yescrypt are not supported."),
        };
        var warning = RoutingReason.SettingIgnored.ToDiagnostic($"{subject} {detail}", fix);

        // nginx skips the other kinds of lines too, but may admit these users.
        return problem is HtpasswdProblem.Unsupported or HtpasswdProblem.TooExpensive
            ? warning with { Effect = DiagnosticEffect.Degraded }
            : warning;
    }
}
