using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>The result of <see cref="GatewayListener.Rewrites"/>, which run before a rule is selected.</summary>
/// <param name="Context">The context with the request that selects the rule, and so gets its protections.</param>
internal readonly record struct ListenerRewrites(MatchContext Context)
{
    /// <summary>The rule of the step that responds, or null.</summary>
    public HttpRule? Response { get; private init; }

    /// <summary>The request after a step with <see cref="RewriteStep.KeepsRule"/>, or null.</summary>
    public CanonicalRequest? ForBackend { get; private init; }

    /// <returns>The result, or null if a rewrite has an unsafe result or a step exhausts the meter.</returns>
    public static ListenerRewrites? Run(MatchContext context, GatewayListener listener)
    {
        if (listener.Rewrites is not { } blocks)
            return new ListenerRewrites(context);
        var original = context.Request;
        foreach (var block in blocks)
        {
            if (block.Route is { } route && !context.IsInScope(route, context.Request.Path))
                continue;
            foreach (var step in block.Steps)
            {
                var result = Apply(step, original, context);
                if (result?.Status == SubstitutionStatus.NoMatch)
                    continue;
                if (result is not { Status: SubstitutionStatus.Replaced, Text: var target })
                {
                    context.Meter.ExhaustingRoute ??= listener.Rules is [var first, ..] ? first.Route : null;
                    return null;
                }

                if (step.Response is not null)
                    return new ListenerRewrites(context) { Response = step.Response };
                var rewritten = context.Request.WithTarget(target).ForListener(listener);
                if (step.KeepsRule)
                    return new ListenerRewrites(context) { ForBackend = rewritten };
                context = context with { Request = rewritten };
                if (step.IsLast)
                    break;
            }
        }

        return new ListenerRewrites(context);
    }

    /// <summary>Returns whether a condition denies the path of a request, whichever route it belongs to.</summary>
    /// <remarks>A negated condition lists the paths for clients, which a backend's paths need not be among.</remarks>
    public static bool DeniesPath(MatchContext context, GatewayListener listener) =>
        listener.Rewrites!.SelectMany(block => block.Steps, (_, step) => step.Condition).Any(condition =>
            condition is { Denies: true, IsNegated: false, Source: ConditionSource.Path or ConditionSource.RequestUri }
            && condition.IsMet(context.Request, context.Request, context.Meter));

    /// <summary>Returns whether a route's own conditions would deny a request if it selected that route.</summary>
    public static bool IsDeniedBy(RouteId route, MatchContext context, GatewayListener listener) =>
        listener.Rewrites!.Where(block => block.Route == route).SelectMany(block => block.Steps).Any(step =>
            step.Condition is { Denies: true } condition
            && condition.IsMet(context.Request, context.Request, context.Meter));

    private static SubstitutionResult? Apply(RewriteStep step, CanonicalRequest original, MatchContext context)
    {
        var isMet = step.Condition?.IsMet(original, context.Request, context.Meter) != false;
        if (context.Meter.IsExhausted)
            return null;
        return isMet
            ? RegexSubstitution.Get(step.Rewrite)?.Apply(context.Request.MatchedTarget, "", host: "", context.Meter)
            : new SubstitutionResult(SubstitutionStatus.NoMatch);
    }
}
