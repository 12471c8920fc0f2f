using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters.Access.SignIn;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Filters.Access;

/// <summary>Requires one login of a group (<see cref="ProxyPolicy.LoginGroup"/>).</summary>
/// <remarks>
/// The first step that applies selects the login, whose own filter then makes the decision:
/// <list type="number">
/// <item>The request has credentials for a login. A wrong password or token therefore gets no second chance.</item>
/// <item>The client's address skips a login.</item>
/// <item>The group has an authorization server, whose credentials the proxy cannot recognize.</item>
/// </list>
/// Otherwise, and if the server refuses, a browser gets the sign-in, and any other client gets 401 with all challenges.
/// </remarks>
internal sealed class AnyLoginFilter : IFilter
{
    private readonly LoginContext context;
    private readonly Alternative[] alternatives;

    /// <summary>The login with <see cref="LoginPrompt.Page"/>, or null.</summary>
    private readonly Alternative? signIn;

    /// <summary>The login with <see cref="ILogin.IsRemote"/>, or null.</summary>
    private readonly Alternative? server;

    public AnyLoginFilter(BoundLogin[] group, EffectivePolicy policy, LoginContext context)
    {
        this.context = context;
        alternatives = [.. Logins.Sort(group).Select(login => new Alternative(login, policy, context))];
        signIn = Array.Find(alternatives, entry => entry.Kind.Prompt == LoginPrompt.Page);
        server = Array.Find(alternatives, entry => entry.Kind.IsRemote);
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        foreach (var alternative in alternatives)
        {
            if (alternative.Kind.HasCredentials(exchange, alternative.Login, context))
                return alternative.CheckAsync(exchange, next);
        }

        foreach (var alternative in alternatives)
        {
            if (LoginSkips.Applies(exchange, alternative.Login.Rule.Skip))
                return alternative.CheckAsync(exchange, next);
        }

        return server is null ? ChallengeAsync(exchange, next) : QueryAsync(exchange, server, next);
    }

    private async Task QueryAsync(Exchange exchange, Alternative remote, FilterChain next)
    {
        var authentication = exchange.BeginAuthentication();
        var acceptedBefore = authentication.AcceptedAlternatives.Length;
        var isNavigation = SignInPages.IsNavigation(exchange);
        authentication.ReplacedDenials = SelectReplacedDenials(isNavigation);
        await remote.CheckAsync(exchange, next);
        if (authentication.AcceptedAlternatives.Length > acceptedBefore || exchange.IsResponseCommitted
            || exchange.IsAborted)
            return;

        // A browser can sign in while the server is down. The exchange keeps the cause of that failure.
        var canAvoidServer = isNavigation && signIn is not null
            && exchange.LocalReply?.Reason == Failure.AuthFailed.Reason;
        if (canAvoidServer)
            exchange.Context.Response.Clear();
        if (canAvoidServer || authentication.IsDenialReplaced)
            await ChallengeAsync(exchange, next);
    }

    /// <summary>A browser receives the server's own response unless another login can prompt the user.</summary>
    private ReplacedDenials SelectReplacedDenials(bool isNavigation)
    {
        var canChallenge = isNavigation ? signIn is not null : alternatives.Any(entry => entry.Challenge is not null);
        if (canChallenge)
            return ReplacedDenials.All;
        return alternatives.Any(entry => entry.Kind.Prompt == LoginPrompt.Dialog)
            ? ReplacedDenials.WithoutRedirect
            : ReplacedDenials.None;
    }

    private Task ChallengeAsync(Exchange exchange, FilterChain next)
    {
        // Only browsers send this header. A page whose session has ended must not open a dialog for a password.
        var avoidsDialog = signIn is not null && exchange.ReceivedHeaders.ContainsKey("Sec-Fetch-Site");
        var headers = exchange.Context.Response.Headers;
        foreach (var alternative in alternatives)
        {
            var isOmitted = avoidsDialog && alternative.Kind.Prompt == LoginPrompt.Dialog;
            if (alternative.Challenge is { } challenge && !isOmitted)
                headers.WWWAuthenticate = StringValues.Concat(headers.WWWAuthenticate, challenge);
        }

        if (signIn is null)
            return exchange.FailAsync(Failure.Unauthenticated);
        if (SignInPages.IsNavigation(exchange))
            headers.WWWAuthenticate = default;
        return signIn.CheckAsync(exchange, next);
    }

    /// <summary>One login of the group. As a filter, it follows the login's check and records the success.</summary>
    private sealed class Alternative : IFilter
    {
        private readonly IFilter check;

        public Alternative(BoundLogin login, EffectivePolicy policy, LoginContext context)
        {
            Login = login;
            Kind = Logins.Get(login);
            Challenge = Kind.CreateChallenge(login);
            check = Logins.CreateFilter(login, policy, context);
        }

        public BoundLogin Login { get; }

        public ILogin Kind { get; }

        public string? Challenge { get; }

        public Task CheckAsync(Exchange exchange, FilterChain next) => check.InvokeAsync(exchange, next.Prepend(this));

        public Task InvokeAsync(Exchange exchange, FilterChain next)
        {
            var authentication = exchange.BeginAuthentication();
            authentication.ReplacedDenials = ReplacedDenials.None;
            authentication.AcceptAlternative(Login);
            // Either the review of a new snapshot sees the login, or ForwardFilter sees that snapshot.
            Interlocked.MemoryBarrier();
            return next.RunAsync(exchange);
        }
    }
}
