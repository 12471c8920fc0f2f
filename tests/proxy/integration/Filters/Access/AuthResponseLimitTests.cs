using System.Buffers.Binary;
using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Waiting;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>Tests that the response of a hostile authorization server costs bounded time and memory.</summary>
public sealed class AuthResponseLimitTests : ManualTimeProxyTest
{
    private const int MaxBodyBytes = 1024 * 1024;

    [Theory]
    [InlineData("GRPC", 0, 100_000)]
    [InlineData("HTTP", 0, 100_000)]
    [InlineData("GRPC", 900, 1)]
    [InlineData("HTTP", 900, 1)]
    public async Task Stalled_response_is_charged_as_it_arrives_until_its_deadline(
        string protocol, int headerCount, int bodyBytes)
    {
        await using var auth = await TestBackend.StartAsync(async context =>
        {
            context.Response.StatusCode = protocol == "GRPC" ? 200 : 403;
            context.Response.ContentLength = MaxBodyBytes;
            context.Response.Headers["a"] = Enumerable.Repeat("b", headerCount).ToArray();
            await context.Response.Body.WriteAsync(new byte[bodyBytes], context.RequestAborted);
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        });
        await ServeAsync(auth, protocol);

        var request = GetAsync("/");
        await WaitForChargeAsync(bytes => bytes is > 200_000 and < MaxBodyBytes / 2);
        await ExpireAsync(request, TimeSpan.FromSeconds(10));

        using var response = await request;
        Assert.Equal(503, (int)response.StatusCode);
        await WaitForChargeAsync(bytes => bytes == 0);
    }

    [Theory]
    [InlineData(900, MaxBodyBytes, 403)]
    [InlineData(0, MaxBodyBytes + 1, 503)]
    [InlineData(1_001, 1, 503)]
    public async Task Denial_is_limited(int headerCount, int bodyBytes, int status)
    {
        await using var auth = await TestBackend.StartAsync(async context =>
        {
            context.Response.StatusCode = 403;
            context.Response.ContentType = "text/html";
            context.Response.Headers["a"] = Enumerable.Repeat("b", headerCount).ToArray();
            await context.Response.Body.WriteAsync(new byte[bodyBytes], context.RequestAborted);
        });
        await ServeAsync(auth, "HTTP");

        using var response = await GetAsync("/");

        Assert.Equal(status, (int)response.StatusCode);
        Assert.Equal(status == 403, response.Content.Headers.ContentType?.MediaType == "text/html");
        Assert.Equal(status == 403, (await response.Content.ReadAsByteArrayAsync(Cancellation)).Length == bodyBytes);
    }

    [Theory]
    [InlineData(300, 200)]
    [InlineData(600, 503)]
    public async Task Headers_in_a_gRPC_message_are_limited(int count, int status)
    {
        // Each repetition is an ok_response with the header "a: b".
        var header = Convert.FromHexString("1A0A12080A060A0161120162");
        byte[] frame = [.. new byte[5], .. Enumerable.Repeat(header, count).SelectMany(bytes => bytes)];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), frame.Length - 5);
        await using var auth = await TestBackend.StartAsync(async context =>
        {
            await context.Request.Body.CopyToAsync(Stream.Null, context.RequestAborted);
            await context.Response.Body.WriteAsync(frame, context.RequestAborted);
            context.Response.AppendTrailer("grpc-status", "0");
        });
        await ServeAsync(auth, "GRPC");

        using var response = await GetAsync("/");

        Assert.Equal(status, (int)response.StatusCode);
    }

    private async Task WaitForChargeAsync(Func<long, bool> isExpected) => await Eventually.WaitUntilAsync(
        "the request has the expected charge", TimeSpan.FromSeconds(20),
        _ => Task.FromResult(isExpected(Proxy.Capacity.Requests.Used)), Cancellation);

    private Task ServeAsync(TestBackend auth, string protocol)
    {
        var server = new AuthServer("auth", new HttpExternalAuth(protocol, new BackendReference("")));
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(CreateRule() with { AuthServers = [server] })],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["pod"] = [Backend.Endpoint],
                ["auth"] = [protocol == "GRPC" ? auth.Http2Endpoint : auth.Endpoint],
            }));
    }

    /// <summary>Tests a proxy whose request budget is 1 MiB.</summary>
    public sealed class WithSmallRequestBudget() : ProxyTest(memoryBytes: 4 * MaxBodyBytes)
    {
        [Theory]
        [InlineData(50_000, 403)]
        [InlineData(MaxBodyBytes, 503)]
        public async Task Response_that_does_not_fit_is_rejected(int bodyBytes, int status)
        {
            await using var auth = await TestBackend.StartAsync(context =>
            {
                context.Response.StatusCode = 403;
                return context.Response.WriteAsync(new string('x', bodyBytes), context.RequestAborted);
            });
            var server = new AuthServer("pod", new HttpExternalAuth("HTTP", new BackendReference("")));
            await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
                [CreatePort(CreateRule() with { AuthServers = [server] })],
                new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [auth.Endpoint] }));

            using var response = await GetAsync("/");

            Assert.Equal(status, (int)response.StatusCode);
        }
    }
}
