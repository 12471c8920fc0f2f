using System.Globalization;
using Clarion.Api.Vocabulary;

namespace Clarion.Proxy.Exchanges;

/// <summary>Explains a <see cref="LocalError"/> in plain words: what has happened, and what to do.</summary>
internal static class LocalErrorPages
{
    private const string Contact = "If this persists, give the request ID to the administrator.";

    /// <remarks>A policy can choose the status of a limit, so the reason comes first.</remarks>
    public static VisitorPage Create(Exchange exchange, int status) => (exchange.Reason, status) switch
    {
        (LocalReplyReason.TooManyFailedLogins, _) =>
            new VisitorPage("Too many attempts", DescribeFailedLogins(exchange)),
        (LocalReplyReason.RateLimited or LocalReplyReason.ConnectionLimited, _) or (_, 429) => new VisitorPage(
            "Too many requests", $"The site has received more requests than it allows. {DescribeWait(exchange)}"),
        (LocalReplyReason.BodyBufferFull, _) => new VisitorPage(
            "No room for the upload", $"The site cannot store the upload now. {DescribeWait(exchange)} {Contact}"),
        (_, 401) => new VisitorPage("Login required", "This page needs a valid login. Reload it to try again."),
        (_, 403) => new VisitorPage(
            "Access denied",
            "You have no access to this page. If you need it, give the request ID to the administrator."),
        (_, 404) => new VisitorPage("Page not found", "There is no page at this address. Check it for typing errors."),
        (_, 408) => new VisitorPage("Upload interrupted", "The upload paused for too long. Go back and send it again."),
        (_, 413) => new VisitorPage(
            "Upload too large", $"{DescribeLimit(exchange.MaxBodyLength)} Go back and send something smaller."),
        (_, < 500) => new VisitorPage(
            "Request not accepted", $"The site cannot process this request. Check the address. {Contact}"),
        (_, 502 or 503) => new VisitorPage(
            "Site unavailable", $"The site cannot respond at the moment. {DescribeWait(exchange)} {Contact}"),
        (_, 504) => new VisitorPage(
            "No response in time",
            $"The site took too long to respond. Check whether it has saved your changes, and try again. {Contact}"),
        _ => new VisitorPage(
            "Site not working", "The site has a fault that you cannot fix. Give the request ID to the administrator."),
    };

    public static string DescribeFailedLogins(Exchange exchange) =>
        $"Too many logins from your network have failed. {DescribeWait(exchange)}";

    private static string DescribeWait(Exchange exchange)
    {
        var header = exchange.Context.Response.Headers.RetryAfter.ToString();
        if (!int.TryParse(header, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds))
            return "Try again in a moment.";
        return seconds switch
        {
            <= 1 => "Try again in a second.",
            < 120 => $"Try again in {seconds} seconds.",
            < 7_200 => $"Try again in {Math.Ceiling(seconds / 60.0)} minutes.",
            _ => $"Try again in {Math.Ceiling(seconds / 3_600.0)} hours.",
        };
    }

    /// <summary>The limit is rounded down, so that an upload of the stated size fits.</summary>
    private static string DescribeLimit(long bytes)
    {
        if (bytes == long.MaxValue)
            return "The upload is larger than the site accepts.";
        string[] units = ["bytes", "KiB", "MiB", "GiB"];
        var exponent = Math.Min((int)long.Log2(bytes) / 10, units.Length - 1);
        var size = Math.Floor(bytes * 10.0 / (1L << (10 * exponent))) / 10;
        return string.Create(CultureInfo.InvariantCulture, $"The site accepts at most {size} {units[exponent]}.");
    }
}
