using Clarion.Api.Gateways;
using Clarion.Gateway.Proxy.Access;
using Clarion.Gateway.Proxy.Auth;
using Clarion.Gateway.Proxy.Capacity;
using Clarion.Gateway.Proxy.Connections;
using Clarion.Gateway.Proxy.Endpoints;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Abstractions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Gateway.Proxy.Http;

/// <summary>Handles every HTTP request that the proxy receives.</summary>
/// <remarks>
/// <code>
/// client --> Kestrel --> HttpProxy --> RetryingForwarder --> endpoint
///                            |                 |
///                       Authorizer       RequestMirrors
/// </code>
/// A request passes through these steps, and each step can end it with a local reply (<see cref="LocalReplyReason"/>):
/// <list type="number">
/// <item>Validate the request target and the body framing, and normalize the path.</item>
/// <item>Remove hop-by-hop and spoofed headers, and determine the client address.</item>
/// <item>Find the listener by host name, and run its external authorization.</item>
/// <item>Find the rule, and check its source ranges and body size limit.</item>
/// <item>Apply the CORS and redirect filters.</item>
/// <item>Select a backend by session or by weight, and acquire capacity for it (<see cref="RequestAdmission"/>).</item>
/// <item>Run the rule's and the backend's external authorization.</item>
/// <item>Apply the header and rewrite filters, and forward the request with <see cref="RetryingForwarder"/>.</item>
/// </list>
/// A request uses one snapshot from start to finish. Rules are matched against the normalized path, and
/// <see cref="PathGuard"/> ensures that the endpoint cannot interpret the forwarded path as that of another rule.
/// </remarks>
internal sealed class HttpProxy : IHttpApplication<Exchange>, IDisposable
{
    private readonly Func<ServedSnapshot> getSnapshot;
    private readonly Action<Exchange> onCompleted;
    private readonly RuleSelector ruleSelector = new();
    private readonly RetryingForwarder forwarder;
    private readonly RequestAdmission admission;

    /// <param name="getSnapshot">Returns the active snapshot.</param>
    /// <param name="onCompleted">Called when a request has completed. It must not block.</param>
    public HttpProxy(
        Func<ServedSnapshot> getSnapshot, ProxyCapacity capacity, RequestMirrors mirrors, Action<Exchange> onCompleted)
    {
        forwarder = new RetryingForwarder(mirrors, capacity.Limits.IdleUpstreamBytes);
        admission = new RequestAdmission(capacity);
        this.getSnapshot = getSnapshot;
        this.onCompleted = onCompleted;
    }

    /// <summary>
    /// Whether the proxy is shutting down. If so, HTTP/1.1 responses include <c>Connection: close</c>.
    /// </summary>
    public bool IsDraining { get; set; }

    public void Dispose()
    {
        forwarder.Dispose();
        ruleSelector.Dispose();
    }

    public Exchange CreateContext(IFeatureCollection contextFeatures)
    {
        var container = contextFeatures as IHostContextContainer<Exchange>;
        var exchange = container?.HostContext ?? new Exchange(contextFeatures);
        if (container is not null)
            container.HostContext = exchange;
        exchange.Start();
        RequestAdmission.Begin(exchange);
        return exchange;
    }

    public void DisposeContext(Exchange context, Exception? exception)
    {
        context.Reason ??= context.Downstream.Connection.ClosedReason switch
        {
            CloseReason.OutOfMemory or CloseReason.TooManyConnections => LocalReplyReason.Overloaded,
            CloseReason.AccessRevoked => LocalReplyReason.AccessRevoked,
            _ => null,
        };
        if (exception is not null)
            context.Reason ??= LocalReplyReason.Failure;
        onCompleted(context);
        RequestSpans.End(context);
        admission.End(context);
        context.Reset();
    }

    public Task ProcessRequestAsync(Exchange exchange)
    {
        var context = exchange.Context;
        RequestSpans.Begin(exchange);
        if (IsDraining && context.Request.Protocol != "HTTP/2")
            context.Response.Headers.Connection = "close";
        if (HttpMethods.IsConnect(context.Request.Method))
        {
            if (!ProtocolUpgrade.IsExtendedConnect(context))
                return Reject(exchange, StatusCodes.Status405MethodNotAllowed, LocalReplyReason.BadRequest);
            // Routes match a WebSocket handshake as a GET request, as in HTTP/1.1.
            context.Request.Method = HttpMethods.Get;
        }

        var rawTarget = exchange.RawTarget;
        if (!RequestTarget.IsValid(rawTarget) || !HeaderRules.HasUnambiguousFraming(context.Request))
            return Reject(exchange, StatusCodes.Status400BadRequest, LocalReplyReason.BadRequest);
        exchange.ForwardedTarget = RequestTarget.ToOriginForm(rawTarget);
        exchange.Target = RequestTarget.Normalize(exchange.ForwardedTarget);
        exchange.Snapshot = getSnapshot();
        if (exchange.Snapshot.FindPort(exchange.Downstream.ProxyPort) is not var (port, table)
            || port.Gateway != exchange.Downstream.Gateway)
            return Reject(exchange, StatusCodes.Status404NotFound, LocalReplyReason.NoRoute);
        exchange.Port = port;
        HeaderRules.SanitizeRequest(exchange);
        if (table.FindListener(exchange.RoutableRequest.Host) is not { } listener)
            return Reject(exchange, StatusCodes.Status404NotFound, LocalReplyReason.NoRoute);
        if (port.Protocol == PortProtocol.Tls && IsMisdirected(exchange, port, table, listener))
            return Reject(exchange, StatusCodes.Status421MisdirectedRequest, LocalReplyReason.Misdirected);
        if (listener.AuthServers is not null && !PathGuard.TryUseNormalizedTarget(exchange))
            return Reject(exchange, StatusCodes.Status400BadRequest, LocalReplyReason.BadRequest);
        exchange.Host = context.Request.Headers.Host.ToString();
        exchange.Listener = listener;
        if (listener.AuthServers is null)
            return RouteAsync(exchange, table);
        return admission.TryAdmit(exchange, listener.AuthServers)
            ? Authorizer.RunAsync(exchange, listener.AuthServers, RouteAsync, table)
            : Task.CompletedTask;
    }

    private Task RouteAsync(Exchange exchange, RouteTable table)
    {
        var start = TimeProvider.System.GetTimestamp();
        var selection = ruleSelector.SelectAsync(exchange, table);
        var end = TimeProvider.System.GetTimestamp();
        exchange.Downstream.CpuAccount.Add(end - start, end);
        return selection.IsCompletedSuccessfully
            ? ApplySelectionAsync(exchange, selection.Result)
            : AwaitSelectionAsync(exchange, selection);
    }

    private async Task AwaitSelectionAsync(Exchange exchange, ValueTask<RuleSelection> selection) =>
        await ApplySelectionAsync(exchange, await selection);

    private Task ApplySelectionAsync(Exchange exchange, RuleSelection selection) => selection switch
    {
        RuleSelection.Selected => CheckRuleAsync(exchange, exchange.Rule!),
        RuleSelection.NoRoute => Reject(exchange, StatusCodes.Status404NotFound, LocalReplyReason.NoRoute),
        RuleSelection.UnsafePath => Reject(exchange, StatusCodes.Status400BadRequest, LocalReplyReason.BadRequest),
        RuleSelection.TooExpensive =>
            Reject(exchange, StatusCodes.Status400BadRequest, LocalReplyReason.MatchTooExpensive),
        _ => Reject(exchange, StatusCodes.Status503ServiceUnavailable, LocalReplyReason.MatchQueueFull),
    };

    private Task CheckRuleAsync(Exchange exchange, HttpRule rule)
    {
        var request = exchange.Context.Request;
        if (!SourceRanges.IsAllowed(rule.AllowedSources, exchange.Client.Value))
            return Reject(exchange, StatusCodes.Status403Forbidden, LocalReplyReason.SourceNotAllowed);
        return request.ContentLength > exchange.MaxBodyLength
            ? Reject(exchange, StatusCodes.Status413PayloadTooLarge, LocalReplyReason.BodyTooLarge)
            : ApplyRuleAsync(exchange, rule);
    }

    /// <summary>
    /// Detects HTTP/2 connection coalescing across listeners. Browsers reuse a connection for all names in its
    /// certificate, and retry on a new connection after a 421 response.
    /// </summary>
    private static bool IsMisdirected(
        Exchange exchange, GatewayPort port, RouteTable table, GatewayListener listener) =>
        exchange.TlsHandshake is not { } handshake
            || !TlsListeners.AllowsRequest(port, table, handshake.HostName, listener);

    private static Task Reject(Exchange exchange, int status, string reason)
    {
        exchange.SetLocalReply(status, reason);
        return Task.CompletedTask;
    }

    private Task ApplyRuleAsync(Exchange exchange, HttpRule rule)
    {
        var context = exchange.Context;
        if (rule.Filters.Count > 0)
        {
            if (rule.Filters.FirstOrDefault(filter => filter.Cors is not null)?.Cors is { } cors
                && CorsFilter.Apply(context, cors))
                return Task.CompletedTask;
            if (rule.Filters.FirstOrDefault(filter => filter.RequestRedirect is not null)
                ?.RequestRedirect is { } redirect)
            {
                var target = PathModifiers.Apply(redirect.Path, rule, exchange.Target);
                RedirectFilter.Apply(context, redirect, target, exchange.Port);
                foreach (var filter in rule.Filters)
                    HeaderRules.Apply(filter.ResponseHeaderModifier, context.Response.Headers);
                return Task.CompletedTask;
            }
        }

        var sessionBackend = rule.Session is null ? null
            : StickySessions.Resume(exchange, exchange.Snapshot, rule, rule.Session);
        var loginBackend = exchange.Downstream.Logins?.FindBackend(exchange, rule);
        if ((sessionBackend ?? loginBackend ?? WeightedPicker.Choose(rule.Backends)) is not { Name: not null } backend)
        {
            // gRPC clients map 503 to UNAVAILABLE.
            var status = rule.IsGrpc
                ? StatusCodes.Status503ServiceUnavailable
                : StatusCodes.Status500InternalServerError;
            return Reject(exchange, status, LocalReplyReason.NoBackend);
        }

        exchange.Backend = backend.Name;
        if (!admission.TryAdmit(exchange, rule, backend))
            return Task.CompletedTask;
        return rule.AuthServers is null && backend.AuthServers is null ? ForwardAsync(exchange, backend)
            : Authorizer.RunAsync(
                exchange, [.. rule.AuthServers ?? [], .. backend.AuthServers ?? []], ForwardAsync, backend);
    }

    private Task ForwardAsync(Exchange exchange, WeightedBackend backend) =>
        getSnapshot() == exchange.Snapshot ? SendAsync(exchange, backend) : ReviewAndSendAsync(exchange, backend);

    /// <summary>
    /// Repeats the review of a change on the thread pool, because the change may have arrived before the request had a
    /// rule to check.
    /// </summary>
    private async Task ReviewAndSendAsync(Exchange exchange, WeightedBackend backend)
    {
        if (await Task.Run(() => new AccessReview(getSnapshot()).IsAllowed(exchange)))
            await SendAsync(exchange, backend);
        else
            exchange.SetLocalReply(StatusCodes.Status403Forbidden, LocalReplyReason.AccessRevoked);
    }

    private Task SendAsync(Exchange exchange, WeightedBackend backend)
    {
        var rule = exchange.Rule!;
        var target = rule.Filters.Count + backend.Filters.Count == 0 ? exchange.ForwardedTarget
            : ApplyFilters([.. rule.Filters, .. backend.Filters], exchange.Context, rule, exchange.ForwardedTarget);
        return forwarder.ForwardAsync(exchange, rule, backend, target);
    }

    /// <returns>The path and query to send to the endpoint.</returns>
    private static string ApplyFilters(
        IReadOnlyList<HttpRouteFilter> filters, HttpContext context, HttpRule rule, string target)
    {
        foreach (var filter in filters)
        {
            HeaderRules.Apply(filter.RequestHeaderModifier, context.Request.Headers);
            context.Request.Headers.Host = filter.UrlRewrite?.Hostname ?? context.Request.Headers.Host;
            target = PathModifiers.Apply(filter.UrlRewrite?.Path, rule, target);
        }

        if (filters.Any(filter => filter.ResponseHeaderModifier is not null))
        {
            context.Response.OnStarting(() =>
            {
                foreach (var filter in filters)
                    HeaderRules.Apply(filter.ResponseHeaderModifier, context.Response.Headers);
                return Task.CompletedTask;
            });
        }

        return target;
    }
}
