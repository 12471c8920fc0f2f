using Clarion.Checks.Planning;
using Clarion.Checks.Probes;
using Clarion.Hosting.Http;
using Clarion.Kubernetes.Client;

namespace Clarion.Commands.Check;

/// <summary>Sends probe requests to speakers through the API server's pod proxy. This class is thread-safe.</summary>
internal sealed class ProbeClient(ClusterSession session, IReadOnlyDictionary<string, ComponentPod> speakersByNode)
    : IDisposable
{
    /// <summary>The maximum number of requests in flight. It is below the limit of a single speaker.</summary>
    private const int MaxConcurrentRequests = 6;

    /// <summary>How often a request is sent while the speaker's rate limit rejects it.</summary>
    private const int MaxAttempts = 20;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>The timeout per request. A probe that gets no reply takes about 5 s.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim requestSlots = new(MaxConcurrentRequests);
    private readonly SemaphoreSlim tokenLock = new(1);
    private readonly UnreachableSpeakers unreachable = new();

    /// <summary>Why no token is available. The request is not repeated, because it would fail for each probe.</summary>
    private ApiError? tokenError;

    /// <summary>Runs a probe. A failed request is reported in <see cref="ProbeResponse.Error"/>.</summary>
    public async Task<ProbeResponse> SendAsync(
        ProbeOrigin origin, ProbeRequest request, CancellationToken cancellationToken)
    {
        await requestSlots.WaitAsync(cancellationToken);
        try
        {
            if (unreachable.FindSkipReason(origin.Node.Name) is { } reason)
                return ProbeResponse.FromError(reason);
            return (await GetTokenAsync(cancellationToken)).TryGet(out var token, out var error)
                ? await SendAsync(origin.Node.Name, request, token, cancellationToken)
                : ProbeResponse.FromError(error.Message);
        }
        finally
        {
            requestSlots.Release();
        }
    }

    public void Dispose()
    {
        requestSlots.Dispose();
        tokenLock.Dispose();
    }

    private async Task<ProbeResponse> SendAsync(
        string node, ProbeRequest request, string token, CancellationToken cancellationToken)
    {
        var pod = speakersByNode[node];
        var headers = new Dictionary<string, string> { [TokenAuthorizer.ViewerTokenHeader] = token };
        for (var attempt = 1; ; attempt++)
        {
            var result = await session.WriteLatency.QuerySpeakerAsync(
                timeout => session.Client.GetFromPodAsync(
                    (pod.Object.Metadata.Key, pod.StatusPort), request.ToPathAndQuery(), headers,
                    ProbeJson.Default.ProbeResponse, timeout, cancellationToken),
                RequestTimeout, cancellationToken);
            unreachable.Record(node, result.Error);
            if (result.TryGet(out var response, out var error))
                return response;
            if (error.Reason != ApiErrorReason.TooManyRequests || attempt == MaxAttempts)
                return ProbeResponse.FromError(error.Message);
            await Task.Delay(RetryDelay, session.Time, cancellationToken);
        }
    }

    private async Task<ApiResult<string>> GetTokenAsync(CancellationToken cancellationToken)
    {
        await tokenLock.WaitAsync(cancellationToken);
        try
        {
            if (tokenError is not null)
                return ApiResult<string>.Failure(tokenError);
            var result = await ViewerToken.GetAsync(session, cancellationToken);
            tokenError = result.Error;
            return result;
        }
        finally
        {
            tokenLock.Release();
        }
    }
}
