using Clarion.Primitives;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Matching;

/// <summary>Tests which route receives gRPC-Web. The GRPCRoute has no endpoints, so it responds with 503.</summary>
public sealed class GrpcWebTests : ProxyTest
{
    private static readonly HttpRule GrpcRule =
        CreateRule() with { Route = "a/rpc", IsGrpc = true, Backends = [new WeightedBackend("none", 1, [])] };

    [Theory]
    [InlineData("application/grpc", "503")]
    [InlineData("application/grpc+proto", "503")]
    [InlineData("application/grpc-web+proto", "200")]
    [InlineData("Application/GRPC-Web-Text", "200")]
    public async Task HTTPRoute_receives_gRPC_Web_and_GRPCRoute_receives_gRPC(string contentType, string status)
    {
        await ServeAsync(CreatePort(GrpcRule, CreateRule()));

        Assert.Equal(status, await CallAsync(contentType));
    }

    [Fact]
    public async Task GRPCRoute_receives_gRPC_Web_if_no_HTTPRoute_of_its_hostname_matches()
    {
        await ServeAsync(CreatePort(GrpcRule with { Hostnames = ["a.example"] }, CreateRule()));

        Assert.Equal("503", await CallAsync("application/grpc-web"));
    }

    [Theory]
    [InlineData(false, "400")]
    [InlineData(true, "200")]
    public async Task GRPC_Web_cannot_avoid_the_access_controls_of_a_GRPCRoute(bool protectsBoth, string status)
    {
        Assert.True(Prefix.TryParse("127.0.0.0/8", out var loopback));
        var policies = AllowOnly(loopback);
        await ServeAsync(CreatePort(
            GrpcRule with { Policies = policies }, CreateRule() with { Policies = protectsBoth ? policies : null }));

        Assert.Equal(status, await CallAsync("application/grpc-web"));
        Assert.Equal("200", await CallAsync("text/plain"));
    }

    private async Task<string> CallAsync(string contentType)
    {
        var response = await SendRawAsync(
            $"POST /shop.Cart/Add HTTP/1.0\r\nHost: a.example\r\nContent-Type: {contentType}\r\n"
            + "Content-Length: 0\r\n\r\n");
        return response.Split(' ')[1];
    }
}
