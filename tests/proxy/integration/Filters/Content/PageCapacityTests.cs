using System.Net;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Filters.Content;

public sealed class PageCapacityTests() : ContentFilterTest(MemoryBytes, new ManualTime())
{
    /// <summary>A budget that leaves 512 KiB for pages.</summary>
    private const long MemoryBytes = 16 * 1024 * 1024;

    [Fact]
    public async Task Page_is_omitted_without_capacity_and_each_request_returns_its_capacity()
    {
        var policy = new ProxyPolicy { DirectResponse = new DirectResponseRule(410, new(Backend: App)) };
        await ServeAppAsync(policy, context =>
        {
            var length = int.Parse(context.Request.Headers["X-Original-URI"].ToString()[1..], null);
            context.Response.ContentLength = length;
            return context.Response.WriteAsync(new string('a', length), context.RequestAborted);
        });

        foreach (var length in (int[])[100_000, 520_000, 100_000, 100_000, 100_000, 100_000])
        {
            using var response = await GetAsync($"/{length}");
            Assert.Equal(HttpStatusCode.Gone, response.StatusCode);
            Assert.Equal(length == 520_000 ? 0 : length, (await ReadAsync(response)).Length);
        }

        await WaitForLogAsync("too_many_page_requests");
    }
}
