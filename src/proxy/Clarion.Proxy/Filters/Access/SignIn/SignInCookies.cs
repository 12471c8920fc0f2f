using System.Globalization;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>Reads and sets the sessions and the flows of a site.</summary>
internal readonly struct SignInCookies(ProxyCookies jar)
{
    /// <summary>The limit on the cookies of one session, which then holds about 22 KB of claims.</summary>
    public const int MaxSessionCookies = 8;

    /// <summary>The limit on the unfinished flows of a browser on one host. A further flow ends the oldest.</summary>
    public const int MaxFlows = 16;

    /// <summary>How long a sign-out prevents a silent sign-in.</summary>
    public static readonly TimeSpan SignedOutLifetime = TimeSpan.FromDays(30);

    /// <summary>The length of a value that leaves room for its name within the browsers' limit of 4,096.</summary>
    private const int MaxValueLength = 3_800;

    private const string FlowPrefix = "flow-";
    private const string SignedOutName = "signed-out";
    private const string CountName = "count";

    /// <summary>The characters of a challenge that name its flow's cookie.</summary>
    private const int FlowIdLength = 8;

    private static readonly TimeSpan CountLifetime = TimeSpan.FromSeconds(10);

    /// <summary>Whether the user has signed out, so that the provider must not sign them in silently.</summary>
    public bool IsSignedOut => !jar.Find(SignedOutName).IsEmpty;

    /// <summary>The number of sign-ins that the browser has completed on the host in quick succession.</summary>
    public int RecentSignIns =>
        byte.TryParse(jar.Find(CountName), CultureInfo.InvariantCulture, out var count) ? count : 0;

    /// <summary>The names of the cookies of unfinished flows. Browsers send the oldest first.</summary>
    public List<string> Flows => jar.FindNames(FlowPrefix);

    /// <summary>Returns the sealed session for a provider, or an empty span.</summary>
    /// <remarks>The first cookie starts with the number of cookies, so those of an older session do no harm.</remarks>
    public ReadOnlySpan<char> FindSession(IdentityProvider provider)
    {
        if (jar.Find(provider.CookieNames[0]) is not [var digit, .. var text])
            return [];
        for (var i = 1; i < Math.Min(digit - '0', MaxSessionCookies); i++)
            text = string.Concat(text, jar.Find(provider.CookieNames[i]));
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
                jar.Set(name, parts[index], provider.Rule.SessionDuration);
            else if (!jar.Find(name).IsEmpty)
                jar.Delete(name);
        }

        jar.Set(CountName, (RecentSignIns + 1).ToString(CultureInfo.InvariantCulture), CountLifetime);
        if (IsSignedOut)
            jar.Delete(SignedOutName);
        return true;
    }

    public void BeginFlow(SignInFlow flow, string verifier)
    {
        foreach (var name in Flows.SkipLast(MaxFlows - 1))
            jar.Delete(name);
        jar.Set(GetFlowName(flow), verifier, SignInFlow.Lifetime);
    }

    /// <summary>Returns the verifier of a flow, or null if the browser lacks its cookie.</summary>
    public string? FindVerifier(SignInFlow flow) =>
        jar.Find(GetFlowName(flow)).ToString() is var verifier && SignInFlow.GetChallenge(verifier) == flow.Challenge
            ? verifier
            : null;

    public void EndFlow(SignInFlow flow) => jar.Delete(GetFlowName(flow));

    /// <summary>Deletes the session for a provider, and the flows that could create another.</summary>
    /// <returns>Whether the browser has sent a session.</returns>
    public bool EndSession(IdentityProvider provider)
    {
        foreach (var name in provider.CookieNames.Concat(Flows).Append(CountName))
        {
            if (!jar.Find(name).IsEmpty)
                jar.Delete(name);
        }

        return !FindSession(provider).IsEmpty;
    }

    /// <summary>Deletes the sessions and the flows of all providers.</summary>
    public void EndAllSessions()
    {
        foreach (var name in jar.FindNames("").Except([SignedOutName]))
            jar.Delete(name);
    }

    /// <summary>Sets <see cref="IsSignedOut"/> for later requests.</summary>
    public void MarkSignedOut() => jar.Set(SignedOutName, "1", SignedOutLifetime);

    private static string GetFlowName(SignInFlow flow) => FlowPrefix + flow.Challenge[..FlowIdLength];
}
