using System.Text.Json.Nodes;
using Clarion.Api.Policies;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Converts the keys for connections. Each method returns a field of a TrafficPolicy, or null.</summary>
internal static class NginxConnectionKeys
{
    public static JsonObject? ConvertClientIP(NginxConfigReader reader, ObjectReport report)
    {
        var usesProxyProtocol = reader.TakeBoolean("use-proxy-protocol") == true;
        var usesForwardedHeaders = reader.TakeBoolean("use-forwarded-headers") == true;
        var usesRealIP = reader.TakeBoolean("enable-real-ip") == true;
        if (!usesProxyProtocol && !usesForwardedHeaders && !usesRealIP)
            return null;
        var cidrs = reader.TakeCidrs("proxy-real-ip-cidr");
        if (cidrs.Count == 0)
            cidrs.Add("0.0.0.0/0");
        var trustsAllClients = cidrs.Exists(cidr => cidr.EndsWith("/0", StringComparison.Ordinal));
        if (trustsAllClients)
        {
            report.Notes.Add("As in ingress-nginx, every client is a trusted proxy and can forge its IP. Restrict "
                + "clientIP.trustedProxies to your proxies.");
        }

        if (usesForwardedHeaders || usesRealIP)
        {
            report.Notes.Add("Even from a trusted proxy, Clarion removes Forwarded, X-Original-URL, X-Original-URI, "
                + "X-Original-Method, headers for client certificates, and other X-Forwarded-* headers such as "
                + "X-Forwarded-User and X-Forwarded-Prefix. List the X-Forwarded-* and X-Original-* headers that "
                + "backends need in headers.preserve of the TrafficPolicy. Any client can then send them.");
        }

        var clientIP = new JsonObject
        {
            ["trustedProxies"] = MigrationContext.ToArray(cidrs),
            ["proxyProtocol"] = usesProxyProtocol ? "Required" : "Disabled",
        };
        if (!usesProxyProtocol)
        {
            clientIP.SetCopy("header", reader.Take("forwarded-for-header"));
            if (usesForwardedHeaders)
                ConvertForwardedHost(reader, report, clientIP, trustsAllClients);
            else
                report.Notes.Add("Unlike with enable-real-ip alone, trusted proxies also set X-Forwarded-Proto.");
            return clientIP;
        }

        report.Notes.Add("Port 443 in a PROXY protocol header does not mark a cleartext request as HTTPS. If the load "
            + "balancer terminates TLS, make it pass TLS through, or the redirects to HTTPS form a loop.");

        // With a header, every client whose PROXY protocol address is in the trusted ranges could choose its own IP.
        clientIP["header"] = ClientIPPolicy.NoHeader;
        if (usesForwardedHeaders)
        {
            // Only recent versions of ingress-nginx read the client IP from a header in this mode. If they trust all
            // clients, no access control can depend on that header.
            reader.Lose("use-forwarded-headers",
                "The output trusts only the PROXY protocol, and ignores X-Forwarded-For and all related headers.",
                "If an HTTP proxy is in front of the load balancer, set clientIP.header to the header that it sends, "
                    + "and make sure that clientIP.trustedProxies contains only proxies.",
                trustsAllClients ? LossImpact.Setting : LossImpact.AccessControl);
        }

        return clientIP;
    }

    public static JsonObject ConvertTls(NginxConfigReader reader)
    {
        var tls = new JsonObject();
        var protocols = reader.TakeList("ssl-protocols", ' ');
        if (protocols.Except(["TLSv1.2", "TLSv1.3"]).Any())
            reader.Lose("ssl-protocols", "Clarion supports only TLS 1.2 and 1.3.", "Upgrade the older clients.");
        var ciphers = reader.TakeList("ssl-ciphers", ':');
        if (protocols is ["TLSv1.3"])
            return new JsonObject { ["minVersion"] = "1.3" };
        var suites = ciphers.ToLookup(name => OpenSslCiphers.FindSuite(name) is not null);
        if (suites.Contains(false))
        {
            reader.Lose("ssl-ciphers", $"These entries are not converted: {string.Join(", ", suites[false])}.",
                "List the IANA names of suites with ECDHE in tls.cipherSuites.");
        }

        if (suites.Contains(true))
        {
            tls["cipherSuites"] =
                MigrationContext.ToArray(ciphers.Select(OpenSslCiphers.FindSuite).OfType<string>().Distinct());
        }

        return tls;
    }

    public static JsonObject ConvertUpstream(NginxConfigReader reader)
    {
        var upstream = new JsonObject();
        foreach (var operation in (string[])["connect", "read", "send"])
        {
            // TCP gives up before Clarion's highest connect timeout, so a longer timeout has the same effect.
            var maxSeconds = operation == "connect" ? 300 : int.MaxValue;
            if (reader.TakeNumber($"proxy-{operation}-timeout") is { } seconds)
                upstream[$"{operation}Timeout"] = FormatDuration(Math.Min(seconds, maxSeconds));
        }

        if (reader.Take("proxy-request-buffering") == "off")
            upstream["bufferRequestBody"] = false;
        ConvertFailover(reader, upstream);
        return upstream;
    }

    private static void ConvertFailover(NginxConfigReader reader, JsonObject upstream)
    {
        const string Key = "proxy-next-upstream";
        if (reader.TakeNumber($"{Key}-tries") is { } tries)
            upstream["failoverAttempts"] = NextUpstreamSyntax.ToAttempts(tries);
        if (reader.Take(Key) is not { } text)
            return;
        if (!NextUpstreamSyntax.IsValid(text))
        {
            reader.Lose(Key, $"\"{text}\" is not a list of nginx's conditions.", NextUpstreamSyntax.Fix);
            return;
        }

        if (NextUpstreamSyntax.ToCondition(text) is { } condition)
            upstream["failoverAfter"] = condition.ToString();
        if (NextUpstreamSyntax.FindUnsupported(text) is { } word)
            reader.Lose(Key, $"Clarion does not apply {word}.", NextUpstreamSyntax.UnsupportedFix);
    }

    private static void ConvertForwardedHost(
        NginxConfigReader reader, ObjectReport report, JsonObject clientIP, bool trustsAllClients)
    {
        if (trustsAllClients)
        {
            reader.Lose("use-forwarded-headers",
                "The output ignores X-Forwarded-Host and X-Forwarded-Port, because every client could forge them.",
                "If backends need them, restrict clientIP.trustedProxies and set clientIP.forwardedHost to true.");
            return;
        }

        clientIP["forwardedHost"] = true;
        report.Notes.Add("The policy sets clientIP.forwardedHost. Unlike in ingress-nginx, X-Forwarded-Host does not "
            + "affect redirects, and is ignored if it names another host that the class serves.");
    }

    /// <summary>Formats a Gateway API duration, whose numbers have at most five digits.</summary>
    public static string FormatDuration(int seconds) => seconds < 100_000 ? $"{seconds}s" : $"{seconds / 3600}h";
}
