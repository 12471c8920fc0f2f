using System.Security.Cryptography;
using Clarion.Api.Views;

namespace Clarion.Commands.Check.Sites;

/// <summary>A GET request that is sent to an IP, regardless of what the host in its URL resolves to.</summary>
/// <param name="Cookies">The value of the Cookie header, or an empty string.</param>
internal sealed record SiteRequest(IpAddress Address, Uri Url, string Cookies = "")
{
    /// <summary>The value under which a proxy records the request.</summary>
    public string Id { get; } = RandomNumberGenerator.GetHexString(CheckRequestView.IdLength);
}

/// <summary>The result of a <see cref="SiteRequest"/>.</summary>
internal sealed record SiteResponse(SiteRequest Request)
{
    /// <summary>Whether the TCP connection was established.</summary>
    public bool IsConnected { get; init; }

    /// <summary>The server's certificate, or null if it has presented none.</summary>
    public CertificateVerdict? Certificate { get; init; }

    /// <summary>The status code, or 0 if there is an <see cref="Error"/>.</summary>
    public int Status { get; init; }

    /// <summary>The reason why no complete response has arrived, or null.</summary>
    public string? Error { get; init; }

    /// <summary>The absolute target of a redirect, or null if the response is not one.</summary>
    public Uri? Location { get; init; }

    public IReadOnlyList<string> SetCookies { get; init; } = [];

    /// <summary>The reason in the <c>Proxy-Status</c> header (RFC 9209), which a backend can forge, or null.</summary>
    public string? ProxyStatus { get; init; }

    /// <summary>The proxy's record of the request, or null if no proxy has one.</summary>
    public CheckRequestView? Record { get; init; }

    /// <summary>The reason for a response of the proxy or the login server, or null for the application's.</summary>
    public string? Reason => Record is null ? ProxyStatus : Record.Request.Reason;

    /// <inheritdoc cref="RequestView.Cause"/>
    public string? Cause => Record?.Request.Cause;

    /// <inheritdoc cref="RequestView.Endpoint"/>
    public string? Endpoint => Record?.Request.Endpoint;
}
