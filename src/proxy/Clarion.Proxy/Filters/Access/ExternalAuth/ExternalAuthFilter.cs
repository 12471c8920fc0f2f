using System.Buffers;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Backends.Connections;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Forwarding;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Access.ExternalAuth;

/// <summary>
/// Runs the external authorization of a listener, of policies or of a rule. It fails closed: a request proceeds only if
/// every authorization server explicitly allows it.
/// </summary>
/// <param name="ownServers">The servers to query, followed by those of the backend if one has been selected.</param>
internal sealed class ExternalAuthFilter(IReadOnlyList<AuthServer> ownServers, RequestAdmission admission) : IFilter
{
    /// <summary>The maximum number of attempts to send one authorization request.</summary>
    private const int MaxAttempts = 3;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    private static readonly HttpAuth HttpProtocol = new();

    private static readonly GrpcAuth GrpcProtocol = new();

    /// <summary>The key of each server's policy, or null if the servers belong to a listener or a rule.</summary>
    private List<string>? Policies { get; init; }

    public static ExternalAuthFilter? Create(EffectivePolicy policy, RequestAdmission admission)
    {
        var entries = policy.GetAll(entry => entry.ExternalAuth);
        if (entries.Count == 0)
            return null;
        return new ExternalAuthFilter(entries.ConvertAll(entry => entry.Value), admission)
        {
            Policies = entries.ConvertAll(entry => entry.Name),
        };
    }

    public static ExternalAuthFilter? Create(HttpRule rule, RequestAdmission admission) =>
        rule.AuthServers is not null || rule.Backends.Any(backend => backend.AuthServers is not null)
            ? new ExternalAuthFilter(rule.AuthServers ?? [], admission)
            : null;

    public async Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        if (await AuthorizeAsync(exchange))
            await next.RunAsync(exchange);
    }

    /// <summary>Queries the servers in order.</summary>
    /// <returns>True if all of them allow the request. Otherwise the response has been set.</returns>
    public async Task<bool> AuthorizeAsync(Exchange exchange)
    {
        var headers = exchange.Headers;
        var trustedHeaders = exchange.BeginAuthentication().TrustedHeaders;
        AuthServer[] servers = [.. ownServers, .. exchange.Backend?.Reference.AuthServers ?? []];
        var isSkipped = Array.ConvertAll(servers, server => LoginSkips.Applies(exchange, server.Skip));
        for (var i = 0; i < servers.Length; i++)
        {
            if (isSkipped[i] || servers[i].Settings.Protocol == "HTTP")
                HttpAuth.RemoveSpoofedHeaders(headers, servers[i], trustedHeaders, isSkipped[i]);
        }

        if (!isSkipped.Contains(false))
            return true;

        // The admission to a backend includes the capacity for the servers that follow its selection.
        if (exchange.Backend is null && !admission.TryAdmit(exchange, ownServers))
            return false;
        // The request keeps the headers that the servers return, so they stay charged until it ends.
        var meter = admission.CreateMeter(exchange, servers[0].Name);
        exchange.AddAuthMeter(meter);
        var originalHeaders = headers.Clone();
        for (var i = 0; i < servers.Length; i++)
        {
            if (isSkipped[i])
                continue;
            if (!await QueryAsync(exchange, servers[i], Policies?[i] ?? exchange.Owner, meter))
                return false;
            TrustChanges(headers, originalHeaders, trustedHeaders);
        }

        return true;
    }

    /// <summary>
    /// Trusts the headers that a server set or replaced. A header that a server only appended to still starts with the
    /// client's value, so it is not trusted.
    /// </summary>
    private static void TrustChanges(
        RequestHeaders headers, RequestHeaders originalHeaders, HashSet<string> trustedHeaders)
    {
        foreach (var (name, values, _) in headers.Entries)
        {
            var original = originalHeaders[name];
            if (original.Count == 0 || !values.ToString().StartsWith(original.ToString(), StringComparison.Ordinal))
                trustedHeaders.Add(name.Text);
        }
    }

    /// <param name="login">The policy, route or Gateway to which the server's users belong.</param>
    /// <returns>True if the request is allowed. Otherwise the response has been set.</returns>
    private static async Task<bool> QueryAsync(Exchange exchange, AuthServer server, string login, ResponseMeter meter)
    {
        var context = exchange.Context;
        // The server looks for a listed header under the listed name, whichever spelling the client has used.
        var settings = server.Settings.Protocol == "HTTP" ? server.Settings.Http : server.Settings.Grpc;
        foreach (var name in settings?.AllowedHeaders ?? [])
            exchange.Headers.Respell(name);
        if (server.Name is null)
            return Reject(exchange, Failure.NoBackend);
        IAuthProtocol protocol = server.Settings.Protocol == "GRPC" ? GrpcProtocol : HttpProtocol;
        if (await ReadBodyAsync(exchange, server.Settings.ForwardBody?.MaxSize ?? 0) is not { } body)
            return false;
        var start = exchange.Time.GetTimestamp();
        try
        {
            using var timeoutSource = new TimeoutSource(ResponseTimeout, exchange.Time, context.RequestAborted);
            using var response = await SendWithRetriesAsync(
                exchange, server.Name, meter,
                (upstream, endpoint) => protocol.CreateRequest(exchange, server, upstream, endpoint, body),
                timeoutSource.Token);
            if (await protocol.ApplyDecisionAsync(exchange, server, login, response, meter, timeoutSource.Token))
                return true;
            exchange.LocalReply ??= Failure.Denied;
            return false;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException or IOException
            or InvalidOperationException)
        {
            if (exchange.IsResponseCommitted || context.RequestAborted.IsCancellationRequested)
            {
                // Abort, so that the client cannot mistake a truncated response for a complete one.
                exchange.Abort();
                return false;
            }

            context.Response.Clear();
            if (meter.IsExhausted)
                return Reject(exchange, Failure.Overloaded);
            var error = DescribeFailure(exception);
            var failure =
                Failure.AuthFailed.WithCause(error.Cause, $"Authorization server {server.Name}: {error.Detail}");
            var status = server.Subrequest is null ? failure.Status : StatusCodes.Status500InternalServerError;
            exchange.SetLocalReply(failure, status);
            return false;
        }
        finally
        {
            exchange.LoginTime = exchange.LoginTime.GetValueOrDefault() + exchange.Time.GetElapsedTime(start);
        }
    }

    private static Failure DescribeFailure(Exception exception) => exception is OperationCanceledException
        ? new Failure(FailureCause.AuthTimeout, $"No response arrived within {ResponseTimeout.TotalSeconds}s.")
        : Failure.FromException(exception);

    private static bool Reject(Exchange exchange, Failure failure)
    {
        exchange.Fail(failure);
        return false;
    }

    private static async Task<HttpResponseMessage> SendWithRetriesAsync(
        Exchange exchange,
        BackendId backend,
        ResponseMeter meter,
        Func<Upstream, BackendEndpoint, EndpointRequest> createRequest,
        CancellationToken cancellationToken)
    {
        var endpoints = exchange.Route.Snapshot.GetEndpoints(backend);
        if (LoopDetection.IsLoop(endpoints, exchange))
            throw new UpstreamException(LoopDetection.Failure);
        await endpoints.Resolution.WaitAsync(cancellationToken);
        var login = ConnectionLogins.Resolve(exchange, backend);
        var upstream = login?.Upstream ?? exchange.Route.GetUpstream(backend);
        var endpoint = login?.Endpoint is { IsUnreachable: false, IsRemoved: false } loginEndpoint
            ? loginEndpoint
            : endpoints.Choose();
        BackendEndpoint[] failed = [];
        for (var attemptsLeft = MaxAttempts; endpoint is not null; attemptsLeft--)
        {
            login?.Endpoint = endpoint;
            using var message = createRequest(upstream, endpoint);
            message.Meter = meter;
            LoopDetection.AddHop(endpoints, exchange, message);
            message.IsLastResort = attemptsLeft == 1 || endpoints.IsLastResort(endpoint, failed);
            try
            {
                return await upstream.Http.SendAsync(message, cancellationToken);
            }
            catch (HttpRequestException exception) when (attemptsLeft > 1
                && !(message.IsLastResort && Failure.FromException(exception).Cause == FailureCause.ConnectTimeout))
            {
                // The server may have closed an idle connection. Repeating an authorization request is safe.
                var failure = Failure.FromException(exception);
                exchange.AddRetriedFailure(
                    endpoint.Address, failure with { Detail = $"Authorization server {backend}: {failure.Detail}" });
                failed = [.. failed, endpoint];
                endpoint = endpoints.Choose(failed);
            }
        }

        throw new UpstreamException(endpoints.DescribeEmpty(backend));
    }

    /// <summary>Copies the request body without consuming it.</summary>
    /// <returns>The body, or null if the request has been rejected.</returns>
    private static async Task<byte[]?> ReadBodyAsync(Exchange exchange, int maxLength)
    {
        if (maxLength <= 0 || !exchange.Framing.HasBody)
            return [];
        var body = exchange.Body;
        try
        {
            while (body.Length <= maxLength)
            {
                var data = await body.ReadAsync();
                var copy = body.IsComplete && body.Length <= maxLength ? data.ToArray() : null;
                body.Advance(data, 0);
                if (copy is not null)
                    return copy;
            }

            exchange.Fail(Failure.BodyTooLarge);
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            body.Reject(exception);
        }

        return null;
    }
}
