namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>Verifies that a test cannot disturb the other users of a shared API server.</summary>
public sealed class SharedServerTests(EmbeddedApiServerFixture api)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Shared_server_rejects_compaction_and_new_CRDs()
    {
        var server = await api.GetServerAsync();

        await Assert.ThrowsAsync<InvalidOperationException>(() => server.CompactAsync(Cancellation));
        await Assert.ThrowsAsync<InvalidOperationException>(() => server.SendAsync(
            HttpMethod.Post, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "{}", Cancellation));
    }
}
