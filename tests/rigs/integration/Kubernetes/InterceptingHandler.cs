using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Testing.Kubernetes;

namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>Decides what happens to one write. <paramref name="forward"/> passes it to the API server.</summary>
internal delegate Task<HttpResponseMessage> WriteInterceptor(
    HttpRequestMessage request, Func<Task<HttpResponseMessage>> forward, CancellationToken cancellationToken);

/// <summary>Forwards reads to an API server, and passes writes to a <see cref="WriteInterceptor"/>.</summary>
internal sealed class InterceptingHandler(HttpMessageHandler inner, WriteInterceptor intercept)
    : DelegatingHandler(inner)
{
    /// <summary>Creates a client that uses and owns a handler.</summary>
    public static KubernetesClient CreateClient(TestServer server, WriteInterceptor intercept)
    {
        var configuration = server.CreateConfiguration();
        var sockets = SocketTransport.Create(configuration, new ServerCertificateValidator(configuration), () => { });
        var transport = new ApiTransport(
            configuration, new InterceptingHandler(sockets, intercept), TimeProvider.System);
        return new KubernetesClient(transport, TimeProvider.System, new Jitter(1));
    }

    /// <summary>Delays writes, as an admission webhook does that waits for its timeout.</summary>
    public static WriteInterceptor Delay(TimeSpan delay, bool includesLeases = true) =>
        async (request, forward, cancellationToken) =>
        {
            if (includesLeases || !request.RequestUri!.AbsolutePath.Contains("/leases", StringComparison.Ordinal))
                await Task.Delay(delay, TimeProvider.System, cancellationToken);
            return await forward();
        };

    /// <summary>Rejects the first write to each URL with status 429 and a Retry-After of 3 s.</summary>
    public static WriteInterceptor ThrottleFirstWrites() => InterceptFirstWrites((_, _, _) => Task.FromResult(
        new HttpResponseMessage(HttpStatusCode.TooManyRequests)
        {
            Headers = { RetryAfter = new RetryConditionHeaderValue(TimeSpan.FromSeconds(3)) },
        }));

    /// <summary>Applies the first write to each URL, but replaces its response with a connection failure.</summary>
    public static WriteInterceptor LoseFirstResponses() => InterceptFirstWrites(async (_, forward, _) =>
    {
        (await forward()).Dispose();
        throw new HttpRequestException("connection reset by peer");
    });

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken) => request.Method == HttpMethod.Get
        ? base.SendAsync(request, cancellationToken)
        : intercept(request, () => base.SendAsync(request, cancellationToken), cancellationToken);

    private static WriteInterceptor InterceptFirstWrites(WriteInterceptor intercept)
    {
        var paths = new ConcurrentDictionary<string, bool>();
        return (request, forward, cancellationToken) => paths.TryAdd(request.RequestUri!.AbsolutePath, true)
            ? intercept(request, forward, cancellationToken)
            : forward();
    }
}
