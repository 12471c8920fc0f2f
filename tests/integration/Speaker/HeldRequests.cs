using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Testing.Kubernetes;

namespace Clarion.Tests.Integration.Speaker;

/// <summary>A way to an API server on which the requests for one resource wait until the test lets them go.</summary>
internal sealed class HeldRequests : DelegatingHandler
{
    private readonly string resource;
    private readonly ClientConfiguration configuration;
    private readonly TaskCompletionSource arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public HeldRequests(TestServer server, string resource)
    {
        this.resource = resource;
        configuration = server.Configuration();
        InnerHandler = SocketTransport.Create(configuration, new(configuration), () => { });
    }

    /// <summary>Ends when the first request for the resource has come.</summary>
    public Task Arrived => arrived.Task;

    /// <summary>A client whose requests go this way.</summary>
    public KubernetesClient Client() =>
        new(new ApiTransport(configuration, this, TimeProvider.System), TimeProvider.System, new Jitter(1));

    public void Release() => released.SetResult();

    /// <summary>Lets none go from now on, until the next <see cref="Release"/>.</summary>
    public void Hold() => released = new(TaskCreationOptions.RunContinuationsAsynchronously);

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
