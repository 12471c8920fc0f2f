using System.Net;

namespace Clarion.Kubernetes.Credentials;

/// <summary>
/// Selects a proxy from <c>HTTPS_PROXY</c>, <c>HTTP_PROXY</c> and <c>NO_PROXY</c> or their lowercase forms, as kubectl
/// does. <c>NO_PROXY</c> can list host names, domain suffixes, IP addresses and CIDRs. Loopback addresses are never
/// proxied.
/// </summary>
public static class EnvironmentProxy
{
    public static Uri? GetProxy(Uri server, Func<string, string?> getVariable)
    {
        string? ReadVariable(string name) =>
            getVariable(name) is { Length: > 0 } text ? text : getVariable(name.ToLowerInvariant());
        var proxySetting = ReadVariable(server.Scheme == Uri.UriSchemeHttps ? "HTTPS_PROXY" : "HTTP_PROXY");
        if (string.IsNullOrEmpty(proxySetting) || server.IsLoopback
            || IsBypassed(server, ReadVariable("NO_PROXY") ?? ""))
            return null;
        var address = proxySetting.Contains("://", StringComparison.Ordinal) ? proxySetting : $"http://{proxySetting}";
        return Uri.TryCreate(address, UriKind.Absolute, out var proxy) && proxy.Scheme is "http" or "https" or "socks5"
            ? proxy : null;
    }

    private static bool IsBypassed(Uri server, string noProxy) => noProxy
        .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        .Any(entry => entry == "*" || Matches(entry, server));

    private static bool Matches(string entry, Uri server)
    {
        if (IPAddress.TryParse(server.IdnHost, out var address))
        {
            return IPNetwork.TryParse(entry, out var network)
                ? network.Contains(address)
                : IPAddress.TryParse(entry, out var entryAddress) && entryAddress.Equals(address);
        }

        if (entry.Split(':') is [var host, var port])
        {
            if (port != $"{server.Port}")
                return false;
            entry = host;
        }

        var suffix = entry.StartsWith('*') ? entry[1..] : entry;
        return suffix.StartsWith('.')
            ? server.IdnHost.EndsWith(suffix, StringComparison.OrdinalIgnoreCase)
            : server.IdnHost.Equals(suffix, StringComparison.OrdinalIgnoreCase)
                || server.IdnHost.EndsWith($".{suffix}", StringComparison.OrdinalIgnoreCase);
    }
}
