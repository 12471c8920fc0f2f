using System.Text.RegularExpressions;
using Clarion.Proxy.Filters.Access.Jwt;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.WebUtilities;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>
/// Finds out whether a provider can sign users in: it loads the metadata, and tests each redirect URI and the client's
/// secret. Visitors can trigger all of that, so each step has a minimum interval. It is thread-safe.
/// </summary>
internal sealed partial class ProviderDiscovery(IdentityProviderRule rule, ProviderHttp http, TimeProvider time)
{
    /// <summary>The age at which a sign-in loads the metadata again, so that an outage gives a page.</summary>
    internal static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(30);

    /// <summary>The time after which a failed download or a rejected redirect URI is tried again.</summary>
    internal static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    /// <summary>The limit on the interval of a test, which doubles while the provider counts the failures.</summary>
    internal static readonly TimeSpan MaxRetryInterval = TimeSpan.FromHours(1);

    /// <summary>The interval of the checks without any sign-in, while the provider works.</summary>
    internal static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(1);

    /// <summary>The limit on the tested redirect URIs. Further ones are not tested.</summary>
    private const int MaxRedirectUris = 4_096;

    /// <summary>The limit on the rejected redirect URIs that are reported.</summary>
    private const int MaxReportedUris = 16;

    /// <summary>The state and the code of a test, as they appear in the provider's log.</summary>
    private const string TestLabel = "clarion-test";

    private readonly Lock gate = new();
    private readonly long createdAt = time.GetTimestamp();
    private readonly Attempts downloads = new(time);
    private readonly Attempts secretTest = new(time);
    private readonly Dictionary<string, Attempts> redirectTests = [];
    private volatile ProviderMetadata? metadata;

    /// <summary>The last valid metadata, or null if there has been none.</summary>
    public ProviderMetadata? Metadata => metadata;

    /// <summary>Returns why sign-ins cannot start, with the fix. The site is null if all sites are affected.</summary>
    public List<(string? Site, string Problem)> FindProblems()
    {
        lock (gate)
        {
            if ((downloads.Problem ?? FindRecentProblem(secretTest)) is { } commonProblem)
                return [(null, commonProblem)];
            var rejections =
                from test in redirectTests
                let problem = FindRecentProblem(test.Value)
                where problem is not null
                select (rule.RedirectUrl is null ? new Uri(test.Key).Host : null, problem);
            return [.. rejections.Take(MaxReportedUris)];
        }
    }

    /// <summary>Ensures that a sign-in can start. <see cref="Metadata"/> is then set.</summary>
    /// <param name="redirectUri">The URI to test, or null if a client could have chosen it.</param>
    /// <returns>The problem that prevents a sign-in, or else a warning about the URI. Each has its fix.</returns>
    public async Task<(string? Problem, string? Warning)> PrepareAsync(string? redirectUri)
    {
        var problem = await Download(MaxAge);
        return (problem, problem is null && redirectUri is not null ? await TestClientAsync(redirectUri) : null);
    }

    /// <summary>Overrules the tests of the secret and of a redirect URI with which a user has signed in.</summary>
    public void Confirm(string redirectUri)
    {
        lock (gate)
        {
            secretTest.Overrule();
            redirectTests.GetValueOrDefault(redirectUri)?.Overrule();
        }
    }

    /// <summary>Starts the checks that are due.</summary>
    /// <remarks>The first one waits, because the provider can be behind this proxy, which is not ready yet.</remarks>
    public void RefreshIfDue()
    {
        if (time.GetElapsedTime(createdAt) >= RetryInterval)
            _ = RefreshAsync();
    }

    /// <summary>Returns the URL of an authentication request (OpenID Connect Core, section 3.1.2.1).</summary>
    /// <param name="prompt">The value of that parameter, or null to omit it.</param>
    public string CreateAuthorizationUrl(string redirectUri, string state, string verifier, string? prompt) =>
        QueryHelpers.AddQueryString(metadata!.AuthorizationEndpoint, new Dictionary<string, string?>
        {
            ["response_type"] = "code",
            ["client_id"] = rule.ClientId,
            ["redirect_uri"] = redirectUri,
            ["scope"] = rule.Scope,
            ["state"] = state,
            ["nonce"] = SignInFlow.GetNonce(verifier),
            ["code_challenge"] = SignInFlow.GetChallenge(verifier),
            ["code_challenge_method"] = "S256",
            ["prompt"] = prompt,
        });

    /// <summary>Returns the URL of the provider's own sign-out, or null (RP-Initiated Logout, section 2).</summary>
    /// <remarks>The proxy keeps no token for <c>id_token_hint</c>, so the provider asks the user to confirm.</remarks>
    public string? FindSignOutUrl() => metadata?.EndSessionEndpoint is { } endpoint
        ? QueryHelpers.AddQueryString(endpoint, "client_id", rule.ClientId)
        : null;

    /// <summary>Matches the term in a sentence, but not the parameter in a link that repeats the request.</summary>
    [GeneratedRegex("redirect[_ ]ur[il](?![=%&])", RegexOptions.IgnoreCase)]
    private static partial Regex MentionsRedirectUri();

    /// <summary>Only a visitor tests a site's URI again, so the problem expires in case it has been fixed.</summary>
    private static string? FindRecentProblem(Attempts test) =>
        test.Age < test.RetryDelay + ProviderClient.FailureLifetime ? test.Problem : null;

    private async Task RefreshAsync()
    {
        if (await Download(RefreshInterval) is null && rule.RedirectUrl is { } redirectUri)
            await TestClientAsync(redirectUri);
    }

    private Task<string?> Download(TimeSpan maxAge)
    {
        lock (gate)
            return downloads.Run(maxAge, DownloadAsync);
    }

    /// <summary>A test that has succeeded is never repeated, because it can appear in the provider's log.</summary>
    private async Task<string?> TestClientAsync(string uri) => await TestRedirectUri(uri) ?? await TestSecret(uri);

    private Task<string?> TestSecret(string uri)
    {
        lock (gate)
            return secretTest.Run(TimeSpan.MaxValue, () => TestSecretAsync(uri));
    }

    private Task<string?> TestRedirectUri(string uri)
    {
        lock (gate)
        {
            if (redirectTests.Count < MaxRedirectUris)
                redirectTests.TryAdd(uri, new Attempts(time));
            return redirectTests.GetValueOrDefault(uri)?.Run(TimeSpan.MaxValue, () => TestAuthorizationAsync(uri))
                ?? Task.FromResult<string?>(null);
        }
    }

    private async Task DownloadAsync()
    {
        var url = $"{rule.Issuer.TrimEnd('/')}/.well-known/openid-configuration";
        var response = await http.SendAsync("discovery document", new HttpRequestMessage(HttpMethod.Get, url));
        var document = response.ReadObject("Check identityProvider.issuer, and that the provider is running.");
        metadata = ProviderMetadata.Read(document, rule.Issuer);
    }

    /// <summary>A provider authenticates the client first, so an invented code tests the secret.</summary>
    private async Task TestSecretAsync(string uri)
    {
        var response =
            await TokenEndpoint.SendAsync(http, rule, metadata!, TestLabel, uri, SignInFlow.CreateVerifier());
        TokenEndpoint.CheckAvailability(response);
        TokenEndpoint.CheckClient(response);
    }

    /// <summary>
    /// A provider never sends a user back to an unknown URI, so the proxy can detect the mistake only with a request.
    /// Any result other than an explicit rejection counts as accepted.
    /// </summary>
    private async Task TestAuthorizationAsync(string uri)
    {
        var verifier = SignInFlow.CreateVerifier();
        var request = new HttpRequestMessage(HttpMethod.Get, CreateAuthorizationUrl(uri, TestLabel, verifier, "none"));
        ProviderResponse response;
        try
        {
            response = await http.SendAsync("authorization endpoint", request);
        }
        catch (ProviderException)
        {
            // Only browsers must reach this endpoint, so it is no fault if the proxy cannot.
            return;
        }

        if (response.Status is 400 or 401 && response.Body.Contains("invalid_client", StringComparison.Ordinal))
            throw new ProviderException("It does not know the client. Correct client-id in the Secret of clientRef.");
        if (response.Status == 400 && MentionsRedirectUri().IsMatch(response.Body))
            throw new ProviderException($"It rejects the redirect URI {uri}. Register that URI for the client.");
    }

    /// <summary>Shares the latest run of an action among its callers. The owner synchronizes the calls.</summary>
    private sealed class Attempts(TimeProvider time)
    {
        private Task<string?>? latest;
        private long endedAt;
        private volatile string? problem;

        /// <summary>The number of runs that the provider can have held against the proxy.</summary>
        private volatile int penalties;

        /// <summary>The problem of the last completed run, or null.</summary>
        public string? Problem => problem;

        /// <summary>The time since the last run was completed.</summary>
        public TimeSpan Age => time.GetElapsedTime(Volatile.Read(ref endedAt));

        /// <summary>The time after which a failed run can be repeated.</summary>
        public TimeSpan RetryDelay => TimeSpan.FromTicks(
            (long)Math.Min(RetryInterval.Ticks * Math.Pow(2, Math.Max(penalties - 1, 0)), MaxRetryInterval.Ticks));

        /// <summary>Turns a completed run into a success.</summary>
        public void Overrule()
        {
            if (latest is not { IsCompleted: true })
                return;
            latest = Task.FromResult<string?>(null);
            problem = null;
        }

        /// <param name="maxAge">How long a success stays valid.</param>
        /// <returns>The problem, or null after a success. The task never fails.</returns>
        public Task<string?> Run(TimeSpan maxAge, Func<Task> action)
        {
            if (latest is null || (latest.IsCompleted && Age >= (problem is null ? maxAge : RetryDelay)))
                latest = Task.Run(() => RunAsync(action));
            return latest;
        }

        private async Task<string?> RunAsync(Func<Task> action)
        {
            try
            {
                await action();
                problem = null;
            }
            catch (Exception exception) when (exception is ProviderException || TokenClaims.IsEncodingError(exception))
            {
                problem = exception.Message;
                if (exception is ProviderException { IsPenalized: true })
                    penalties++;
            }

            Volatile.Write(ref endedAt, time.GetTimestamp());
            return problem;
        }
    }
}
