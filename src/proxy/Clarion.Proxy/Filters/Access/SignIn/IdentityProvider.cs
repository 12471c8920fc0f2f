using System.Security.Cryptography;
using System.Text;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>One version of a provider's settings, with the keys for its sessions, states and codes.</summary>
internal sealed class IdentityProvider
{
    /// <summary>The bytes of <see cref="Id"/>. A tenant cannot find a policy name with the ID of another.</summary>
    private const int IdBytes = 8;

    private readonly SessionCache cache;
    private readonly Sealer sessions;
    private readonly Sealer states;
    private readonly Sealer codes;
    private readonly Sealer signOuts;
    private readonly Sealer receipts;

    /// <summary>The session domain after a dot, or null.</summary>
    private readonly string? domainSuffix;

    /// <param name="name">The key in <see cref="RoutingSnapshot.Policies"/>.</param>
    /// <param name="rule">Settings that have at least one key.</param>
    public IdentityProvider(string name, IdentityProviderRule rule, ProviderClient client, SessionCache cache)
    {
        this.cache = cache;
        Name = name;
        Rule = rule;
        Client = client;
        Id = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, IdBytes);
        CookieNames = [.. Enumerable.Range(0, SignInCookies.MaxSessionCookies).Select(i => $"{Id}-{i}")];
        RedirectUrl = rule.RedirectUrl is null ? null : new Uri(rule.RedirectUrl);
        domainSuffix = rule.SessionDomain is null ? null : $".{rule.SessionDomain}";
        sessions = new Sealer(rule.Keys, "session");
        states = new Sealer(rule.Keys, "state");
        codes = new Sealer(rule.Keys, "code");
        signOuts = new Sealer(rule.Keys, "sign-out");
        receipts = new Sealer(rule.Keys, "receipt");
    }

    /// <summary>The key in <see cref="RoutingSnapshot.Policies"/>.</summary>
    public string Name { get; }

    public IdentityProviderRule Rule { get; }

    public ProviderClient Client { get; }

    /// <summary>Identifies the provider in cookie names and states, without revealing its policy.</summary>
    public string Id { get; }

    public string[] CookieNames { get; }

    /// <inheritdoc cref="IdentityProviderRule.RedirectUrl"/>
    public Uri? RedirectUrl { get; }

    /// <summary>The origin of <see cref="RedirectUrl"/> as a browser writes it, or null.</summary>
    public string? RedirectOrigin => RedirectUrl?.GetLeftPart(UriPartial.Authority);

    /// <summary>Returns the <see cref="Id"/> of the provider that a state claims to belong to.</summary>
    public static string GetId(string state) => state.Split('.', 2)[0];

    /// <summary>Returns the parameter <c>redirect_uri</c> for a site.</summary>
    public string GetRedirectUri(string origin) => Rule.RedirectUrl ?? origin + SignInPaths.Callback;

    /// <summary>Returns the cookies in which the request's host keeps the provider's session and flows.</summary>
    public SignInCookies GetCookies(Exchange exchange) =>
        new(new ProxyCookies(exchange, IsInSessionDomain(exchange.RoutableRequest.Host) ? Rule.SessionDomain : null));

    public bool IsInSessionDomain(ReadOnlySpan<char> host) =>
        domainSuffix is not null && (host.EndsWith(domainSuffix) || host.SequenceEqual(Rule.SessionDomain));

    /// <summary>Returns the request's session, or null if it has none that is valid now and on its host.</summary>
    public UserSession? FindSession(Exchange exchange)
    {
        var text = GetCookies(exchange).FindSession(this);
        var session = cache.Open(sessions, GetScope(exchange.RoutableRequest.Host), text);
        if (session is null || exchange.Time.GetUtcNow() - session.CreatedAt >= Rule.SessionDuration)
            return null;
        var hasEmail = session.Claims.FindFirst(UserClaims.Email) is not null;
        var predatesSetting = session.HasUnverifiedEmail && hasEmail != Rule.TrustsEmail;
        return predatesSetting ? null : session;
    }

    public string SealSession(UserSession session, string host) =>
        sessions.Seal(GetScope(host), session.CreatedAt, session.Write);

    public string SealState(SignInFlow flow, DateTimeOffset now) => $"{Id}.{states.Seal("", now, flow.Write)}";

    /// <summary>Returns the flow, which can have expired, or null if this provider did not create the state.</summary>
    public SignInFlow? OpenState(string state)
    {
        using var reader = Open(states, state);
        return reader is null ? null : SignInFlow.Read(reader);
    }

    public string SealSignOut(SignOutOrigin origin, DateTimeOffset now) =>
        $"{Id}.{signOuts.Seal("", now, writer => writer.WriteStrings([origin.Origin, origin.Target]))}";

    public SignOutOrigin? OpenSignOut(string state)
    {
        using var reader = Open(signOuts, state);
        return reader?.ReadStrings() is [var origin, var target] ? new SignOutOrigin(origin, target) : null;
    }

    public string SealReceipt(LoginReceipt receipt, DateTimeOffset now) =>
        receipts.Seal("", now, writer => writer.WriteStrings([receipt.SignOutId, receipt.ReturnUrl]));

    public LoginReceipt? OpenReceipt(string text)
    {
        using var reader = receipts.Open("", text);
        return reader?.ReadStrings() is [var signOutId, var returnUrl] ? new LoginReceipt(signOutId, returnUrl) : null;
    }

    /// <summary>
    /// Seals an authorization code for one flow of one site. A site can read the URL of its callback, and could
    /// otherwise redeem a visitor's code at another site that shares the redirect URI.
    /// </summary>
    public string SealCode(RelayedCode code, SignInFlow flow, DateTimeOffset now) =>
        codes.Seal(GetContext(flow), now, writer =>
        {
            writer.Write(code.Code);
            writer.Write(code.SignedOutAt);
            writer.Write(code.SignOutId);
        });

    public RelayedCode? OpenCode(string text, SignInFlow flow)
    {
        using var reader = codes.Open(GetContext(flow), text);
        if (reader is null)
            return null;
        return new RelayedCode(
            reader.ReadString(),
            reader.HasMore() ? reader.ReadInt64() : 0,
            reader.HasMore() ? reader.ReadString() : "");
    }

    private static string GetContext(SignInFlow flow) => $"{flow.Origin} {flow.Challenge}";

    /// <summary>Returns the text to which a host's sessions are bound.</summary>
    private ReadOnlySpan<char> GetScope(ReadOnlySpan<char> host) => IsInSessionDomain(host) ? domainSuffix : host;

    private BinaryReader? Open(Sealer sealer, string state) =>
        state.Split('.', 2) is [var id, var text] && id == Id ? sealer.Open("", text) : null;
}

/// <summary>An authorization code with what the host of a <c>redirectURL</c> knows about the browser.</summary>
/// <param name="SignedOutAt">The Unix time after which the user must have logged in at the provider, or 0.</param>
/// <param name="SignOutId">The sign-out that ends when this code has become a session, or an empty text.</param>
internal sealed record RelayedCode(string Code, long SignedOutAt = 0, string SignOutId = "")
{
    public override string ToString() => "***";
}

/// <summary>Proves to the host of a <c>redirectURL</c> that a forced login has ended with a session.</summary>
/// <param name="SignOutId">The <see cref="RedirectHostCookies.SignOutId"/> of the browser that has logged in.</param>
internal sealed record LoginReceipt(string SignOutId, string ReturnUrl);
