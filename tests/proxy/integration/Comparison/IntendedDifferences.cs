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
            @"^http/http2.*/grpc/.*/post-unknown/client-stalls-.*: Hangs, runs=1$",
            "The body timeout does not apply to a gRPC call, because the client of a stream can be silent for long."),
    ];
}
