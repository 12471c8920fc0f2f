using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Testing.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Support;

/// <summary>
/// Forwards requests to an API server, but holds the requests for one resource until the test releases them.
/// </summary>
internal sealed class RequestHoldingHandler : DelegatingHandler
{
    private readonly string resource;
    private readonly ClientConfiguration configuration;
    private readonly TaskCompletionSource arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public RequestHoldingHandler(TestServer server, string resource)
    {
        this.resource = resource;
        configuration = server.CreateConfiguration();
        InnerHandler = SocketTransport.Create(configuration, new ServerCertificateValidator(configuration), () => { });
    }

    /// <summary>A task that completes when the first request for the resource arrives.</summary>
    public Task FirstRequestArrived => arrived.Task;

    /// <summary>Creates a client that sends its requests through this handler.</summary>
    public KubernetesClient CreateClient() =>
        new KubernetesClient(
            new ApiTransport(configuration, this, TimeProvider.System), TimeProvider.System, new Jitter(1));

    public void Release() => released.SetResult();

    /// <summary>Holds new requests until the next call to <see cref="Release"/>.</summary>
    public void Hold() => released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.RequestUri!.AbsolutePath.EndsWith($"/{resource}", StringComparison.Ordinal))
        {
            arrived.TrySetResult();
            await released.Task.WaitAsync(cancellationToken);
        }

        return await base.SendAsync(request, cancellationToken);
    }
}
