using System.Net;
using System.Security.Cryptography;
using System.Text;
using Clarion.Proxy.Protocols.Http;

namespace Clarion.Proxy.Exchanges;

/// <summary>A small page that the proxy itself sends to a browser. All of its texts are plain text.</summary>
internal sealed record VisitorPage(string Title, string Text)
{
    private const string Style =
        ":root{color-scheme:light dark}body{font:1rem/1.5 system-ui,sans-serif;max-width:36rem;margin:4rem auto;"
        + "padding:0 1rem;overflow-wrap:anywhere}h1{line-height:1.2}li{margin:.5rem 0}small{opacity:.7}";

    /// <summary>The markup that follows the text. The caller must have encoded all values in it.</summary>
    public string Html { get; init; } = "";

    /// <summary>A constant script, which can send requests to HTTPS URLs, or null.</summary>
    public string? Script { get; init; }

    /// <summary>Returns whether a browser shows the response as a page.</summary>
    /// <remarks>A service worker can change the mode of a navigation, but keeps the other two headers.</remarks>
    public static bool IsShown(Exchange exchange)
    {
        var headers = exchange.ReceivedHeaders;
        var mode = headers["Sec-Fetch-Mode"];
        return mode == "navigate" || ((mode.Count == 0 || headers.UpgradeInsecureRequests.Count > 0)
            && headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase));
    }

    public static string Encode(string text) => WebUtility.HtmlEncode(text);

    /// <param name="attributes">Constant attributes, each after a space.</param>
    public static string CreateLink(string text, string url, string attributes = "") =>
        $"<a href=\"{Encode(url)}\"{attributes}>{Encode(text)}</a>";

    /// <summary>Returns a copy with a further paragraph that is a link.</summary>
    /// <inheritdoc cref="CreateLink"/>
    public VisitorPage WithLink(string text, string url, string attributes = "") =>
        this with { Html = $"{Html}<p>{CreateLink(text, url, attributes)}</p>" };

    /// <summary>Sends the page with the response's current status. An error has its reason and request ID.</summary>
    public async Task SendAsync(Exchange exchange)
    {
        var footer = exchange.IsLocalError
            ? $"<p><small>{exchange.Reason}, request ID {Encode(RequestId.Find(exchange.Headers) ?? "")}</small></p>"
            : "";
        var script = Script is null ? "" : $"<script>{Script}</script>";
        var body = Encoding.UTF8.GetBytes($"""
            <!doctype html>
            <html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
            <title>{Encode(Title)}</title><style>{Style}</style>
            <h1>{Encode(Title)}</h1>
            <p>{Encode(Text)}</p>{Html}
            {footer}{script}</html>

            """);
        var response = exchange.Context.Response;
        response.Headers.CacheControl = "no-store";
        response.Headers.ContentSecurityPolicy = CreateSecurityPolicy();
        response.ContentType = "text/html; charset=utf-8";
        response.ContentLength = body.Length;
        exchange.HasResponseBody = true;
        exchange.Transfer.ResponseBytes += body.Length;
        exchange.Transfer.OnBlocked();
        await response.BodyWriter.WriteAsync(body);
    }

    /// <summary>A frame could trick the visitor into following a link, so a page with links allows none.</summary>
    private string CreateSecurityPolicy()
    {
        var policy = "default-src 'none'; style-src 'unsafe-inline'";
        if (Script is not null)
        {
            var hash = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(Script)));
            policy += $"; script-src 'sha256-{hash}'; connect-src https:";
        }

        return Html.Length > 0 ? $"{policy}; frame-ancestors 'none'" : policy;
    }
}
