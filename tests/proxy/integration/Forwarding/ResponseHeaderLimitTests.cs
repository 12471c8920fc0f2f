using System.Net;
using Clarion.Api.Vocabulary;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Forwarding;

/// <summary>Tests that the response headers of a hostile endpoint cost bounded time and memory.</summary>
public sealed class ResponseHeaderLimitTests
{
    private const string StatusLine = "HTTP/1.1 200 OK\r\n";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Response_with_too_many_headers_is_invalid()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        await rig.ServeAsync(connection => connection.SendRawAsync(
            $"{StatusLine}{CreateFields(1_000)}Content-Length: 0\r\n\r\n"));
        await rig.AssertFailureAsync(rig.GetAsync(), 502, FailureCause.InvalidResponse);
    }

    [Fact]
    public async Task Response_with_too_many_trailers_is_aborted()
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        await rig.ServeAsync(connection => connection.SendRawAsync(
            $"{StatusLine}Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n{CreateFields(1_001)}\r\n"));
        await Assert.ThrowsAsync<HttpRequestException>(rig.GetStringAsync);
    }

    [Fact]
    public async Task Large_response_headers_count_toward_the_memory_budget_until_the_request_ends()
    {
        const int Length = 200_000;
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1);
        var isCharged = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await rig.ServeAsync(async connection =>
        {
            // The proxy does not forward this header, which would exceed the client's limit.
            await connection.SendRawAsync($"{StatusLine}Proxy-Connection: {new string('x', Length)}");
            await isCharged.Task;
            await connection.SendRawAsync("\r\nContent-Length: 0\r\n\r\n");
        });
        var request = rig.GetAsync();
        await Eventually.WaitUntilAsync(
            "the headers are charged", UpstreamRig.WaitTimeout, _ => Task.FromResult(GetChargedBytes(rig) > Length),
            Cancellation);
        isCharged.SetResult();
        using var response = await request;
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        await Eventually.WaitUntilAsync(
            "the charge is released", UpstreamRig.WaitTimeout, _ => Task.FromResult(GetChargedBytes(rig) < Length),
            Cancellation);
    }

    private static long GetChargedBytes(UpstreamRig rig) =>
        rig.Capacity.Connections.All.Sum(connection => connection.ChargedBytes);

    private static string CreateFields(int count) => string.Concat(Enumerable.Repeat("a: b\r\n", count));
}
