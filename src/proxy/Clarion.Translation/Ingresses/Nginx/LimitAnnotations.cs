using System.Globalization;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Reads source ranges, rate limits, the connection limit and the body size limit.</summary>
internal static class LimitAnnotations
{
    /// <summary>The limit on a list of ranges. The published ranges of a CDN or a small country fit.</summary>
    public const int MaxRanges = 4_096;

    /// <summary>
    /// The default of ingress-nginx's <c>limit-req-status-code</c> and <c>limit-conn-status-code</c>.
    /// </summary>
    private const int RejectionStatusCode = 503;

    private const int DefaultBurstMultiplier = 5;

    public static NginxSettings Read(AnnotationReader reader, NginxSettings settings)
    {
        var allow = ReadRanges(reader, reader.Choose("allowlist-source-range", "whitelist-source-range"));
        var deny = ReadRanges(reader, "denylist-source-range");
        var bodySize = ReadBodySize(reader);
        var ranges = allow is null && deny is null ? null : new SourceRangeRule(allow, deny);
        var policy = settings.Policy with { SourceRanges = ranges, MaxBodyBytes = bodySize > 0 ? bodySize : null };
        return settings with
        {
            Policy = AddLimits(reader, policy),
            AnnotatedRanges = ranges,
            SetsBodySize = bodySize is not null,
        };
    }

    private static ProxyPolicy AddLimits(AnnotationReader reader, ProxyPolicy policy)
    {
        if (!reader.Has("limit-rps") && !reader.Has("limit-rpm") && !reader.Has("limit-connections"))
            return policy;
        var exempt = ReadRanges(reader, reader.Choose("limit-allowlist", "limit-whitelist"));
        var key = new LimitKey(StatusCode: RejectionStatusCode, ExemptSources: exempt);
        var multiplier = reader.ReadInteger("limit-burst-multiplier") ?? DefaultBurstMultiplier;
        var rateLimits = new List<RateLimitRule>();
        AddRateLimit("limit-rps", TimeSpan.FromSeconds(1));
        AddRateLimit("limit-rpm", TimeSpan.FromMinutes(1));
        return policy with
        {
            RateLimits = rateLimits.Count > 0 ? rateLimits : null,
            ConnectionLimit = reader.ReadInteger("limit-connections") is int max and > 0
                ? new ConnectionLimitRule(max, key)
                : null,
        };

        void AddRateLimit(string name, TimeSpan period)
        {
            if (reader.ReadInteger(name) is not (int requests and > 0))
                return;
            // The burst of nginx counts the requests in excess of the first one.
            var capacity = Math.Min(((long)requests * multiplier) + 1, int.MaxValue);
            rateLimits.Add(new RateLimitRule(requests, period, (int)capacity, key));
        }
    }

    private static List<Prefix>? ReadRanges(AnnotationReader reader, string name) => reader.ReadList(
            name,
            entry => ParseRange(entry) is not null,
            "Use a comma-separated list of CIDRs or IP addresses, such as 10.0.0.0/8,192.0.2.1.",
            MaxRanges)
        ?.ConvertAll(entry => ParseRange(entry)!.Value);

    /// <summary>Parses a CIDR or an IP address. Returns null for other text.</summary>
    public static Prefix? ParseRange(string text)
    {
        if (Prefix.TryParse(text, out var range))
            return range;
        return IpAddress.TryParse(text, out var address) ? Prefix.Create(address, address.BitCount) : null;
    }

    /// <returns>The limit in bytes, 0 for no limit, or null if the annotation is missing or invalid.</returns>
    private static long? ReadBodySize(AnnotationReader reader)
    {
        var text = reader.ReadText(
            "proxy-body-size",
            value => ParseSize(value) is not null,
            "Use a whole number with an optional suffix k, m or g, such as 50m.");
        return text is null ? null : ParseSize(text);
    }

    /// <summary>Parses a size in bytes from text that is not empty. Returns null if it is invalid.</summary>
    public static long? ParseSize(string text)
    {
        var hasUnit = !char.IsAsciiDigit(text[^1]);
        var shift = text[^1] switch
        {
            'k' or 'K' => 10,
            'm' or 'M' => 20,
            'g' or 'G' => 30,
            'b' or 'B' or (>= '0' and <= '9') => 0,
            _ => -1,
        };
        var digits = hasUnit ? text[..^1] : text;
        return shift >= 0 && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number <= long.MaxValue >> shift
            ? number << shift
            : null;
    }
}
