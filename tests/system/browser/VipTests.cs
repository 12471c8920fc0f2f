namespace Clarion.Tests.Browser;

/// <summary>Tests how the dashboard shows the API server's virtual IP, with a real agent.</summary>
public sealed class VipTests(Chromium chromium, IngressFixture cluster)
    : BrowserTest(chromium, cluster.DashboardUrl), IClassFixture<IngressFixture>
{
    [Fact]
    public async Task Network_page_shows_the_owner_of_the_virtual_IP_and_the_overview_shows_the_faults_of_its_agent()
    {
        await cluster.StartVipAgentAsync();
        await Open("network");
        await WaitForText("#summary", $@"API server VIP\s+{IngressFixture.Vip} on {IngressFixture.NodeAddress}");
        await WaitForText("h1", "No problems found");
        await AssertPresentable("vip");

        File.Delete(cluster.VipKeyFile);

        await Open("");
        await WaitForText("#warnings", @"problem\s+Pod/kube-system/vip\s.*vip.key");

        await cluster.CrashVipAgentAsync();

        await WaitForText("#warnings", "The agent on n1 is unavailable");
        await Open("network");
        await WaitForText("#summary", $@"{IngressFixture.Vip} \(owner not checked\)");
        await WaitForText("#notChecked", "Run clarion vip status");
        await AssertPresentable("vip-down");
    }
}
