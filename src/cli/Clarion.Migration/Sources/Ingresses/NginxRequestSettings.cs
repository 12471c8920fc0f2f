using System.Globalization;
using System.Numerics;
using Clarion.Api.Meta;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Converts the settings for the headers of requests, and reports where Clarion differs.</summary>
internal static class NginxRequestSettings
{
    private const string BodySize = "proxy-body-size";
    private const int DefaultHeaderBytes = 64 * 1024;
    private const int MaxHeaderBytes = 256 * 1024;

    private static readonly string[] LoginServerWords =
        ["auth", "authelia", "authentik", "login", "oauth2", "outpost", "sso", "tinyauth", "vouch"];

    /// <summary>Returns whether the name of a Service is typical of a login server.</summary>
    public static bool IsLoginServerName(string name) => name.Split('-').Intersect(LoginServerWords).Any();

    /// <summary>Adds a note to each Ingress that appears to expose a login server.</summary>
    public static void CheckLoginServers(IReadOnlyList<IngressCandidate> candidates)
    {
        var urls = candidates.Select(entry => entry.Settings.ExternalAuth?.Url).OfType<NginxAuthUrl>().ToList();
        var hosts = urls.Select(url => url.Host).OfType<string>().ToHashSet(StringComparer.OrdinalIgnoreCase);
        var services = urls.Select(url => url.Service).ToHashSet();
        var loginServers =
            from candidate in candidates
            where candidate.Settings.ExternalAuth is null
            from rule in candidate.Ingress.Spec.Rules
            from path in rule.Http?.Paths ?? []
            let service = new ObjectKey(candidate.Key.Namespace, path.Backend?.Service?.Name ?? "")
            where hosts.Contains(rule.Host ?? "") || services.Contains(service) || IsLoginServerName(service.Name)
            select candidate.Report;
        foreach (var report in loginServers.Distinct())
        {
            report.Notes.Add("If another proxy queries a login server through this Ingress, the server loses headers "
                + "such as X-Original-URL and X-Forwarded-Uri. List them in headers.preserve of a TrafficPolicy for "
                + "the Ingress.");
        }
    }

    /// <summary>Returns the value for <c>limits.headerSize</c>, or null if the default is large enough.</summary>
    public static string? ConvertHeaderSize(NginxConfigReader reader)
    {
        const string Key = "large-client-header-buffers";
        if (reader.Take(Key) is not { } text)
            return null;
        if (reader.TakeList(Key, ' ') is not [var countText, var sizeText]
            || !ushort.TryParse(countText, CultureInfo.InvariantCulture, out var count)
            || ParseSize(sizeText) is not (> 0 and <= int.MaxValue and long size))
        {
            reader.Lose(Key, $"Invalid value \"{text}\".", "Use a number and a size, such as \"4 16k\".");
            return null;
        }

        var total = count * size;
        if (total > MaxHeaderBytes)
        {
            reader.Lose(Key, $"Clarion accepts 256 KiB of request headers instead of {total / 1024} KiB.",
                "Keep the headers of each request below that size.");
        }

        var limit = BitOperations.RoundUpToPowerOf2((uint)Math.Min(total, MaxHeaderBytes));
        return limit > DefaultHeaderBytes ? $"{limit / 1024}Ki" : null;
    }

    /// <summary>Reports the keys of the ConfigMap that would give backends other forwarded headers.</summary>
    public static void CheckForwardedHeaders(NginxConfigReader reader)
    {
        var usesForwardedHeaders = reader.TakeBoolean("use-forwarded-headers") == true;
        if (reader.TakeBoolean("compute-full-forwarded-for") == true && usesForwardedHeaders)
        {
            reader.Lose("compute-full-forwarded-for", "X-Forwarded-For contains only the client's IP, and no proxies.",
                "Make the backends expect one entry, or read the received chain from X-Original-Forwarded-For.");
        }

        var readsHeader = (usesForwardedHeaders || reader.TakeBoolean("enable-real-ip") == true)
            && reader.TakeBoolean("use-proxy-protocol") != true;
        if (reader.Take("forwarded-for-header") is { } header && !readsHeader
            && !header.Equals("X-Forwarded-For", StringComparison.OrdinalIgnoreCase))
        {
            reader.Lose("forwarded-for-header", $"X-Original-Forwarded-For repeats X-Forwarded-For and not {header}.",
                "Set clientIP.header and clientIP.trustedProxies in the TrafficPolicy of the class.");
        }
    }

    /// <summary>Returns a size of nginx in bytes, or null if it is invalid.</summary>
    private static long? ParseSize(string text)
    {
        var settings = NginxAnnotations.Read(
            new ObjectKey("default", "default"),
            new Dictionary<string, string> { [NginxAnnotations.Prefix + BodySize] = text });
        return settings.Problems.Count > 0 ? null : settings.Policy.MaxBodyBytes ?? 0;
    }
}
