namespace Clarion.Migration.Verification;

/// <summary>The consequence of a difference, from the most to the least serious.</summary>
public enum DifferenceKind
{
    /// <summary>The old proxy refuses the request, and Clarion serves it.</summary>
    Exposed,

    /// <summary>The request stops working.</summary>
    Broken,

    Other,
}

/// <summary>One aspect in which the responses of the two proxies differ.</summary>
/// <param name="Cause">A sentence by which the report groups differences.</param>
public sealed record ResponseDifference(DifferenceKind Kind, string Cause, string OldValue, string NewValue)
{
    /// <summary>Whether it is normal for the value to change with every request.</summary>
    internal bool MayBeRandom { get; init; }
}

/// <summary>Compares one response of the old proxy with one response of Clarion.</summary>
internal static class ResponseComparer
{
    private static readonly ImmutableArray<string> ComparedHeaders =
    [
        "www-authenticate", "strict-transport-security", "content-security-policy", "x-frame-options",
        "x-content-type-options", "referrer-policy", "permissions-policy", "cross-origin-opener-policy",
        "cross-origin-embedder-policy", "cross-origin-resource-policy", "access-control-allow-origin",
        "access-control-allow-credentials", "x-robots-tag",
    ];

    public static List<ResponseDifference> Compare(SampleRequest request, Observation old, Observation clarion)
    {
        if (request.IsUnknownHost && old.IsAbsent && clarion.IsAbsent)
            return [];
        List<ResponseDifference> differences = [];
        if (old.Status != clarion.Status || old.Target != clarion.Target)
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

    private static (DifferenceKind, string) Classify(SampleRequest request, Observation old, Observation clarion)
    {
        if (FindExposure(old, clarion) is { } exposure)
            return (DifferenceKind.Exposed, exposure);
        if (!request.IsUnknownHost && old.IsDenied && !clarion.IsDenied && clarion.Status >= 400)
        {
            return (DifferenceKind.Broken, $"Clarion responds with {clarion.Status} instead of checking access. "
                + "Either the route does not work, or the request reaches the application unchecked.");
        }

        var worked = old.IsSuccess || old.IsRedirect || old.IsLogin;
        if (worked && clarion.Response.Failure != SampleFailure.None)
        {
            return (DifferenceKind.Broken, request.UsesTls
                ? "Clarion does not respond over HTTPS. Check that the host has a listener and a certificate."
                : "Clarion does not respond over HTTP. Check that the host has a listener.");
        }

        // Checking access before the redirect to HTTPS instead of after it locks out no client.
        var isEarlierCheck = old.IsHttpsUpgrade && clarion.IsDenied;
        if (worked && clarion.Status >= 400 && !isEarlierCheck)
            return (DifferenceKind.Broken, $"Clarion responds with {clarion.Status}.");
        if (old.IsSuccess && clarion.IsRedirect && (!clarion.IsSelfRedirect || clarion.Target == request.Url))
            return (DifferenceKind.Broken, "Clarion redirects instead of serving the request.");
        var hasOtherTarget = old.IsRedirect && clarion.IsRedirect && old.Target != clarion.Target;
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

        if (old.Fingerprint == clarion.Fingerprint)
            return null;
        return new ResponseDifference(
            DifferenceKind.Other, "The certificate differs.", Describe(old), Describe(clarion));
    }
}
