using Clarion.Api.Networking;
using Clarion.Api.Policies;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Policies.Reading;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Reads <see cref="Annotations.SignIn"/>, and <c>satisfy</c>, which makes logins alternatives.</summary>
internal static class SignInAnnotations
{
    private const string Satisfy = "satisfy";

    /// <param name="settings">The settings of all other annotations.</param>
    public static NginxSettings Read(AnnotationReader reader, NginxSettings settings) =>
        ReadSatisfy(reader, settings with { SignIn = ReadSignIn(reader, settings) });

    private static List<AllowedUser>? ReadSignIn(AnnotationReader reader, NginxSettings settings)
    {
        if (!reader.All.TryGetValue(Annotations.SignIn, out var value))
            return null;
        var texts = AnnotationSyntax.Split((value ?? "").ReplaceLineEndings(","));
        var invalid = texts.Length == 0 ? "" : Array.Find(texts, text => AllowListReader.Parse(text) is null);
        if (invalid is not null)
        {
            return Reject(
                $"has the invalid entry {UserText.Quote(invalid)}",
                "Use a comma-separated list of group:NAME, email:ADDRESS, emailDomain:DOMAIN, claim:NAME=VALUE and "
                    + "anyUser.");
        }

        List<AllowedUser> entries = [.. texts.Select(text => AllowListReader.Parse(text)!).Distinct()];
        if (entries.Count > AllowedUser.MaxEntries || AllowListReader.HasTooManyClaims(entries))
        {
            return Reject(
                $"has {entries.Count} entries",
                $"Use at most {AllowedUser.MaxEntries} entries and {AllowListReader.MaxClaims} different claims.");
        }

        if (Array.Find(texts, text => AllowListReader.HasSuspiciousName(text, AllowListReader.Parse(text)!)) is { } odd)
        {
            reader.Add(new AnnotationProblem(
                AnnotationProblemKind.InvalidValue, Annotations.SignIn, value ?? "",
                $"Annotation {Annotations.SignIn} has the entry {UserText.Quote(odd)}, which is read as one name and "
                    + "probably matches no user.",
                "Separate entries with commas, as in group:staff,group:admins, without comments. If the name is "
                    + "correct, put it in quotes."));
        }

        return settings.IsPassthrough
            ? Reject(
                "cannot apply, because the proxy does not decrypt connections with ssl-passthrough",
                "Remove ssl-passthrough, or authenticate clients in the backend.")
            : entries;

        List<AllowedUser>? Reject(string predicate, string fix)
        {
            var detail = $"Annotation {Annotations.SignIn} {predicate}.";
            var problem =
                new AnnotationProblem(AnnotationProblemKind.InvalidValue, Annotations.SignIn, value ?? "", detail, fix);
            reader.Add(problem with { CouldRestrictAccess = true });
            return null;
        }
    }

    /// <summary>Makes the logins alternatives, which the clients in the allow list skip.</summary>
    private static NginxSettings ReadSatisfy(AnnotationReader reader, NginxSettings settings)
    {
        if (reader.Take(Satisfy) is null or "" or "all")
            return settings;
        var isConvertible = settings is { LoginCount: > 0, IsPassthrough: false }
            && settings.AnnotatedRanges?.Deny is null && settings.Snippets.All(snippet => snippet.Ranges is null);
        if (reader.Take(Satisfy) == "any" && isConvertible)
        {
            return settings with
            {
                SatisfiesAny = true,
                SkippedSources = settings.AnnotatedRanges?.Allow,
                Policy = settings.Policy with { SourceRanges = null },
            };
        }

        reader.ReportUnsupported(
            Satisfy, "Clarion supports only \"any\" with logins and, optionally, allowlist-source-range",
            "Add a login and remove the other source ranges, or remove satisfy so that all controls apply.");
        return settings;
    }
}
