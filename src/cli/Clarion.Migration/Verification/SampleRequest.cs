namespace Clarion.Migration.Verification;

/// <summary>A request that is sent to both proxies.</summary>
/// <param name="Object">The title of the object from which the request was derived.</param>
/// <param name="Host">A valid hostname, for SNI and the Host header.</param>
/// <param name="Path">A percent-encoded path that starts with a slash.</param>
public sealed record SampleRequest(string Object, string Host, string Path, bool UsesTls)
{
    /// <summary>Whether the method is HEAD instead of GET.</summary>
    public bool IsHead { get; init; }

    /// <summary>Whether the host is outside the rules, so that neither proxy is expected to serve it.</summary>
    public bool IsUnknownHost { get; init; }

    /// <summary>Whether the path is a variant that no rule names, such as <c>/ADMIN</c> for <c>/admin</c>.</summary>
    public bool IsInventedPath { get; init; }

    /// <summary>The class that an Ingress names, or null.</summary>
    public string? IngressClass { get; init; }

    /// <summary>Whether the object configures TLS for the host.</summary>
    public bool ExpectsTls { get; init; }

    /// <summary>Whether the object lets some source ranges skip its login.</summary>
    public bool CanSkipLogin { get; init; }

    public string Url => $"{(UsesTls ? "https" : "http")}://{Host}{Path}";

    /// <summary>Formats a command for a POSIX shell that sends the request to a proxy.</summary>
    public string FormatCurlCommand(ProxyAddress proxy) =>
        $"curl {(IsHead ? "-Ik" : "-ik")} --path-as-is --noproxy '*' "
        + $"--connect-to {Quote($"::{proxy.FormatEndpoint(UsesTls)}")} {Quote(Url)}";

    public override string ToString() => $"{(IsHead ? "HEAD" : "GET")} {Url}";

    private static string Quote(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
