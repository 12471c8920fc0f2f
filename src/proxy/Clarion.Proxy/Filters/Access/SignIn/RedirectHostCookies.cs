using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>
/// The cookies on the host of a provider's <c>redirectURL</c>, which every sign-in of a browser passes: the sites that
/// can have a session, and the time of the last sign-out. No other host can set them.
/// </summary>
internal sealed class RedirectHostCookies(Exchange exchange, IdentityProvider provider)
{
    /// <summary>The limit on the remembered sites, which then occupy about 5 KB of the host's requests.</summary>
    internal const int MaxSites = 50;

    /// <summary>The bytes of an origin's hash that name its cookie.</summary>
    private const int SiteIdBytes = 8;

    /// <summary>The random characters that tell apart the sign-outs of two browsers in the same second.</summary>
    private const int SignOutIdLength = 32;

    private readonly ProxyCookies jar = new(exchange);
    private readonly string sitePrefix = $"{provider.Id}-site-";
    private readonly string overflowName = $"{provider.Id}-more-sites";
    private readonly string signedOutName = $"{provider.Id}-signed-out";

    /// <summary>The origins of the sites.</summary>
    public List<string> Sites =>
    [
        .. jar.FindNames(sitePrefix).Select(name => $"https://{jar.Find(name)}")
            .Where(origin => Uri.IsWellFormedUriString(origin, UriKind.Absolute)).Order(StringComparer.Ordinal),
    ];

    /// <summary>Whether a site that can have a session is missing from <see cref="Sites"/>.</summary>
    public bool HasMoreSites => !jar.Find(overflowName).IsEmpty;

    /// <summary>The sign-out that no forced login has followed, as <c>TIME.RANDOM</c>, or an empty text.</summary>
    public string SignOutId => jar.Find(signedOutName).ToString();

    /// <summary>The Unix time of <see cref="SignOutId"/>, or 0.</summary>
    public long SignedOutAt =>
        long.TryParse(SignOutId.Split('.')[0], CultureInfo.InvariantCulture, out var time) ? time : 0;

    /// <summary>Remembers the site of a flow. Each site has its own cookie, so parallel tabs lose none.</summary>
    public void AddSignIn(SignInFlow flow)
    {
        var name = sitePrefix
            + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(flow.Origin)), 0, SiteIdBytes);
        var lifetime = provider.Rule.SessionDuration + SignInFlow.Lifetime;
        if (jar.FindNames(sitePrefix).Count(other => other != name) < MaxSites)
            jar.Set(name, flow.Origin["https://".Length..], lifetime);
        else
            jar.Set(overflowName, "1", lifetime);
    }

    /// <summary>Sets <see cref="SignOutId"/>. The sites stay, so that a repeated sign-out calls them again.</summary>
    public void AddSignOut() => jar.Set(
        signedOutName,
        $"{exchange.Time.GetUtcNow().ToUnixTimeSeconds()}.{RandomNumberGenerator.GetHexString(SignOutIdLength)}",
        SignInCookies.SignedOutLifetime);

    /// <summary>Forgets a sign-out that a login has followed. That of another browser has no effect.</summary>
    public void EndSignOut(string id)
    {
        if (id == SignOutId)
            jar.Delete(signedOutName);
    }
}
