using System.Net;
using Clarion.Api.Authentication;
using Clarion.Hosting.Http;
using Clarion.Speaker.Views;
using Clarion.Testing.Clocks;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Views;

/// <summary>
/// Tests which tokens <see cref="ViewerAuthorizer"/> accepts, and how it caches and rate-limits TokenReview requests.
/// </summary>
public sealed class ViewerAuthorizerTests : IDisposable
{
    private const string ValidReview = """
        {"status":{"authenticated":true,"audiences":["clarion"],
         "user":{"username":"system:serviceaccount:metallb-system:clarion-viewer"}}}
        """;

    private static readonly IPAddress ClientAddress = IPAddress.Parse("10.0.0.1");

    private readonly ManualTime time = new();
    private readonly ScriptedServer server = new();
    private readonly ViewerAuthorizer authorizer;

    public ViewerAuthorizerTests() =>
        authorizer = new ViewerAuthorizer(server.CreateClient(time), "metallb-system", time);

    public void Dispose() => server.Dispose();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Authorizer_caches_the_review_of_a_valid_token_until_it_expires()
    {
        server.Then(201, ValidReview).Then(201, ValidReview);
        Assert.Equal(TokenAuthorization.Granted, await authorizer.AuthorizeAsync("token", ClientAddress, Cancellation));
        Assert.Equal(TokenAuthorization.Granted, await authorizer.AuthorizeAsync("token", ClientAddress, Cancellation));
        Assert.Single(server.Requests);
        time.Advance(TimeSpan.FromSeconds(30));
        Assert.Equal(TokenAuthorization.Granted, await authorizer.AuthorizeAsync("token", ClientAddress, Cancellation));
        Assert.Equal(2, server.Requests.Count);
    }

    [Theory]
    [InlineData("""{"status":{"error":"expired"}}""")]
    [InlineData("""
        {"status":{"authenticated":true,"audiences":["clarion"],
         "user":{"username":"system:serviceaccount:metallb-system:speaker"}}}
        """)]
    [InlineData("""
        {"status":{"authenticated":true,"audiences":["clarion"],
         "user":{"username":"system:serviceaccount:elsewhere:clarion-viewer"}}}
        """)]
    [InlineData("""
        {"status":{"authenticated":true,"audiences":["https://kubernetes.default.svc"],
         "user":{"username":"system:serviceaccount:metallb-system:clarion-viewer"}}}
        """)]
    [InlineData("""
        {"status":{"authenticated":true,"user":{"username":"system:serviceaccount:metallb-system:clarion-viewer"}}}
        """)]
    public async Task Authorizer_rejects_any_other_token_and_caches_the_result(string review)
    {
        server.Then(201, review);
        Assert.Equal(
            TokenAuthorization.Unauthenticated, await authorizer.AuthorizeAsync("token", ClientAddress, Cancellation));
        Assert.Equal(
            TokenAuthorization.Unauthenticated, await authorizer.AuthorizeAsync("token", ClientAddress, Cancellation));
        Assert.Single(server.Requests);
    }

    [Fact]
    public async Task Authorizer_rejects_missing_and_oversized_tokens_without_a_review()
    {
        Assert.Equal(
            TokenAuthorization.Unauthenticated, await authorizer.AuthorizeAsync(null, ClientAddress, Cancellation));
        Assert.Equal(
            TokenAuthorization.Unauthenticated, await authorizer.AuthorizeAsync("", ClientAddress, Cancellation));
        var oversized = new string('x', ViewerAuthorizer.MaxTokenLength + 1);
        Assert.Equal(
            TokenAuthorization.Unauthenticated,
            await authorizer.AuthorizeAsync(oversized, ClientAddress, Cancellation));
        Assert.Empty(server.Requests);
    }

    [Fact]
    public async Task Authorizer_sends_at_most_five_reviews_per_second_for_one_source_address()
    {
        for (var i = 0; i < ViewerAuthorizer.MaxReviewsPerSecond; i++)
        {
            server.Then(201, """{"status":{}}""");
            Assert.Equal(TokenAuthorization.Unauthenticated,
                await authorizer.AuthorizeAsync($"guess-{i}", ClientAddress, Cancellation));
        }

        Assert.Equal(
            TokenAuthorization.RateLimited,
            await authorizer.AuthorizeAsync("extra-token", ClientAddress, Cancellation));
        time.Advance(TimeSpan.FromSeconds(1));
        server.Then(201, ValidReview);
        Assert.Equal(
            TokenAuthorization.Granted, await authorizer.AuthorizeAsync("extra-token", ClientAddress, Cancellation));
    }

    [Fact]
    public async Task Rate_limit_of_one_source_address_does_not_affect_other_clients()
    {
        var attacker = IPAddress.Parse("10.0.0.66");
        for (var i = 0; i < ViewerAuthorizer.MaxReviewsPerSecond; i++)
        {
            server.Then(201, """{"status":{}}""");
            await authorizer.AuthorizeAsync($"guess-{i}", attacker, Cancellation);
        }

        Assert.Equal(
            TokenAuthorization.RateLimited, await authorizer.AuthorizeAsync("extra-token", attacker, Cancellation));
        server.Then(201, ValidReview);
        Assert.Equal(TokenAuthorization.Granted, await authorizer.AuthorizeAsync("token", ClientAddress, Cancellation));
    }

    [Fact]
    public async Task Authorizer_limits_the_number_of_source_addresses_per_second()
    {
        for (var i = 0; i < ViewerAuthorizer.MaxSourcesPerSecond; i++)
        {
            server.Then(201, """{"status":{}}""");
            Assert.Equal(TokenAuthorization.Unauthenticated,
                await authorizer.AuthorizeAsync($"guess-{i}", new IPAddress(i), Cancellation));
        }

        Assert.Equal(
            TokenAuthorization.RateLimited,
            await authorizer.AuthorizeAsync("extra-token", ClientAddress, Cancellation));
        Assert.Equal(ViewerAuthorizer.MaxSourcesPerSecond, server.Requests.Count);
    }

    [Fact]
    public async Task Valid_token_is_still_cached_after_many_invalid_tokens()
    {
        for (var i = 0; i < 64; i++)
        {
            server.Then(201, """{"status":{}}""");
            await authorizer.AuthorizeAsync($"guess-{i}", ClientAddress, Cancellation);
            time.Advance(TimeSpan.FromMilliseconds(250));
        }

        server.Then(201, ValidReview);
        Assert.Equal(TokenAuthorization.Granted, await authorizer.AuthorizeAsync("token", ClientAddress, Cancellation));
        Assert.Equal(TokenAuthorization.Granted, await authorizer.AuthorizeAsync("token", ClientAddress, Cancellation));
        Assert.Equal(65, server.Requests.Count);
    }

    [Fact]
    public async Task Slow_review_succeeds_and_is_cached_from_its_end()
    {
        server.ThenAfter(time, TimeSpan.FromSeconds(20), 201, ValidReview).ThenConnectionFailure();
        Assert.Equal(TokenAuthorization.Granted, await authorizer.AuthorizeAsync("token", ClientAddress, Cancellation));
        time.Advance(TimeSpan.FromSeconds(20));
        Assert.Equal(TokenAuthorization.Granted, await authorizer.AuthorizeAsync("token", ClientAddress, Cancellation));
    }

    [Fact]
    public async Task Review_outlasts_a_client_that_gives_up_and_serves_its_next_request()
    {
        var review = new TaskCompletionSource<TokenAuthorization>();
        var reviewCount = 0;
        var metrics = new MetricsAuthorizer(
            (_, _, _, token) =>
            {
                Interlocked.Increment(ref reviewCount);
                return review.Task.WaitAsync(token);
            },
            time);
        using var scrape = new CancellationTokenSource();
        var first = metrics.AuthorizeAsync("token", ClientAddress, scrape.Token);
        await scrape.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);

        var second = metrics.AuthorizeAsync("token", ClientAddress, Cancellation);
        review.SetResult(TokenAuthorization.Granted);

        Assert.Equal(TokenAuthorization.Granted, await second);
        Assert.Equal(1, reviewCount);
    }

    [Fact]
    public async Task Pending_reviews_count_against_the_limit_of_their_source_address()
    {
        var pending = Enumerable.Range(0, ViewerAuthorizer.MaxReviewsPerSecond)
            .Select(i => authorizer.AuthorizeAsync($"guess-{i}", ClientAddress, Cancellation)).ToList();
        foreach (var _ in pending)
            await server.WaitForRequestAsync(Cancellation);
        time.Advance(TimeSpan.FromSeconds(2));
        server.Then(201, ValidReview);

        Assert.Equal(
            TokenAuthorization.RateLimited, await authorizer.AuthorizeAsync("token", ClientAddress, Cancellation));
        Assert.Equal(
            TokenAuthorization.Granted, await authorizer.AuthorizeAsync("token", IPAddress.Loopback, Cancellation));
    }

    [Fact]
    public async Task Authorizer_fails_closed_when_the_API_server_is_unavailable()
    {
        server.ThenConnectionFailure();
        Assert.Equal(
            TokenAuthorization.ReviewFailed, await authorizer.AuthorizeAsync("token", ClientAddress, Cancellation));
    }
}
