using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>
/// One run of the authorization code flow. It is the content of the sealed parameter <c>state</c>.
/// </summary>
/// <remarks>
/// Only the browser's flow cookie has the PKCE verifier (RFC 7636). The challenge and the nonce are hashes of it, so
/// the state, the code and the ID token are all useless to another browser (RFC 9700, sections 4.5 and 4.7).
/// </remarks>
/// <param name="Host">The canonical host of the site.</param>
/// <param name="Origin">The scheme, the host and the port of the site.</param>
/// <param name="Target">The path and query on the site to which the user returns.</param>
/// <param name="Claims">The claims that the session needs in addition to the standard ones.</param>
internal sealed record SignInFlow(
    string Host, string Origin, string Target, string Challenge, string[] Claims, DateTimeOffset ExpiresAt)
{
    /// <summary>The time that a user has at the provider.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(15);

    private const int VerifierBytes = 32;

    /// <summary>The URL to which the user returns. It is absolute, so that no target can select another host.</summary>
    public string ReturnUrl => Origin + Target;

    /// <summary>Whether no client can vary the redirect URI, so that its rejection is a fault to report.</summary>
    public bool HasFixedRedirectUri { get; init; }

    /// <summary>Whether the provider is asked for a new login, because the user has signed out.</summary>
    public bool ForcesLogin { get; init; }

    public static string CreateVerifier() => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(VerifierBytes));

    /// <summary>Returns the challenge for the method S256.</summary>
    public static string GetChallenge(string verifier) =>
        Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(verifier)));

    public static string GetNonce(string verifier) => GetChallenge($"nonce {verifier}");

    public static SignInFlow Read(BinaryReader reader) => new(
        reader.ReadString(), reader.ReadString(), reader.ReadString(), reader.ReadString(), reader.ReadStrings(),
        DateTimeOffset.FromUnixTimeSeconds(reader.ReadInt64()))
    {
        HasFixedRedirectUri = reader.ReadBoolean(),
        ForcesLogin = reader.HasMore() && reader.ReadBoolean(),
    };

    public void Write(BinaryWriter writer)
    {
        writer.Write(Host);
        writer.Write(Origin);
        writer.Write(Target);
        writer.Write(Challenge);
        writer.WriteStrings(Claims);
        writer.Write(ExpiresAt.ToUnixTimeSeconds());
        writer.Write(HasFixedRedirectUri);
        writer.Write(ForcesLogin);
    }
}
