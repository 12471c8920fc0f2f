using System.Text.RegularExpressions;

namespace Clarion.Migration.Verification;

/// <summary>A response in a form that can be compared: without random values and insignificant formatting.</summary>
internal sealed partial class Observation
{
    private readonly SampleRequest request;
    private readonly Uri? location;

    public Observation(SampleRequest request, SampleResponse response)
    {
        this.request = request;
        Response = response;
        if (ProxyStatus.Match(GetHeader("proxy-status")) is { Success: true } status)
            Reason = status.Groups["reason"].Value;
        if (!IsRedirect || response.GetHeaders("location").FirstOrDefault() is not { } header)
            return;
        const UriComponents WithoutQuery = UriComponents.SchemeAndServer | UriComponents.Path;
        Target = Uri.TryCreate(new Uri(request.Url), header, out location)
            ? location.GetComponents(WithoutQuery, UriFormat.UriEscaped)
            : header;
    }

    public SampleResponse Response { get; }

    public int Status => Response.Status;

    /// <summary>The absolute target of a redirect without its query, or null.</summary>
    public string? Target { get; }

    /// <summary>The local reply reason if Clarion's proxy has generated the error itself, or null.</summary>
    public string? Reason { get; }

    public bool IsSuccess => Status is >= 200 and < 300;

    public bool IsRedirect => Status is >= 300 and < 400;

    /// <summary>Whether the result is the one that a proxy without a route for the request would produce.</summary>
    public bool IsAbsent => Status is 0 or 404 or 421;

    public bool LeavesHost => location is not null && location.Host != request.Host;

    public bool IsHttpsUpgrade => IsSelfRedirect && !request.UsesTls && location?.Scheme == "https";

    /// <summary>Whether the response is a redirect that keeps the host and path, apart from a final slash.</summary>
    public bool IsSelfRedirect => location?.Host == request.Host && KeepsPath;

    /// <summary>Whether the response is a temporary redirect to another page, which any login can use.</summary>
    public bool MayBeLogin => IsLogin || (Status is 302 or 303 or 307 && !IsSelfRedirect);

    /// <summary>Whether the response is a challenge, or a redirect with the marks of a login.</summary>
    public bool IsLogin => Status is 401 or 407
        || (location is not null && !IsSelfRedirect && LoginMarks.IsMatch(location.OriginalString));

    /// <summary>Whether the result is typical of an access control. nginx uses 400 for client certificates.</summary>
    public bool IsDenied => IsLogin || Status is 400 or 403 or 495 or 496 || Response.Failure == SampleFailure.Rejected;

    /// <summary>Whether the response shows that the proxy has a working route for the host.</summary>
    public bool IsRouted => !IsAbsent && !IsHttpsUpgrade && Status is not (400 or >= 500);

    private bool KeepsPath => location?.AbsolutePath.TrimEnd('/') == new Uri(request.Url).AbsolutePath.TrimEnd('/');

    [GeneratedRegex(@"^clarion; error=\w+; details=""(?<reason>[A-Za-z]+)""", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex ProxyStatus { get; }

    [GeneratedRegex(
        @"log-?[io]n|sign[-_]?in|auth|\bsso\b|saml|oidc|[?&](state|client_id)=|=http",
        RegexOptions.IgnoreCase, Timeout.Infinite)]
    private static partial Regex LoginMarks { get; }

    [GeneratedRegex("""(?<='nonce-)[^']*|(?<=\b(nonce|opaque)=")[^"]*""", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Nonce { get; }

    /// <remarks>ingress-nginx drops a final slash when it redirects to HTTPS or to another name of the host.</remarks>
    public bool HasSameTarget(Observation other) => KeepsPath && (IsHttpsUpgrade || LeavesHost)
        ? Target?.TrimEnd('/') == other.Target?.TrimEnd('/')
        : Target == other.Target;

    /// <summary>Returns the challenge of a 401 response without its advisory charset (RFC 7617, section 2.1).</summary>
    public string GetChallenge() => Status == 401
        ? GetHeader("www-authenticate").Replace(", charset=\"UTF-8\"", "", StringComparison.OrdinalIgnoreCase)
        : "";

    /// <summary>Returns the query parameters of a redirect, without the random values of OAuth and SAML.</summary>
    public ILookup<string, string> GetRedirectParameters()
    {
        static bool IsRandom(string name) =>
            name is "state" or "nonce" or "code_challenge" or "SAMLRequest" or "RelayState" or "Signature";

        return (location?.Query ?? "").TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Select(parameter => parameter.Split('=', 2))
            .ToLookup(pair => pair[0], pair => IsRandom(pair[0]) ? "(random)" : Uri.UnescapeDataString(pair[^1]));
    }

    public string GetHeader(string name)
    {
        var values = Response.GetHeaders(name).Select(value => Nonce.Replace(value, "(random)"))
            .Select(value => string.Join("; ", value.Split(';', StringSplitOptions.TrimEntries)));
        return string.Join(", ", values.Distinct());
    }

    /// <summary>Returns the security attributes of the cookies. Names and values can be random or secret.</summary>
    public string GetCookieAttributes()
    {
        static IEnumerable<string> GetAttributes(string cookie) =>
            cookie.ToLowerInvariant().Split(';', StringSplitOptions.TrimEntries).Skip(1)
                .Where(attribute => attribute.Split('=')[0] is "secure" or "httponly" or "samesite" or "domain")
                .Order(StringComparer.Ordinal);

        var cookies = Response.GetHeaders("set-cookie")
            .Select(cookie => $"[{string.Join("; ", GetAttributes(cookie))}]");
        return string.Join(", ", cookies.Distinct().Order(StringComparer.Ordinal));
    }

    public override string ToString()
    {
        if (Response.Failure != SampleFailure.None)
            return $"no response ({Response.Error})";
        return Target is null ? $"{Status} {Reason}".TrimEnd() : $"{Status} to {Target}";
    }
}
