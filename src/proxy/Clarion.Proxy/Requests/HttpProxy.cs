using Clarion.Proxy.Capacity;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Filters.Access.ExternalAuth;
using Clarion.Proxy.Filters.Access.SignIn;
using Clarion.Proxy.Forwarding;
using Clarion.Proxy.Matching;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport.Kestrel;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Abstractions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Proxy.Requests;

/// <summary>Handles every HTTP request that the proxy receives.</summary>
/// <remarks>
/// <code>
/// client --> Kestrel --> HttpProxy --> FilterPipeline --> RetryingForwarder --> endpoint
/// </code>
/// A request passes through these steps, and each step can end it with a local reply (<see cref="Failure"/>):
/// <list type="number">
/// <item>Validate the request target and the body framing.</item>
/// <item>Ensure that the request's snapshot allows the connection.</item>
/// <item>Remove hop-by-hop and spoofed headers, and determine the client address.</item>
/// <item>Compute the <see cref="CanonicalRequest"/>.</item>
/// <item>Find the listener by host name. Serve a step of a sign-in, or run the listener's authorization.</item>
/// <item>Find the rule, which completes the <see cref="RoutingResult"/>.</item>
/// <item>Run the rule's filters, the last of which forwards the request (<see cref="FilterPipeline"/>).</item>
/// </list>
/// Every request then passes through <see cref="ResponseEnd"/>, and <see cref="DisposeContext"/> records it.
/// A request uses one snapshot from start to finish. Rules are matched against the canonical request, and
/// <see cref="RouteTable.Select"/> ensures that the endpoint cannot read it as a better protected request.
/// </remarks>
internal sealed class HttpProxy : IHttpApplication<RequestChannel>, IDisposable
{
    private readonly Func<ServedSnapshot> getSnapshot;
    private readonly TimeProvider time;
    private readonly RequestRecorder recorder;
    private readonly RuleSelector ruleSelector;
    private readonly RequestAdmission admission;
    private readonly IdentityProviders providers;

    /// <param name="getSnapshot">Returns the active snapshot.</param>
    public HttpProxy(
        Func<ServedSnapshot> getSnapshot, ProxyCapacity capacity, RequestMirrors mirrors, AccessState access,
        TimeProvider time, RequestRecorder recorder)
    {
        admission = new RequestAdmission(capacity);
        var matchQueue = RuleSelector.CreateQueue();
        Filters = new FilterPipeline(getSnapshot, capacity, admission, mirrors, access, matchQueue, time);
        ruleSelector = new RuleSelector(matchQueue);
        providers = access.Providers;
        this.getSnapshot = getSnapshot;
        this.time = time;
        this.recorder = recorder;
    }

    /// <summary>
    /// Whether the proxy is shutting down. If so, HTTP/1.1 responses include <c>Connection: close</c>.
    /// </summary>
    public bool IsDraining { get; set; }

    public FilterPipeline Filters { get; }

    public void Dispose() => Filters.Dispose();

    public RequestChannel CreateContext(IFeatureCollection contextFeatures)
    {
        var container = contextFeatures as IHostContextContainer<RequestChannel>;
        var isNewStream = container?.HostContext is null;
        var channel = container?.HostContext ?? new RequestChannel(contextFeatures);
        if (container is not null)
            container.HostContext = channel;
        if (isNewStream && channel.IsHttp2)
            KestrelThreads.StartStreamsInline(contextFeatures);
        channel.Exchange = RequestSanitizer.CreateExchange(channel, time);
        channel.Exchange.JoinConnection(isNewStream);
        return channel;
    }

    public void DisposeContext(RequestChannel channel, Exception? exception)
    {
        var exchange = channel.Exchange!;
        // An idle connection must not keep the request's snapshot in memory.
        channel.Exchange = null;
        exchange.LocalReply ??= CloseReason.ToFailure(exchange.Downstream.Connection.ClosedReason);
        if (exception is not null)
            ResponseEnd.RecordException(exchange, exception);
        if (exchange.IsHttp2)
            exchange.Downstream.OnStreamEnded(exchange);
        RequestAdmission.End(exchange);
        recorder.Record(exchange);
        RequestSpans.End(exchange);
        RequestAdmission.ForgetLargeHeaders(exchange);
        channel.Request.Headers = exchange.ReceivedHeaders;
    }

    public async Task ProcessRequestAsync(RequestChannel channel)
    {
        try
        {
            // One read can contain hundreds of HTTP/2 requests, and the frames that reset them. Each request gets its
            // own step, after those frames have been parsed.
            var connection = channel.Exchange!.Downstream.Connection;
            if (channel.IsHttp2)
                await connection.Socket.NextStep();
            // A request that evicts another one takes its memory before the victim has freed any.
            var budget = connection.Budget;
            if (budget.IsExhausted)
                await budget.WaitForRoomAsync(channel.Context.RequestAborted);
            await ValidateAndServeAsync(channel.Exchange);
        }
        catch (Exception exception)
        {
            ResponseEnd.Fail(channel.Exchange!, exception);
        }

        await ResponseEnd.SendAsync(channel.Exchange!);
    }

    private Task ValidateAndServeAsync(Exchange exchange)
    {
        var context = exchange.Context;
        RequestSpans.Begin(exchange);
        if (exchange.IsHttp2 && context.RequestAborted.IsCancellationRequested)
        {
            exchange.Abort();
            return Task.CompletedTask;
        }

        if (IsDraining && !exchange.IsHttp2)
            context.Response.Headers.Connection = "close";
        if (exchange.Framing.HasBody && !exchange.IsHttp2 && exchange.ReceivedHeaders.Expect.Count > 0)
            context.Response.OnStarting(CloseUnlessBodyWasRequested, exchange);
        if (HttpMethods.IsConnect(context.Request.Method))
        {
            if (!ProtocolUpgrade.IsExtendedConnect(context))
                return RejectMethodAsync(exchange);
            // Routes match a WebSocket handshake as a GET request, as in HTTP/1.1.
            context.Request.Method = HttpMethods.Get;
        }

        if (!RequestTarget.IsValid(exchange.RawTarget) || !RequestSanitizer.HasUnambiguousFraming(exchange))
            return exchange.FailAsync(Failure.BadRequest);
        var snapshot = getSnapshot();
        return exchange.Downstream.Connection.ReviewedGeneration == snapshot.Generation
            ? ServeAsync(exchange, snapshot)
            : ReviewAndServeAsync(exchange);
    }

    private static Task RejectMethodAsync(Exchange exchange)
    {
        exchange.SetLocalReply(Failure.BadRequest, StatusCodes.Status405MethodNotAllowed);
        return Task.CompletedTask;
    }

    private async Task ReviewAndServeAsync(Exchange exchange)
    {
        var connection = exchange.Downstream.Connection;
        // The review may verify the certificate again, which must not block the loop.
        if (connection.Grant!.Handshake is { HasClientCertificate: true })
            await FairScheduler.Shared.WaitForTurn(connection);
        var snapshot = getSnapshot();
        if (AccessReview.ReviewConnection(connection, snapshot))
            await ServeAsync(exchange, snapshot);
        else
            exchange.Fail(Failure.AccessRevoked);
    }

    /// <summary>Serves a request whose snapshot allows its connection, and therefore has its port.</summary>
    private Task ServeAsync(Exchange exchange, ServedSnapshot snapshot)
    {
        var (port, table) = snapshot.FindPort(exchange.Downstream.Connection.Grant!.ProxyPort)!.Value;
        RequestSanitizer.Sanitize(exchange, port);
        var routing = ListenerSelector.Select(exchange, snapshot, port, table);
        exchange.Routing = routing;
        if (SignInHosts.IsStep(exchange, table, snapshot, providers))
            exchange.Routing = routing.AsSignInStep();
        if (routing.Failure is { } failure)
            return exchange.FailAsync(failure);
        var listener = routing.Route.Listener;
        // A backend would echo the headers that logins add, so nginx never forwards this method.
        if (listener.UsesNginxPaths && HttpMethods.IsTrace(exchange.Context.Request.Method))
            return RejectMethodAsync(exchange);
        RequestSanitizer.AddUnderscoreHeaders(exchange, port, listener);
        if (exchange.Route.IsSignInStep)
            return Filters.RunAsync(exchange);
        SignInHosts.RemoveCredentials(exchange, providers);
        if (routing.ClientIdentity?.ClientCertHeader is { } certificate)
            exchange.Headers[ForwardedHeaders.ClientCertificateHeader] = certificate;
        return listener.AuthServers is { } servers ? AuthorizeAndRouteAsync(exchange, servers) : RouteAsync(exchange);
    }

    /// <summary>Runs the listener's authorization before matching, because its headers can select the rule.</summary>
    private async Task AuthorizeAndRouteAsync(Exchange exchange, IReadOnlyList<AuthServer> servers)
    {
        var policy = exchange.Route.GetPolicy();
        exchange.BodyTimeout = policy.Find(entry => entry.BodyTimeout) ?? exchange.BodyTimeout;
        // A denied client must not reach the authorization servers. The filters of the listener reject it.
        if (!policy.AllowsClient(exchange.Client.Value))
            await Filters.RunAsync(exchange);
        else if (await new ExternalAuthFilter(servers, admission).AuthorizeAsync(exchange))
            await RouteAsync(exchange);
    }

    /// <summary>
    /// Closes the connection after a response that replaces <c>100 Continue</c>. The client may omit the body, and its
    /// next request would then be read as that body (RFC 9110, section 10.1.1).
    /// </summary>
    private static Task CloseUnlessBodyWasRequested(object state)
    {
        if (state is Exchange { HasRequestedBody: false } exchange)
            exchange.Context.Response.Headers.Connection = "close";
        return Task.CompletedTask;
    }

    private Task RouteAsync(Exchange exchange)
    {
        var selection = ruleSelector.SelectAsync(exchange);
        return selection.IsCompletedSuccessfully
            ? RunFiltersAsync(exchange, selection.Result)
            : AwaitSelectionAsync(exchange, selection);
    }

    private async Task AwaitSelectionAsync(Exchange exchange, ValueTask<RoutingResult> selection) =>
        await RunFiltersAsync(exchange, await selection);

    private Task RunFiltersAsync(Exchange exchange, RoutingResult routing)
    {
        exchange.Routing = routing;
        if (AcmeChallenges.IsTokenRequest(exchange))
            exchange.Routing = routing with { Route = routing.Route with { IsForSolver = true } };
        return routing.Failure is { } failure ? exchange.FailAsync(failure) : Filters.RunAsync(exchange);
    }
}
