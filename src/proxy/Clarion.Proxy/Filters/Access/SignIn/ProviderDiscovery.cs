using System.Text.RegularExpressions;
using Clarion.Proxy.Filters.Access.Jwt;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.WebUtilities;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>
/// Finds out whether a provider can sign users in: it loads the metadata, and tests the client's registration for
/// each redirect URI. Visitors can trigger both, so each has a minimum interval. It is thread-safe.
/// </summary>
internal sealed partial class ProviderDiscovery(IdentityProviderRule rule, ProviderHttp http, TimeProvider time)
{
    /// <summary>The age at which a sign-in loads the metadata again, so that an outage gives a page.</summary>
    internal static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(30);

    /// <summary>The time after which a failed download or a rejected redirect URI is tried again.</summary>
    internal static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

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
    private readonly Dictionary<string, Attempts> redirectTests = [];
    private volatile ProviderMetadata? metadata;

    /// <summary>The last valid metadata, or null if there has been none.</summary>
    public ProviderMetadata? Metadata => metadata;

    /// <summary>Returns why sign-ins cannot start, with the fix. The site is null if all sites are affected.</summary>
    public List<(string? Site, string Problem)> FindProblems()
    {
        lock (gate)
        {
            if (downloads.Problem is { } downloadProblem)
                return [(null, downloadProblem)];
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
        return (problem, problem is null && redirectUri is not null ? await TestRegistration(redirectUri) : null);
    }

    /// <summary>Overrules the test of a redirect URI with which a user has signed in.</summary>
    public void Confirm(string redirectUri)
    {
        lock (gate)
        {
            if (redirectTests.GetValueOrDefault(redirectUri)?.Problem is not null)
                redirectTests[redirectUri] = Attempts.CreateSucceeded(time);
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

    /// <summary>Matches the term in a sentence, but not the parameter in a link that repeats the request.</summary>
    [GeneratedRegex("redirect[_ ]ur[il](?![=%&])", RegexOptions.IgnoreCase)]
    private static partial Regex MentionsRedirectUri();

    /// <summary>Only a visitor tests a site's URI again, so the problem expires in case it has been fixed.</summary>
    private static string? FindRecentProblem(Attempts test) =>
        test.Age < ProviderClient.FailureLifetime ? test.Problem : null;

    private async Task RefreshAsync()
    {
        if (await Download(RefreshInterval) is null && rule.RedirectUrl is { } redirectUri)
            await TestRegistration(redirectUri);
    }

    private Task<string?> Download(TimeSpan maxAge)
    {
        lock (gate)
            return downloads.Run(maxAge, DownloadAsync);
    }

    /// <summary>An accepted URI is never tested again, because each test can appear in the provider's log.</summary>
    private Task<string?> TestRegistration(string uri)
    {
        lock (gate)
        {
            if (redirectTests.Count < MaxRedirectUris)
                redirectTests.TryAdd(uri, new Attempts(time));
            return redirectTests.GetValueOrDefault(uri)?.Run(TimeSpan.MaxValue, () => TestRegistrationAsync(uri))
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

    /// <summary>Tests the client ID, the redirect URI and the secret.</summary>
    private async Task TestRegistrationAsync(string uri)
    {
        var verifier = SignInFlow.CreateVerifier();
        await TestAuthorizationAsync(uri, verifier);

        // A provider authenticates the client before it looks at the code, so an invented one tests the secret.
        TokenEndpoint.CheckClient(await TokenEndpoint.SendAsync(http, rule, metadata!, TestLabel, uri, verifier));
    }

    /// <summary>
    /// A provider never sends a user back to an unknown URI, so the proxy can detect the mistake only with a request.
    /// Any result other than an explicit rejection counts as accepted.
    /// </summary>
    private async Task TestAuthorizationAsync(string uri, string verifier)
    {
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

        /// <summary>The problem of the last completed run, or null.</summary>
        public string? Problem => problem;

        /// <summary>The time since the last run was completed.</summary>
        public TimeSpan Age => time.GetElapsedTime(Volatile.Read(ref endedAt));

        public static Attempts CreateSucceeded(TimeProvider time) =>
            new(time) { latest = Task.FromResult<string?>(null), endedAt = time.GetTimestamp() };

        /// <param name="maxAge">How long a success stays valid.</param>
        /// <returns>The problem, or null after a success. The task never fails.</returns>
        public Task<string?> Run(TimeSpan maxAge, Func<Task> action)
        {
            if (latest is null || (latest.IsCompleted && Age >= (problem is null ? maxAge : RetryInterval)))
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
            }

            Volatile.Write(ref endedAt, time.GetTimestamp());
            return problem;
        }
    }
}
