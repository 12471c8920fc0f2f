using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>Sends requests with a browser's headers, and keeps cookies. It follows no redirect.</summary>
internal sealed class TestBrowser(
    Func<string, Action<HttpRequestMessage>, Task<HttpResponseMessage>> send, TimeProvider time)
{
    /// <summary>The size above which browsers ignore a cookie (RFC 6265, section 6.1).</summary>
    private const int MaxCookieLength = 4_096;

    /// <summary>The cookies, the oldest first.</summary>
    public List<TestCookie> Cookies { get; } = [];

    public static Dictionary<string, string> GetParameters(string url) =>
        QueryHelpers.ParseQuery(new Uri(url).Query).ToDictionary(entry => entry.Key, entry => entry.Value.Single()!);

    /// <summary>Replaces a parameter of a URL. Null removes it.</summary>
    public static string SetParameter(string url, string name, string? value)
    {
        var parameters = GetParameters(url).ToDictionary(entry => entry.Key, string? (entry) => entry.Value);
        parameters[name] = value;
        return QueryHelpers.AddQueryString(url.Split('?')[0], parameters);
    }

    /// <summary>Returns the value of the header <c>Cookie</c>.</summary>
    public string GetCookies(string host) => string.Join("; ", Cookies
        .Where(cookie => cookie.IsSentTo(host) && cookie.ExpiresAt > time.GetUtcNow())
        .Select(cookie => $"{cookie.Name}={cookie.Value}"));

    /// <summary>Loads a page.</summary>
    /// <param name="headers">Further header lines such as <c>Name: value</c>.</param>
    public Task<TestPage> OpenAsync(string url, params string[] headers) =>
        SendAsync(HttpMethod.Get, url, ["Sec-Fetch-Mode: navigate", "Accept: text/html", .. headers]);

    /// <summary>Sends a request that has only the cookies and the given header lines.</summary>
    public async Task<TestPage> SendAsync(HttpMethod method, string url, params string[] headers)
    {
        var host = new Uri(url).Host;
        using var response = await send(url, request =>
        {
            request.Method = method;
            foreach (var header in headers.Select(line => line.Split(": ", 2)))
                request.Headers.TryAddWithoutValidation(header[0], header[1]);
            if (url.StartsWith("https:", StringComparison.Ordinal) && GetCookies(host) is { Length: > 0 } cookies)
                request.Headers.TryAddWithoutValidation("Cookie", cookies);
        });
        var received = response.Headers.NonValidated.ToDictionary(
            header => header.Key, header => header.Value.ToArray(), StringComparer.OrdinalIgnoreCase);
        foreach (var line in received.GetValueOrDefault("Set-Cookie", []))
            Store(host, SetCookieHeaderValue.Parse(line));
        var body = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        return new TestPage(url, (int)response.StatusCode, received, body);
    }

    private void Store(string host, SetCookieHeaderValue cookie)
    {
        Assert.InRange(cookie.Name.Length + cookie.Value.Length, 1, MaxCookieLength);
        Assert.True(cookie is { Secure: true, HttpOnly: true, SameSite: SameSiteMode.Lax, Path.Value: "/" });
        Assert.Equal(cookie.Domain.HasValue ? "__Secure" : "__Host", cookie.Name.Value!.Split('-')[0]);
        if (cookie.Domain.HasValue)
        {
            Assert.EndsWith($".{cookie.Domain}", $".{host}", StringComparison.Ordinal);
            host = $".{cookie.Domain}";
        }

        Cookies.RemoveAll(other => other.Host == host && other.Name == cookie.Name);
        if (cookie.MaxAge is { Ticks: > 0 } lifetime)
            Cookies.Add(new TestCookie(host, cookie.Name.Value!, cookie.Value.Value!, time.GetUtcNow() + lifetime));
    }
}

/// <param name="Host">The host, or a domain after a dot.</param>
internal sealed record TestCookie(string Host, string Name, string Value, DateTimeOffset ExpiresAt)
{
    public bool IsSentTo(string host) =>
        Host == host || (Host.StartsWith('.') && $".{host}".EndsWith(Host, StringComparison.Ordinal));
}

/// <summary>A response that a <see cref="TestBrowser"/> has received.</summary>
internal sealed record TestPage(string Url, int Status, Dictionary<string, string[]> Headers, string Body)
{
    public string Location => Assert.Single(Headers["Location"]);

    /// <summary>Returns the absolute URL of the link with a text.</summary>
    public string GetLink(string text)
    {
        var link = Assert.Single(Regex.Matches(Body, $"<a href=\"([^\"]*)\"[^>]*>{text}</a>"));
        return new Uri(new Uri(Url), WebUtility.HtmlDecode(link.Groups[1].Value)).AbsoluteUri;
    }

    /// <summary>The lines of the body, which for an echo are the request line and the headers.</summary>
    public string[] Lines => Body.Split('\n');
}
