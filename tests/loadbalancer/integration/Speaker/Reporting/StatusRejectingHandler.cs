using System.Net;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Testing.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Reporting;

/// <summary>
/// Forwards requests to an API server, but responds with 503 to requests that create a ServiceL2Status for a Service
/// whose name starts with a given prefix.
/// </summary>
internal sealed class StatusRejectingHandler : DelegatingHandler
{
    private readonly string prefix;
    private readonly ClientConfiguration configuration;
    private readonly SemaphoreSlim rejections = new(0);

    public StatusRejectingHandler(TestServer server, string prefix)
    {
        this.prefix = prefix;
        configuration = server.CreateConfiguration();
        InnerHandler = SocketTransport.Create(configuration, new ServerCertificateValidator(configuration), () => { });
    }

    /// <summary>Creates a client that sends its requests through this handler.</summary>
    public KubernetesClient CreateClient() =>
        new KubernetesClient(
            new ApiTransport(configuration, this, TimeProvider.System), TimeProvider.System, new Jitter(1));

    /// <summary>Waits until the given number of requests have been rejected.</summary>
    public async Task WaitForRejectionsAsync(int count, CancellationToken cancellationToken)
    {
        for (var i = 0; i < count; i++)
            await rejections.WaitAsync(cancellationToken);
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.Method != HttpMethod.Post
            || !request.RequestUri!.AbsolutePath.EndsWith("/servicel2statuses", StringComparison.Ordinal)
            || !(await request.Content!.ReadAsStringAsync(cancellationToken))
                .Contains($"\"metallb.io/service-name\":\"{prefix}", StringComparison.Ordinal))
            return await base.SendAsync(request, cancellationToken);
        rejections.Release();
        return new HttpResponseMessage(HttpStatusCode.ServiceUnavailable)
        {
            Content = new StringContent("status write rejected"),
            Version = new(2, 0),
        };
    }

    protected override void Dispose(bool disposing)
    {
        rejections.Dispose();
        base.Dispose(disposing);
    }
}
