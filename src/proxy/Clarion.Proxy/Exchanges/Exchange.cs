using System.Diagnostics.CodeAnalysis;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Capacity.Memory;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Matching;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// The state of one request and its response. An instance is never reused, so nothing that a request has established,
/// such as its user, can reach the next request on the connection.
/// </summary>
internal sealed class Exchange(RequestChannel channel, TimeProvider time) : IRequestInFlight
{
    private Quota.Permit permit;
    private ClientBody? body;
    private RoutingResult routing = RoutingResult.None;
    private volatile bool isRouted;

    public DefaultHttpContext Context { get; } = channel.Context;

    /// <summary>The clock for the timestamps and timeouts of the request.</summary>
    public TimeProvider Time => time;

    /// <summary>The request target as the client sent it, with one character per byte (Latin-1).</summary>
    public string RawTarget => channel.Request.RawTarget;

    public bool IsHttp2 => channel.IsHttp2;

    /// <summary>The headers as the client sent them. Rules and filters must use <see cref="Headers"/>.</summary>
    public IHeaderDictionary ReceivedHeaders { get; } = channel.Request.Headers;

    /// <summary>The cookies as the client sent them. <see cref="ReceivedHeaders"/> loses Clarion's own.</summary>
    public StringValues ReceivedCookies { get; } = channel.Request.Headers.Cookie;

    /// <summary>The sanitized headers. They replace the received headers in <see cref="Context"/>.</summary>
    public RequestHeaders Headers
    {
        get;
        init
        {
            field = value;
            channel.Request.Headers = value;
        }
    } = null!;

    /// <summary>The client's credentials for authorization servers. <see cref="Headers"/> omits them.</summary>
    public StringValues ProxyAuthorization => ReceivedHeaders.ProxyAuthorization;

    /// <summary>The received headers that depend on <see cref="HeaderNamePolicies"/>, or null.</summary>
    public List<RequestHeader>? UnderscoreHeaders { get; init; }

    /// <summary>The framing of the request's body. Later changes to the headers do not affect it.</summary>
    public RequestFraming Framing { get; set; } = RequestFraming.Read(channel.Context, channel.BodyDetection);

    /// <summary>The reader for the body. Use it only if <see cref="Framing"/> has a body.</summary>
    public ClientBody Body => body ??= new ClientBody(this);

    /// <summary>The number of bytes of the body that have been read.</summary>
    public long BodyBytesRead => body?.Length ?? 0;

    /// <summary>Whether the proxy has started to read the body, which sends <c>100 Continue</c>.</summary>
    public bool HasRequestedBody => body is not null;

    /// <summary>Whether the request has a body whose end the proxy has not read yet.</summary>
    public bool IsUploading => Framing.HasBody && body is not { IsComplete: true };

    /// <summary>The longest pause in the body under the policies that apply so far.</summary>
    public TimeSpan BodyTimeout { get; set; } = ClientBody.DefaultTimeout;

    /// <summary>The start of the body, which has already been read from the client, or null.</summary>
    public BufferedBody? BufferedBody { get; set; }

    /// <summary>Limits the work of <c>RuleSelector</c> for this request.</summary>
    public MatchMeter MatchMeter { get; } = new(0);

    /// <summary>The client connection that the request arrived on.</summary>
    public DownstreamConnection Downstream => channel.Downstream;

    /// <summary>The client address reported by trusted proxies, or otherwise the connection's remote address.</summary>
    [AllowNull]
    public ClientAddress Client { get => field ?? Downstream.Peer; set; }

    /// <summary>The result of routing. It is set with the listener, and again with the rule.</summary>
    public RoutingResult Routing
    {
        get => routing;
        set
        {
            routing = value;
            isRouted = value.HasListener;
        }
    }

    /// <summary>Whether the request has a <see cref="Route"/>. If so, another thread sees all of its parts.</summary>
    public bool IsRouted => isRouted;

    /// <summary>The configuration that serves the request. Every filter can use it.</summary>
    public RequestRoute Route => routing.Route;

    /// <summary>The matched rule, or null if there is none so far.</summary>
    public HttpRule? Rule => routing.Route.Rule;

    /// <summary>The request as rules, policies and filters see it. It is empty until it has been validated.</summary>
    public CanonicalRequest RoutableRequest => routing.Request;

    /// <inheritdoc cref="RoutingResult.Host"/>
    public string Host => routing.Host;

    /// <inheritdoc cref="RoutingResult.Target"/>
    public string Target => routing.Target;

    /// <summary>The path and query for the backend, which filters can rewrite.</summary>
    public string UpstreamTarget { get => field ?? routing.UpstreamTarget; set; }

    /// <summary>The memory that the request line and the headers occupied on arrival, in bytes.</summary>
    public long HeaderBytes { get; init; }

    /// <summary>The memory that the trailers of the response occupy, in bytes.</summary>
    public long TrailerBytes { get; private set; }

    /// <summary>Whether another request was in flight on the connection when this one arrived.</summary>
    public bool SharesConnection { get; private set; }

    public string Owner => Rule?.Route.Text ?? Downstream.Gateway;

    /// <summary>The meters for the responses of authorization servers. They stay charged until the end.</summary>
    public ResponseMeter[] AuthMeters { get; private set; } = [];

    public long AdmittedBytes => permit.Bytes + AuthMeters.Sum(meter => meter.ChargedBytes);

    public long ChargedBytes => permit.ChargedBytes + AuthMeters.Sum(meter => meter.ChargedBytes);

    long IRequestInFlight.EvictedBytes { get; set; }

    public ClientTransfer Transfer { get; } = new(time, time.GetTimestamp());

    public HolderState State
    {
        get
        {
            if (Transfer.IsBlocked)
                return HolderState.WaitingForClient;
            if (HasEndpointResponse)
                return HolderState.Established;
            // A request that has not been admitted waits for no server. It is queued behind its client's other work.
            return IsUploading || permit.Bytes == 0 ? HolderState.WaitingForClient : HolderState.Busy;
        }
    }

    /// <summary>
    /// The request body size limit, in bytes. It is <see cref="long.MaxValue"/> if there is no limit.
    /// </summary>
    public long MaxBodyLength { get; set; } = long.MaxValue;

    /// <summary>The values of the <c>CDN-Loop</c> header on arrival, before any filter has changed them.</summary>
    public StringValues LoopEntries { get; init; }

    /// <summary>The results of the authentication filters, or null if there are none.</summary>
    public Authentication? Authentication { get; private set; }

    /// <summary>The user whom the response refuses, or null.</summary>
    public DeniedUser? DeniedUser =>
        Reason == LocalReplyReason.UserNotAllowed ? Authentication?.DeniedUser : null;

    /// <summary>The protocol upgrade that the client requests, or null for an ordinary request.</summary>
    public ProtocolUpgrade? Upgrade { get; set; }

    /// <summary>The arrival time of the request, in <see cref="TimeProvider"/> timestamp ticks.</summary>
    public long StartTimestamp => Transfer.StartTimestamp;

    /// <summary>The time since the request arrived.</summary>
    public TimeSpan Elapsed => time.GetElapsedTime(StartTimestamp);

    /// <summary>The time spent waiting for authorization servers, or null if none was queried.</summary>
    public TimeSpan? LoginTime { get; set; }

    /// <summary>The time spent waiting for the client to send the body.</summary>
    public TimeSpan UploadTime => body?.WaitTime ?? TimeSpan.Zero;

    /// <summary>
    /// The time from the start of each attempt to its response headers or its failure, summed over the attempts. It
    /// excludes <see cref="UploadTime"/>. It is zero if <see cref="Attempts"/> is.
    /// </summary>
    public TimeSpan BackendTime { get; set; }

    /// <summary>The status of the endpoint's response in the last attempt, or 0 if there was none.</summary>
    public int BackendStatus { get; set; }

    /// <summary>The number of attempts to forward the request, including failovers and resends.</summary>
    public int Attempts { get; set; }

    public int Retries => Math.Max(Attempts - 1, 0);

    /// <summary>The selected backend of the rule, or null if none was selected.</summary>
    public ResolvedBackend? Backend { get; set; }

    /// <summary>The upstream settings of the request's policies, or null if there are none.</summary>
    public UpstreamRule? UpstreamSettings { get; set; }

    /// <summary>The selector for the policy's health check or hash key, or null to select by load alone.</summary>
    public PolicySelector? EndpointSelector { get; set; }

    /// <summary>The endpoint of the client's persistent session, or null if any endpoint can be used.</summary>
    public BackendEndpoint? SessionEndpoint { get; set; }

    /// <summary>The address of the endpoint of the last attempt, or null if no attempt was made.</summary>
    public string? EndpointAddress { get; set; }

    /// <summary>Whether the status and the headers of the response came from an endpoint.</summary>
    public bool HasEndpointResponse { get; set; }

    /// <summary>Whether the response's writer may hold body bytes. Clearing the response does not drop them.</summary>
    public bool HasResponseBody { get; set; }

    /// <summary>Whether it is too late to replace the response with a local reply or with another attempt.</summary>
    public bool IsResponseCommitted => HasResponseBody || Context.Response.HasStarted;

    /// <summary>Why the proxy has replied or reset the request itself, or null if it has done neither.</summary>
    public Failure? LocalReply { get; set; }

    /// <summary>The <see cref="LocalReplyReason"/> of <see cref="LocalReply"/>, or null.</summary>
    public string? Reason => LocalReply?.Reason;

    /// <summary>Whether <see cref="Abort"/> has been called. Kestrel cancels its token only later.</summary>
    public bool IsAborted { get; private set; }

    /// <summary>The failure that was passed to <see cref="Abort"/>, or null.</summary>
    public Failure? AbortFailure { get; private set; }

    /// <summary>Whether the response is a <see cref="LocalError"/>.</summary>
    public bool IsLocalError { get; private set; }

    /// <summary>The first failure that has a cause, or null. It need not have led to a local reply.</summary>
    public Failure? Failure { get; private set; }

    /// <summary>
    /// The failed attempts that were followed by another attempt, or null if there were none. The limits on attempts
    /// bound the list.
    /// </summary>
    public List<(string Endpoint, Failure Failure)>? RetriedFailures { get; private set; }

    /// <summary>The failure to fetch an error page or a direct response, or null if there was none.</summary>
    public (string? Endpoint, Failure Failure)? ContentFailure { get; set; }

    /// <summary>Selects the responses that get an error page, or null if the request's policies have none.</summary>
    public Predicate<HttpResponse>? ErrorPageMatcher { get; set; }

    /// <summary>Whether an error page replaces the body that belongs to the response's status and headers.</summary>
    public bool HasErrorPage => ErrorPageMatcher?.Invoke(Context.Response) == true;

    /// <summary>Registers the request with its connection, after its headers have been measured.</summary>
    /// <param name="isNewStream">Whether Kestrel had no pooled stream for the request.</param>
    public void JoinConnection(bool isNewStream) =>
        SharesConnection = Downstream.Connection.AddRequest(this, isNewStream) > 1;

    /// <summary>Returns <see cref="Authentication"/>, and creates it for the first filter that needs it.</summary>
    public Authentication BeginAuthentication() => Authentication ??= new Authentication();

    public void AddAuthMeter(ResponseMeter meter) => AuthMeters = [.. AuthMeters, meter];

    /// <summary>Sets the capacity that the request holds, and releases the previous one. It is thread-safe.</summary>
    public void ReplacePermit(Quota.Permit next)
    {
        if (permit.Bytes == 0 && next.Bytes == 0)
            return;
        lock (Transfer)
        {
            permit.Dispose();
            permit = next;
        }
    }

    public void ReleaseCapacity()
    {
        foreach (var meter in AuthMeters)
            meter.Dispose();
        ReplacePermit(default);
    }

    public bool AllowsWait(TimeSpan duration)
    {
        // A gRPC client keeps a quiet watch open with HTTP/2 pings.
        if (RoutableRequest.IsGrpc && Backend is { Reference.UsesHttp2: true } && State == HolderState.Established
            && Downstream.Connection.GetIdleTime() < ClientConnections.IdleTimeout)
            return true;
        TimeSpan?[] timeouts =
        [
            Rule?.Timeout, Rule?.AttemptTimeout, UpstreamSettings?.ReadTimeout, UpstreamSettings?.SendTimeout,
            IsUploading ? BodyTimeout : null,
        ];
        return Array.Exists(timeouts, timeout => timeout >= duration || timeout == TimeSpan.Zero);
    }

    /// <summary>Adds a trailer to the response, unless the client's protocol does not support trailers.</summary>
    public void AddTrailer(string name, StringValues values)
    {
        if (!Context.Response.SupportsTrailers())
            return;
        Context.Response.AppendTrailer(name, values);
        TrailerBytes += HeaderMeter.MeasureHeader(name, values);
    }

    public void AddRetriedFailure(string endpoint, Failure failure) =>
        (RetriedFailures ??= []).Add((endpoint, failure));

    /// <summary>Sets <see cref="Failure"/> if the failure has a cause and is the first one.</summary>
    public void RecordCause(Failure? failure)
    {
        if (failure is { HasCause: true })
            Failure ??= failure;
    }

    /// <summary>Ends the request by resetting its HTTP/2 stream or its HTTP/1.1 connection.</summary>
    /// <param name="failure">The reason for the access log, or null if a peer has caused the abort.</param>
    public void Abort(Failure? failure = null)
    {
        LocalReply = failure ?? LocalReply;
        AbortFailure ??= failure;
        IsAborted = true;
        Context.Abort();
    }

    /// <summary>Sets the local reply for a failure.</summary>
    public void Fail(Failure failure) => SetLocalReply(failure, failure.Status);

    /// <summary>Calls <see cref="Fail"/> and returns a completed task, which ends a filter chain.</summary>
    public Task FailAsync(Failure failure)
    {
        Fail(failure);
        return Task.CompletedTask;
    }

    /// <summary>Sets a local reply whose status depends on the configuration or on an authorization server.</summary>
    public void SetLocalReply(Failure reply, int status)
    {
        RecordCause(reply);
        // An abort makes pending operations fail, and their errors must not replace its reason.
        if (IsAborted)
            return;
        Context.Response.StatusCode = status;
        LocalReply = reply;
        // RFC 9110, section 15.5.9.
        if (reply.Reason == LocalReplyReason.BodyTimeout && !IsHttp2)
            Context.Response.Headers.Connection = "close";
        IsLocalError = status >= StatusCodes.Status400BadRequest && reply.Reason != LocalReplyReason.DirectResponse;
        if (IsLocalError)
            LocalError.SetProxyStatus(this, reply);
    }
}
