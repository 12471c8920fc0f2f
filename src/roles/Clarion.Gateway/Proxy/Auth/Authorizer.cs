using System.Buffers;
using Clarion.Gateway.Proxy.Http;
using Clarion.Gateway.Proxy.Pods;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Gateway.Proxy.Auth;

/// <summary>
/// Asks authorization servers whether requests may pass (HTTPRoute <c>externalAuth</c>). Without a clear yes none does.
/// </summary>
internal sealed class Authorizer
{
    /// <summary>Pods of a server that are tried while none can be connected to.</summary>
    private const int ConnectionsMax = 3;

    /// <summary>In bytes, of all requests that are asked about with their bodies.</summary>
    private const long HeldMax = 256 * 1024 * 1024;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>For a body that the server is to see.</summary>
    private static readonly TimeSpan BodyPatience = TimeSpan.FromMinutes(1);

    private static readonly HttpAuth OverHttp = new();

    private static readonly GrpcAuth OverGrpc = new();

    private long held;

    /// <summary>Asks one server after the other, and goes on when all let the request pass.</summary>
    /// <param name="state">Given to what goes on; a closure would be allocated for every request.</param>
    public async Task RunAsync<T>(
        Exchange exchange, IReadOnlyList<AuthServer> servers, Func<Exchange, T, Task> next, T state)
    {
        var headers = exchange.Context.Request.Headers;
        exchange.Vouched ??= new(StringComparer.OrdinalIgnoreCase);
        foreach (var server in servers.Where(server => server.Settings.Protocol == "HTTP"))
            HttpAuth.RemoveForged(headers, server.Settings.Http, exchange.Vouched);
        var before = headers.ToDictionary(StringComparer.OrdinalIgnoreCase);
        // It stays in memory until a pod has got it.
        var body = Forwarder.HasBody(exchange.Context) ? Math.Min(
            servers.Max(server => server.Settings.ForwardBody?.MaxSize ?? 0),
            exchange.Context.Request.ContentLength ?? long.MaxValue) : 0;
        try
        {
            if (Interlocked.Add(ref held, body) > HeldMax)
            {
                Refuse(exchange, StatusCodes.Status503ServiceUnavailable, AnswerReason.AuthFailed);
                return;
            }

            foreach (var server in servers)
            {
                if (!await AllowsAsync(exchange, server))
                    return;
            }

            // Not those that a server has only added to: they begin with what the client wrote.
            exchange.Vouched.UnionWith(headers.Keys.Where(name => !before.TryGetValue(name, out var own)
                || !headers[name].ToString().StartsWith(own.ToString(), StringComparison.Ordinal)));
            await next(exchange, state);
        }
        finally
        {
            Interlocked.Add(ref held, -body);
        }
    }

    /// <returns>Whether it may pass; if not, it has been answered.</returns>
    private static async Task<bool> AllowsAsync(Exchange exchange, AuthServer server)
    {
        var context = exchange.Context;
        if (server.Name is null)
            return Refuse(exchange, StatusCodes.Status500InternalServerError, AnswerReason.NoBackend);
        IAuthProtocol protocol = server.Settings.Protocol == "GRPC" ? OverGrpc : OverHttp;
        try
        {
            if (await ReadBodyAsync(context, server.Settings.ForwardBody?.MaxSize ?? 0) is not { } body)
                return Refuse(exchange, StatusCodes.Status413PayloadTooLarge, AnswerReason.BodyTooLarge);
            using var patience = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
            patience.CancelAfter(Patience);
            using var answer = await AskAsync(
                exchange.Snapshot.PodsOf(server.Name), exchange.Snapshot.UpstreamOf(server.Name, exchange.Port),
                (upstream, pod) => protocol.MessageOf(exchange, server, upstream, pod, body), patience.Token);
            if (await protocol.ObeyAsync(context, server, answer, patience.Token))
                return true;
            exchange.Reason = AnswerReason.Denied;
            return false;
        }
        catch (Exception problem) when (problem is HttpRequestException or OperationCanceledException or IOException
            or InvalidOperationException)
        {
            if (context.Response.HasStarted)
            {
                // Half an answer must not look like a whole one.
                context.Abort();
                return false;
            }

            context.Response.Clear();
            return Refuse(exchange, StatusCodes.Status503ServiceUnavailable, AnswerReason.AuthFailed);
        }
    }

    private static bool Refuse(Exchange exchange, int status, string reason)
    {
        exchange.Refuse(status, reason);
        return false;
    }

    private static async Task<HttpResponseMessage> AskAsync(
        PodGroup pods,
        Upstream upstream,
        Func<Upstream, PodPort, HttpRequestMessage> messageOf,
        CancellationToken cancellationToken)
    {
        PodPort? pod = null;
        for (var left = ConnectionsMax; ; left--)
        {
            pod = pods.Choose(pod) ?? throw new IOException("the authorization server has no ready pod");
            using var message = messageOf(upstream, pod);
            try
            {
                return await upstream.Http.SendAsync(message, cancellationToken);
            }
            catch (HttpRequestException problem) when (left > 1)
            {
                // It may have closed a connection that was not used for long: asking again is harmless.
                if (Forwarder.IsOfConnecting(problem))
                    pod.MarkUnreachable();
            }
        }
    }

    /// <summary>The request's body, which stays to be read by others.</summary>
    /// <returns>Null: it is longer.</returns>
    private static async Task<byte[]?> ReadBodyAsync(HttpContext context, int lengthMax)
    {
        if (lengthMax <= 0 || !Forwarder.HasBody(context))
            return [];
        var reader = context.Request.BodyReader;
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        patience.CancelAfter(BodyPatience);
        while (true)
        {
            var read = await reader.ReadMoreAsync(patience.Token);
            var isTooLong = read.Buffer.Length > lengthMax;
            var body = read.IsCompleted && !isTooLong ? read.Buffer.ToArray() : null;
            reader.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            if (isTooLong || body is not null)
                return body;
        }
    }
}
