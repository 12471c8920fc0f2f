using System.Net;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Forwarding;

/// <summary>Tests request mirroring.</summary>
public sealed class RequestMirrorTests : ScriptedBackendTest
{
    [Fact]
    public async Task Mirror_receives_the_same_request_and_its_response_is_ignored()
    {
        using var mirror = new ScriptedBackend(["500"]);
        await ServeAsync(
            CreateRule() with { Mirrors = [new Mirror("scripted", 1, 1)] }, mirror.Endpoint, mirror.Endpoint);
        using var response = await PostAsync("body");
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        await mirror.RequestReceived;
        Assert.StartsWith("POST /x", mirror.Requests[0], StringComparison.Ordinal);
        Assert.EndsWith("\r\n\r\nbody", mirror.Requests[0], StringComparison.Ordinal);
    }
}
