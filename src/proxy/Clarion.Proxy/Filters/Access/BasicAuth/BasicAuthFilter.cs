using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.BasicAuth;

/// <summary>Implements HTTP Basic authentication (RFC 7617). All policies must accept the credentials.</summary>
internal sealed class BasicAuthFilter(
    List<(BasicAuthRule Rule, PasswordVerifier Verifier)> policies, RequestAdmission admission) : IFilter
{
    private const string Scheme = "Basic";

    public static BasicAuthFilter? Create(EffectivePolicy policy, AccessState state, RequestAdmission admission)
    {
        var policies = policy.GetAll(entry => entry.BasicAuth)
            .ConvertAll(entry => (entry.Value, state.GetPasswordVerifier(entry.Name)));
        return policies.Count > 0 ? new BasicAuthFilter(policies, admission) : null;
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next) =>
        AuthHeaders.FindCredentials(exchange.Context.Request.Headers, Scheme) is { } encoded
            && BasicCredentials.Parse(encoded) is { } credentials
            ? AuthenticateAsync(exchange, credentials, next)
            : ChallengeAsync(exchange, policies[0].Rule);

    private static Task ChallengeAsync(Exchange exchange, BasicAuthRule rule)
    {
        exchange.Context.Response.Headers.WWWAuthenticate =
            $"{AuthHeaders.CreateChallenge(Scheme, rule.Realm)}, charset=\"UTF-8\"";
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

    private async Task AuthenticateAsync(Exchange exchange, BasicCredentials credentials, FilterChain next)
    {
        var client = LimitedClient.FromAddress(exchange.Client);
        foreach (var (rule, verifier) in policies)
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

        exchange.BeginAuthentication().BasicAuthUser = credentials.User;
        // Either the review of a new snapshot sees the user, or ForwardFilter sees that snapshot.
        Interlocked.MemoryBarrier();
        await next.RunAsync(exchange);
    }
}
