using System.Text.RegularExpressions;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <param name="Pattern">A regular expression for the text of a <see cref="Result"/>.</param>
internal sealed record IntendedDifference(string Pattern, string Reason)
{
    public bool Matches(Result result) => Regex.IsMatch($"{result}", Pattern);
}

/// <summary>
/// The cases in which Clarion's outcome may be worse than nginx's. docs/reference/nginx-differences.md lists those that
/// users can notice.
/// </summary>
internal static class IntendedDifferences
{
    public static IReadOnlyList<IntendedDifference> All { get; } =
    [
        new IntendedDifference(
            @"^http/.*/(get|put)[^/]*/backend-.*-in-response-headers \| nginx: 200 .*: 50[24] Error, runs=1$",
            "A backend that has started its response has run the request, so the proxy does not send it again."),
        new IntendedDifference(
            @"^http/(?!.*https.*before-request).*/put-large/backend-(closes|half-closes|resets|stalls|is-slow)-"
                + @".* route: 50[24] Error, runs=[01]$",
            "A route streams a body that has a length, and keeps only 64 KiB for a retry."),
        new IntendedDifference(
            @"/grpc/.*/put-[^/]*/backend-always-resets-.* nginx: 502 Error, runs=1 .*: 502 Error, runs=3$",
            "The proxy can repeat a body of up to 64 KiB that nginx has already discarded."),
        new IntendedDifference(
            @"/grpc/.*/backend-stalls-in-response-headers .*, BreaksNextRequest$",
            "Requests share an HTTP/2 connection, so a timeout resets only its stream, even if the connection hangs."),
        new IntendedDifference(
            @"^http/http2.*/grpc/.*/post-unknown/client-stalls-.*: Hangs, runs=1$",
            "The body timeout does not apply to a gRPC call, because the client of a stream can be silent for long."),
    ];
}
