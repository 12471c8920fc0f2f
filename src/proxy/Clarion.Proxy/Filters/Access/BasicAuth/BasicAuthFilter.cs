using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.BasicAuth;

/// <summary>Implements HTTP Basic authentication (RFC 7617). All policies must accept the credentials.</summary>
internal sealed class BasicAuthFilter(List<BasicAuthFilter.Login> logins, RequestAdmission admission) : IFilter
{
    public const string Scheme = "Basic";

    private readonly bool hasSkips = logins.Exists(login => login.Rule.Skip is not null);

    /// <summary>Whether <see cref="UnusedLoginFilter"/> removes an unverified password later.</summary>
    private bool KeepsPassword { get; init; }

    public static BasicAuthFilter? Create(EffectivePolicy policy, AccessState state, RequestAdmission admission)
    {
        var logins = policy.GetAll(entry => entry.BasicAuth)
            .ConvertAll(entry => new Login(entry.Name, entry.Value, state.GetPasswordVerifier(entry.Name)));
        return logins.Count > 0
            ? new BasicAuthFilter(logins, admission) { KeepsPassword = policy.HasLoginGroups }
            : null;
    }

    public static string CreateChallenge(BasicAuthRule rule) =>
        $"{AuthHeaders.CreateChallenge(Scheme, rule.Realm)}, charset=\"UTF-8\"";

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var headers = exchange.Context.Request.Headers;
        var required = hasSkips ? RemoveSkipped(exchange) : logins;
        if (required.Count == 0)
        {
            // A backend can take the user's name from the header, which no policy has verified.
            if (!KeepsPassword && AuthHeaders.HasScheme(headers, Scheme))
                headers.Authorization = default;
            return next.RunAsync(exchange);
        }

        return AuthHeaders.FindCredentials(headers, Scheme) is { } encoded
            && BasicCredentials.Parse(encoded) is { } credentials
            ? AuthenticateAsync(exchange, required, credentials, next)
            : ChallengeAsync(exchange, required[0].Rule);
    }

    private static Task ChallengeAsync(Exchange exchange, BasicAuthRule rule)
    {
        exchange.Context.Response.Headers.WWWAuthenticate = CreateChallenge(rule);
        return exchange.FailAsync(Failure.Unauthenticated);
    }

    private static Task RejectAsync(Exchange exchange, BasicAuthRule rule, PasswordResult result) =>
        result.Outcome switch
        {
            PasswordOutcome.TooManyFailures => RetryAfter.RejectAsync(
                exchange, Failure.TooManyFailedLogins, TimeSpan.FromMinutes(1) / PasswordVerifier.MaxFailuresPerMinute),
            PasswordOutcome.QueueFull => RetryAfter.RejectAsync(exchange, Failure.PasswordQueueFull),
            _ => ChallengeAsync(exchange, rule),
        };

    private List<Login> RemoveSkipped(Exchange exchange) =>
        logins.FindAll(login => !LoginSkips.Applies(exchange, login.Rule.Skip));

    private async Task AuthenticateAsync(
        Exchange exchange, List<Login> required, BasicCredentials credentials, FilterChain next)
    {
        var client = LimitedClient.FromAddress(exchange.Client);
        foreach (var (_, rule, verifier) in required)
        {
            var verification = verifier.VerifyAsync(rule, credentials, client);
            // A request that waits occupies memory.
            if (!verification.IsCompleted && !admission.TryAdmit(exchange, []))
                return;
            var result = await verification;
            if (result.Outcome != PasswordOutcome.Valid)
            {
                if (result.Delay > TimeSpan.Zero && !admission.TryAdmit(exchange, []))
                    return;
                await Task.Delay(result.Delay, exchange.Time, exchange.Context.RequestAborted)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await RejectAsync(exchange, rule, result);
                return;
            }
        }

        var authentication = exchange.BeginAuthentication();
        authentication.BasicAuthUser = credentials.User;
        authentication.AddUser(required[0].Policy, credentials.User);
        // Either the review of a new snapshot sees the user, or ForwardFilter sees that snapshot.
        Interlocked.MemoryBarrier();
        await next.RunAsync(exchange);
    }

    /// <param name="Policy">The key in <see cref="RoutingSnapshot.Policies"/>.</param>
    internal sealed record Login(string Policy, BasicAuthRule Rule, PasswordVerifier Verifier);
}
