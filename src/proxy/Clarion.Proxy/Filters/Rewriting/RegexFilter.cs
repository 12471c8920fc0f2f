using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Matching;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>
/// The base class of the regex rewrite and redirect. It searches within the limits of <see cref="RuleSelector"/>, and
/// rejects a request whose result would be unsafe.
/// </summary>
/// <param name="substitution">The compiled rule, or null if it is invalid. Every request then fails with 500.</param>
/// <param name="owner">See <see cref="RequestRoute.Owner"/>.</param>
internal abstract class RegexFilter(RegexSubstitution? substitution, string owner, NamespaceQueue queue) : IFilter
{
    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        if (substitution is null)
            return exchange.FailAsync(Failure.InvalidPolicy);
        var result = Substitute(exchange, RuleSelector.MaxInlineSteps);
        return result.Status == SubstitutionStatus.TooExpensive
            ? SubstituteOnThreadPoolAsync(exchange, next)
            : ContinueAsync(exchange, result, next);
    }

    /// <summary>Returns the path and query to search.</summary>
    protected abstract string GetTarget(Exchange exchange);

    /// <summary>Returns the value of <c>$request_uri</c>, or null if the template cannot contain it.</summary>
    protected virtual string? GetRequestUri(Exchange exchange) => null;

    /// <param name="result">The new target or location.</param>
    protected abstract Task OnMatchAsync(Exchange exchange, string result, FilterChain next);

    private SubstitutionResult Substitute(Exchange exchange, int steps)
    {
        exchange.MatchMeter.Reset(steps);
        return substitution!.Apply(
            GetTarget(exchange), exchange.Context.Request.Scheme, exchange.RoutableRequest.Host.ToString(),
            exchange.MatchMeter, GetRequestUri(exchange));
    }

    private async Task SubstituteOnThreadPoolAsync(Exchange exchange, FilterChain next)
    {
        var result = await queue.RunAsync(
            Quota.GetNamespace(owner).ToString(),
            () => Task.Run(() => Substitute(exchange, MatchMeter.MaxRequestSteps)),
            exchange.Context.RequestAborted);
        if (result is null)
            exchange.Fail(Failure.MatchQueueFull);
        else
            await ContinueAsync(exchange, result.Value, next);
    }

    private Task ContinueAsync(Exchange exchange, SubstitutionResult result, FilterChain next) => result.Status switch
    {
        SubstitutionStatus.NoMatch => next.RunAsync(exchange),
        SubstitutionStatus.Replaced => OnMatchAsync(exchange, result.Text, next),
        SubstitutionStatus.TooExpensive => exchange.FailAsync(Failure.MatchTooExpensive),
        _ => exchange.FailAsync(Failure.BadRequest),
    };
}
