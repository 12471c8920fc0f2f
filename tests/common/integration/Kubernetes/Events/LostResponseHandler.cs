using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Testing.Kubernetes;

namespace Clarion.Tests.Integration.Kubernetes.Events;

/// <summary>
/// Forwards requests to an API server, but replaces the first successful response with a connection failure.
/// </summary>
internal sealed class LostResponseHandler : DelegatingHandler
{
    private readonly ClientConfiguration configuration;
    private bool hasLostResponse;

    private LostResponseHandler(ClientConfiguration configuration)
    {
        this.configuration = configuration;
        InnerHandler = SocketTransport.Create(configuration, new ServerCertificateValidator(configuration), () => { });
    }

    /// <summary>Creates a client that uses and owns this handler.</summary>
    public static KubernetesClient CreateClient(TestServer server)
    {
        var handler = new LostResponseHandler(server.CreateConfiguration());
        return new KubernetesClient(
            new ApiTransport(handler.configuration, handler, TimeProvider.System), TimeProvider.System, new Jitter(1));
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        if (!response.IsSuccessStatusCode || Interlocked.Exchange(ref hasLostResponse, true))
            return response;
        response.Dispose();
        throw new HttpRequestException("connection reset by peer");
    }
}
