using System.Globalization;
using System.Runtime.CompilerServices;
using Clarion.Proxy.Exchanges;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>Reads and sets the cookies of sign-ins. It reads the headers as the client sent them.</summary>
internal readonly struct SignInCookies(Exchange exchange)
{
    /// <summary>The start of all names. Browsers let neither cleartext nor a sibling site set such a cookie.</summary>
    public const string Prefix = "__Host-clarion-";

    /// <summary>The limit on the cookies of one session, which then holds about 22 KB of claims.</summary>
    public const int MaxSessionCookies = 8;

    /// <summary>The limit on the unfinished flows of a browser on one host. A further flow ends the oldest.</summary>
    public const int MaxFlows = 16;

    /// <summary>The length of a value that leaves room for its name within the browsers' limit of 4,096.</summary>
    private const int MaxValueLength = 3_800;

    private const int TypicalHeaderLength = 256;

    private const string FlowPrefix = Prefix + "flow-";
    private const string SignedOutName = Prefix + "signed-out";
    private const string CountName = Prefix + "count";

    /// <summary>The characters of a challenge that name its flow's cookie.</summary>
    private const int FlowIdLength = 8;

    private static readonly TimeSpan CountLifetime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SignedOutLifetime = TimeSpan.FromDays(30);

    /// <summary>Whether the user has signed out, so that the provider must not sign them in silently.</summary>
    public bool IsSignedOut => !Find(SignedOutName).IsEmpty;

    /// <summary>The number of sign-ins that the browser has completed on the host in quick succession.</summary>
    public int RecentSignIns => byte.TryParse(Find(CountName), CultureInfo.InvariantCulture, out var count) ? count : 0;

    /// <summary>The names of the cookies of unfinished flows. Browsers send the oldest first.</summary>
    public List<string> Flows => FindNames(FlowPrefix);

    /// <summary>Returns the values of a <c>Cookie</c> header without Clarion's cookies.</summary>
    public static StringValues RemoveAll(StringValues header)
    {
        var text = header.Count == 1 ? header[0]! : string.Join("; ", (IEnumerable<string?>)header);
        if (!text.Contains(Prefix, StringComparison.Ordinal))
            return header;
        var others = new DefaultInterpolatedStringHandler(0, 0, provider: null, stackalloc char[TypicalHeaderLength]);
        foreach (var range in text.AsSpan().Split(';'))
        {
            var cookie = text.AsSpan(range).Trim(' ');
            if (cookie.IsEmpty || cookie.StartsWith(Prefix))
                continue;
            others.AppendLiteral(others.Text.IsEmpty ? "" : "; ");
            others.AppendFormatted(cookie);
        }

        return others.ToStringAndClear() is { Length: > 0 } remaining ? remaining : StringValues.Empty;
    }

    /// <summary>Returns the sealed session for a provider, or an empty span.</summary>
    /// <remarks>The first cookie starts with the number of cookies, so those of an older session do no harm.</remarks>
    public ReadOnlySpan<char> FindSession(IdentityProvider provider)
    {
        if (Find(provider.CookieNames[0]) is not [var digit, .. var text])
            return [];
        for (var i = 1; i < Math.Min(digit - '0', MaxSessionCookies); i++)
            text = string.Concat(text, Find(provider.CookieNames[i]));
        return text;
    }

    /// <summary>Replaces the session for a provider, unless it is too long.</summary>
    /// <param name="maxLength">The room in the headers of later requests, in characters.</param>
    public bool TrySetSession(IdentityProvider provider, string text, int maxLength)
    {
        var parts = text.Chunk(MaxValueLength).Select(part => new string(part)).ToList();
        if (parts.Count > MaxSessionCookies || text.Length > maxLength)
            return false;
        parts[0] = parts.Count.ToString(CultureInfo.InvariantCulture) + parts[0];
        foreach (var (index, name) in provider.CookieNames.Index())
        {
            if (index < parts.Count)
                Set(name, parts[index], provider.Rule.SessionDuration);
            else if (!Find(name).IsEmpty)
                Delete(name);
        }

        Set(CountName, (RecentSignIns + 1).ToString(CultureInfo.InvariantCulture), CountLifetime);
        if (IsSignedOut)
            Delete(SignedOutName);
        return true;
    }

    public void BeginFlow(SignInFlow flow, string verifier)
    {
        foreach (var name in Flows.SkipLast(MaxFlows - 1))
            Delete(name);
        Set(GetFlowName(flow), verifier, SignInFlow.Lifetime);
    }

    /// <summary>Returns the verifier of a flow, or null if the browser lacks its cookie.</summary>
    public string? FindVerifier(SignInFlow flow) =>
        Find(GetFlowName(flow)).ToString() is var verifier && SignInFlow.GetChallenge(verifier) == flow.Challenge
            ? verifier
            : null;

    public void EndFlow(SignInFlow flow) => Delete(GetFlowName(flow));

    /// <summary>Deletes the sessions and the flows of all providers on the host.</summary>
    public void SignOut()
    {
        foreach (var name in FindNames(Prefix).Except([SignedOutName]))
            Delete(name);
        Set(SignedOutName, "1", SignedOutLifetime);
    }

    private static string GetFlowName(SignInFlow flow) => FlowPrefix + flow.Challenge[..FlowIdLength];

    private ReadOnlySpan<char> Find(string name)
    {
        foreach (var line in exchange.ReceivedHeaders.Cookie)
        {
            foreach (var range in line.AsSpan().Split(';'))
            {
                var cookie = line.AsSpan(range).Trim(' ');
                if (cookie.StartsWith(name) && cookie[name.Length..] is ['=', .. var value])
                    return value;
            }
        }

        return [];
    }

    /// <summary>The names return in the response, so the client must not choose their characters or number.</summary>
    private List<string> FindNames(string prefix) =>
    [
        .. exchange.ReceivedHeaders.Cookie.SelectMany(line => line!.Split(';'))
            .Select(cookie => cookie.Split('=')[0].Trim(' '))
            .Where(name => name.StartsWith(prefix, StringComparison.Ordinal) && HttpToken.IsUnreserved(name))
            .Distinct().Take(4 * MaxFlows),
    ];

    private void Set(string name, string value, TimeSpan lifetime) => exchange.Context.Response.Headers.Append(
        "Set-Cookie",
        string.Create(
            CultureInfo.InvariantCulture,
            $"{name}={value}; Max-Age={(long)lifetime.TotalSeconds}; Path=/; Secure; HttpOnly; SameSite=Lax"));

    private void Delete(string name) => Set(name, "", TimeSpan.Zero);
}
