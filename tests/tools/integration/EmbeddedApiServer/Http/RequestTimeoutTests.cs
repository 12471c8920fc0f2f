using Clarion.EmbeddedApiServer.Http;
using Clarion.Testing.Clocks;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Http;

public sealed class RequestTimeoutTests : IDisposable
{
    private readonly ManualTime time = new();
    private readonly CancellationTokenSource abortSource = new();

    public void Dispose() => abortSource.Dispose();

    [Fact]
    public async Task Request_times_out_after_a_minute_when_its_body_never_arrives()
    {
        using var responseBody = new MemoryStream();
        var context = CreateContext(new StalledStream(), responseBody);
        var requestTask = ApiRequestTimeout.RunAsync(
            context, time, () => context.Request.Body.ReadExactlyAsync(new byte[1], context.RequestAborted).AsTask());
        time.Advance(TimeSpan.FromSeconds(59));
        Assert.False(requestTask.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(1));
        await requestTask;
        Assert.Equal(504, context.Response.StatusCode);
        Assert.False(context.RequestAborted.IsCancellationRequested);
    }

    [Fact]
    public async Task Aborted_request_gets_no_response()
    {
        using var responseBody = new MemoryStream();
        var context = CreateContext(new StalledStream(), responseBody);
        var requestTask = ApiRequestTimeout.RunAsync(
            context, time, () => context.Request.Body.ReadExactlyAsync(new byte[1], context.RequestAborted).AsTask());
        context.Abort();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => requestTask);
        Assert.Equal(0, responseBody.Length);
    }

    private DefaultHttpContext CreateContext(Stream request, Stream responseBody)
    {
        var context = new DefaultHttpContext { Request = { Body = request }, Response = { Body = responseBody } };
        context.Features.Set<IHttpRequestLifetimeFeature>(new FakeRequestLifetime(abortSource));
        return context;
    }
}
