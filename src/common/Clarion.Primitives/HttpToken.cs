using System.Buffers;

namespace Clarion.Primitives;

/// <summary>The syntax of methods, protocols, and the names of headers and cookies.</summary>
public static class HttpToken
{
    private const string LettersAndDigits = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private static readonly SearchValues<char> Characters = SearchValues.Create(LettersAndDigits + "!#$%&'*+-.^_`|~");
    private static readonly SearchValues<char> UnreservedCharacters = SearchValues.Create(LettersAndDigits + "-._~");

    /// <summary>Returns whether text is a token (RFC 9110, section 5.6.2).</summary>
    public static bool IsValid(string text) => text.Length > 0 && !text.AsSpan().ContainsAnyExcept(Characters);

    /// <summary>
    /// Returns whether text is a token that also needs no escaping in a URL (RFC 3986, section 2.3). Annotations
    /// require this stricter form, which cannot contain a variable of nginx.
    /// </summary>
    public static bool IsUnreserved(string text) =>
        text.Length > 0 && !text.AsSpan().ContainsAnyExcept(UnreservedCharacters);
}
