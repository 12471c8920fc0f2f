namespace Clarion.Routing.Patterns;

/// <summary>The path match types that Clarion adds to those of Gateway API.</summary>
public static class MatchTypes
{
    /// <summary>
    /// An internal path match type for gRPC matches that name a method but no service. It compares only the last path
    /// segment.
    /// </summary>
    public const string LastElement = "LastElement";

    /// <summary>
    /// An internal path match type for prefixes that need not end at a segment boundary, as in nginx. It competes with
    /// <c>PathPrefix</c> matches by length.
    /// </summary>
    public const string StringPrefix = "StringPrefix";

    /// <summary>
    /// An internal path match type for a regular expression that matches the start of a path and ignores case, as in
    /// ingress-nginx. It competes with prefixes by length.
    /// </summary>
    public const string RegexPrefix = "RegexPrefix";
}
