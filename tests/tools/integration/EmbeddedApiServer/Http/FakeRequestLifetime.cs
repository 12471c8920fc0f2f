using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Http;

/// <summary>A request lifetime feature that lets a test abort a request as Kestrel would.</summary>
/// <param name="source">The source that is canceled when the request is aborted.</param>
internal sealed class FakeRequestLifetime(CancellationTokenSource source) : IHttpRequestLifetimeFeature
{
    public CancellationToken RequestAborted { get; set; } = source.Token;

    public void Abort() => source.Cancel();
}
