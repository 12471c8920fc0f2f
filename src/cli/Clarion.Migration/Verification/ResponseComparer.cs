using Clarion.Api.Vocabulary;

namespace Clarion.Migration.Verification;

/// <summary>The consequence of a difference, from the most to the least serious.</summary>
public enum DifferenceKind
{
    /// <summary>The old proxy refuses the request, and Clarion serves it.</summary>
    Exposed,

    /// <summary>The request stops working.</summary>
    Broken,

    Other,

    /// <summary>A correct migration has this difference too, so it does not affect the exit code.</summary>
    Note,
}

/// <summary>One aspect in which the responses of the two proxies differ.</summary>
/// <param name="Cause">A sentence by which the report groups differences.</param>
public sealed record ResponseDifference(DifferenceKind Kind, string Cause, string OldValue, string NewValue)
{
    /// <summary>Whether it is normal for the value to change with every request.</summary>
    internal bool MayBeRandom { get; init; }

    /// <summary>Whether the difference is only a note if the site works without HTTPS.</summary>
    internal bool IsNoteForHttpSite { get; init; }
}

/// <summary>Compares one response of the old proxy with one response of Clarion.</summary>
internal static class ResponseComparer
{
    private static readonly ImmutableArray<string> ComparedHeaders =
    [
        "content-security-policy", "x-frame-options", "x-content-type-options", "referrer-policy", "permissions-policy",
        "cross-origin-opener-policy", "cross-origin-embedder-policy", "cross-origin-resource-policy", "x-robots-tag",
    ];

    public static List<ResponseDifference> Compare(SampleRequest request, Observation old, Observation clarion)
    {
        var hasPlaceholder = old.Response.Certificate is { IsPlaceholder: true };
        if (old.IsAbsent && clarion.IsAbsent && (request.IsUnknownHost || hasPlaceholder))
            return [];
        List<ResponseDifference> differences = [];
        if (FindIntendedDifference(request, old, clarion) is { } note)
        {
            differences.Add(new ResponseDifference(DifferenceKind.Note, note, old.ToString(), clarion.ToString()));
        }
        else if (hasPlaceholder && clarion.Response is { Status: 0, Certificate: null })
        {
            const string Cause = "The old proxy serves HTTPS with a certificate for another name, and Clarion does "
                + "not. If a tunnel or another client relies on that, give Clarion a default certificate.";
            differences.Add(new ResponseDifference(DifferenceKind.Broken, Cause, old.ToString(), clarion.ToString())
            {
                IsNoteForHttpSite = !request.ExpectsTls,
            });
        }
        else if (old.Status != clarion.Status || !old.HasSameTarget(clarion))
        {
            var (kind, cause) = Classify(request, old, clarion);
            differences.Add(new ResponseDifference(kind, cause, old.ToString(), clarion.ToString()));
        }
        else if (!old.IsAbsent && old.Status < 500)
        {
            // Each proxy has its own error pages, whose headers do not matter.
            differences.AddRange(PairHeaders(old, clarion).Where(pair => pair.OldValue != pair.NewValue));
        }

        if (CompareCertificates(old.Response.Certificate, clarion.Response.Certificate) is { } difference)
            differences.Add(difference);
        return differences;
    }

    private static string? FindIntendedDifference(SampleRequest request, Observation old, Observation clarion)
    {
        if (request.IsInventedPath && clarion.Reason == LocalReplyReason.AmbiguousRequest)
        {
            return "Clarion deliberately refuses these variants of a path, because an application could read them as "
                + "a protected path. No rule names them.";
        }

        var oldRefuses = old.IsAbsent || old.IsHttpsUpgrade || old.IsDenied;
        var clarionRefuses = clarion.IsAbsent || clarion.IsHttpsUpgrade || clarion.Reason is not null;
        if (request.IsUnknownHost && oldRefuses && clarionRefuses && old.Status != clarion.Status)
            return "Neither proxy serves the unknown host, but the status differs.";

        // Basic authentication and jwt send a challenge.
        if (old is { IsLogin: true, IsRedirect: true } && clarion.Reason == LocalReplyReason.Unauthenticated
            && clarion.GetChallenge().Length == 0)
            return "Both proxies require a sign-in, but Clarion redirects only browsers. Sign in to the site yourself.";

        // The same request over HTTPS shows whether the access controls match.
        var hasOtherOrder = (old.IsHttpsUpgrade && clarion.Reason == LocalReplyReason.SourceNotAllowed)
            || (old.IsDenied && clarion.IsHttpsUpgrade);
        return hasOtherOrder ? "One proxy checks access before it redirects to HTTPS." : null;
    }

    private static string DescribeLocalReply(SampleRequest request, Observation clarion)
    {
        var advice = clarion.Reason switch
        {
            LocalReplyReason.NoRoute =>
                "No rule matches the request. Check the path, and that Clarion serves the object's class.",
            LocalReplyReason.InvalidPolicy or LocalReplyReason.NoBackend =>
                "Clarion rejects a setting or the backend of the rule. Run \"clarion warnings\" for the fix.",
            LocalReplyReason.NoReadyPod => "The Service has no ready endpoint. Check its pods.",
            LocalReplyReason.PodFailed or LocalReplyReason.TimedOut =>
                "The backend did not respond. Check its protocol, and that its NetworkPolicies admit Clarion.",
            LocalReplyReason.AuthFailed =>
                "The authorization request failed. Check the server's URL, and that its NetworkPolicies admit Clarion.",
            LocalReplyReason.Unauthenticated or LocalReplyReason.Denied when request.CanSkipLogin =>
                "This machine does not skip the login of satisfy: any. Run \"clarion explain\" on the Ingress.",
            LocalReplyReason.Unauthenticated or LocalReplyReason.Denied =>
                "The path requires a login. That is intended if \"clarion migrate\" lists an open path that hides it.",
            LocalReplyReason.SourceNotAllowed =>
                "The client IP is not allowed. Check the source ranges and the Service's externalTrafficPolicy.",
            _ => "See https://clarion-lb.dev/reference/errors/#local-reply-reasons.",
        };
        return $"Clarion responds with {clarion}. {advice}";
    }

    private static (DifferenceKind, string) Classify(SampleRequest request, Observation old, Observation clarion)
    {
        if (FindExposure(old, clarion) is { } exposure)
            return (DifferenceKind.Exposed, exposure);
        var worked = old.IsSuccess || old.IsRedirect || old.IsLogin;
        var skipsCheck = !request.IsUnknownHost && old.IsDenied && !clarion.IsDenied && clarion.Status >= 400;
        if (clarion.Reason is not null)
        {
            var kind = worked || skipsCheck ? DifferenceKind.Broken : DifferenceKind.Other;
            return (kind, DescribeLocalReply(request, clarion));
        }

        if (skipsCheck)
        {
            return (DifferenceKind.Broken, $"Clarion responds with {clarion.Status} instead of checking access. "
                + "Either the route does not work, or the request reaches the application unchecked.");
        }

        if (worked && clarion.Response.Failure != SampleFailure.None)
        {
            return (DifferenceKind.Broken, request.UsesTls
                ? "Clarion does not respond over HTTPS. Check that the host has a listener and a certificate."
                : "Clarion does not respond over HTTP. Check that the host has a listener.");
        }

        if (worked && clarion.Status >= 400)
            return (DifferenceKind.Broken, $"Clarion responds with {clarion.Status}.");
        if (old.IsSuccess && clarion.IsRedirect && (!clarion.IsSelfRedirect || clarion.Target == request.Url))
            return (DifferenceKind.Broken, "Clarion redirects instead of serving the request.");
        var hasOtherTarget = old.IsRedirect && clarion.IsRedirect && !old.HasSameTarget(clarion);
        return (DifferenceKind.Other, hasOtherTarget ? "The redirect target differs." : "The status differs.");
    }

    private static string? FindExposure(Observation old, Observation clarion)
    {
        // The application's own challenge would otherwise hide a lost allow list or single sign-on.
        if (clarion.Status == 401 && (old.Status == 403 || old.IsLogin))
            return "Clarion responds with another login, which may be the application's own.";

        // A new redirect can come from the application, even if it leads to a login page.
        var hasNewRedirect = clarion.IsRedirect && !clarion.IsHttpsUpgrade && clarion.Target != old.Target;
        if (old.IsSuccess || !(clarion.IsSuccess || hasNewRedirect))
            return null;
        return old switch
        {
            { IsLogin: true } => "The old proxy requires a login that Clarion does not.",
            { MayBeLogin: true } when clarion.IsSuccess || (old.LeavesHost && !clarion.LeavesHost) =>
                "The old proxy redirects, possibly to a login.",
            { IsHttpsUpgrade: true } when clarion.IsSuccess => "The old proxy requires HTTPS.",
            { IsRedirect: true } => null,
            { Response.Failure: SampleFailure.Rejected } =>
                "The old proxy ends the TLS handshake or the connection. It may require a client certificate.",
            { Status: 0 } => "The old proxy does not respond.",
            _ => $"The old proxy responds with {old.Status}.",
        };
    }

    private static IEnumerable<ResponseDifference> PairHeaders(Observation old, Observation clarion)
    {
        static ResponseDifference Pair(string subject, string oldValue, string newValue) =>
            new(DifferenceKind.Other, $"The {subject} differs.", oldValue, newValue);

        foreach (var name in ComparedHeaders)
            yield return Pair($"header {name}", old.GetHeader(name), clarion.GetHeader(name));
        yield return PairHsts(old, clarion);
        yield return Pair("header www-authenticate", old.GetChallenge(), clarion.GetChallenge());
        yield return Pair("set of cookie attributes", old.GetCookieAttributes(), clarion.GetCookieAttributes());

        var oldQuery = old.GetRedirectParameters();
        var newQuery = clarion.GetRedirectParameters();
        foreach (var name in oldQuery.Concat(newQuery).Select(parameter => parameter.Key).Distinct())
        {
            var pair = Pair(
                $"redirect parameter \"{name}\"", string.Join(',', oldQuery[name]), string.Join(',', newQuery[name]));
            yield return pair with { MayBeRandom = true };
        }
    }

    /// <summary>Accepts the absence of ingress-nginx's default, which the migration leaves to the user.</summary>
    private static ResponseDifference PairHsts(Observation old, Observation clarion)
    {
        const string Name = "strict-transport-security";
        var oldValue = old.GetHeader(Name);
        var newValue = clarion.GetHeader(Name);
        var isDefault = oldValue is "max-age=31536000; includeSubDomains" or "max-age=15724800; includeSubDomains";
        return new ResponseDifference(
            isDefault && newValue.Length == 0 ? DifferenceKind.Note : DifferenceKind.Other,
            $"The header {Name} differs. To keep it, set headers.hsts in a TrafficPolicy.", oldValue, newValue);
    }

    private static ResponseDifference? CompareCertificates(ServerCertificate? old, ServerCertificate? clarion)
    {
        static string Describe(ServerCertificate certificate) => string.Join(
            ", ", certificate.Problems.Prepend($"{certificate.Subject}, SHA-256 {certificate.Fingerprint}"));

        if (old is null || clarion is null)
            return null;
        if (clarion.Problems.Except(old.Problems).Any())
        {
            return new ResponseDifference(
                DifferenceKind.Broken, "Clients would reject Clarion's certificate.", Describe(old), Describe(clarion));
        }

        if (old.IsPlaceholder || old.Fingerprint == clarion.Fingerprint)
            return null;
        return new ResponseDifference(
            DifferenceKind.Other, "The certificate differs.", Describe(old), Describe(clarion));
    }
}
