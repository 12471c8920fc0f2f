using Microsoft.IdentityModel.Tokens;
using static Clarion.Routing.Snapshots.JwksLimits;

namespace Clarion.Proxy.Filters.Access.Jwt;

/// <summary>The supported keys of a JSON Web Key Set (RFC 7517, section 5).</summary>
/// <param name="Error">The reason why there are no keys, or null.</param>
internal sealed record SigningKeySet(IReadOnlyList<SigningKey> Keys, string? Error = null)
{
    /// <summary>Parses a key set. Keys of unsupported types are skipped, as the RFC recommends.</summary>
    public static SigningKeySet Parse(string json)
    {
        try
        {
            List<SigningKey> keys = [.. new JsonWebKeySet(json).Keys.Select(SigningKey.Create).OfType<SigningKey>()];
            return keys.Count switch
            {
                0 => CreateFailure("The key set has no RSA key of 2048 to 8192 bits and no EC key for signatures."),
                > MaxKeys => CreateFailure($"The key set has {keys.Count} keys, and the limit is {MaxKeys}."),
                _ => new SigningKeySet(keys),
            };
        }
        catch (Exception exception)
        {
            // The library reports invalid input with many exception types.
            return CreateFailure($"The key set is malformed: {exception.GetBaseException().Message}");
        }
    }

    public static SigningKeySet CreateFailure(string error) => new([], error);
}
