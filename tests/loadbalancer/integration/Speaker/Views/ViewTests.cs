using Clarion.Api.Views;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Views;

/// <summary>Tests the diagnostic view that a speaker serves to operators.</summary>
public abstract class ViewTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : ViewTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : ViewTests(api);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Layer2_view_lists_the_announced_IPs_and_the_latest_decisions()
    {
        await using var cluster = await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, "a");
        await cluster.CreatePoolAsync("first", "10.7.0.0/24");
        await cluster.CreateL2AdvertisementAsync("all");
        await cluster.CreateServiceAsync("web", "10.7.0.1");
        var speaker = cluster.StartSpeaker("a", "eth0");
        await speaker.WaitForAnnouncedAsync("10.7.0.1", Cancellation);
        await cluster.CreateServiceAsync("more", "10.7.0.2");
        await speaker.WaitForAnnouncedAsync("10.7.0.1 10.7.0.2", Cancellation);

        var view = (Layer2View)speaker.Component.Views[Layer2View.Path]();
        Assert.Equal(cluster.GetNodeName("a"), view.Node);
        Assert.Equal(["eth0"], view.Interfaces);
        Assert.Equal(["10.7.0.1", "10.7.0.2"], view.Addresses.Select(address => address.Address));
        var decision = Assert.Single(view.Decisions);
        Assert.Equal(
            ($"{cluster.Namespace}/more", cluster.GetNodeName("a"), "Ranked"),
            (decision.Service, decision.Owner, decision.Reason));
    }
}
