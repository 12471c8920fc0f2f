using Clarion.Api.Meta;

namespace Clarion.Tests.Integration.Proxy.Translation.Policies;

/// <summary>Tests the status of a TrafficPolicy whose key set URL leads into the cluster or the LAN.</summary>
public sealed class JwksAddressTests : AnnotationTest
{
    [Theory]
    [InlineData("10.0.0.1 172.31.255.2:6443 192.168.0.1. 100.64.0.1 198.18.0.1 167772161 0xa.1 012.0.0.1", false, true)]
    [InlineData("[fd00::1] [fec0::1] [::ffff:10.0.0.1] [64:ff9b::a00:1] [2002:a00:1::1]", false, true)]
    [InlineData("web.b.svc id.default.svc.cluster.local. web.a.svc:22 missing.a.svc", false, true)]
    [InlineData("127.0.0.1 2130706433 [::ffff:127.0.0.1] 169.254.169.254 [fd00:ec2::254]", false, false)]
    [InlineData("id.example id.eu.svc.example.com 8.8.8.8 [2606:4700::1] [64:ff9b::808:808]", true, true)]
    public void Private_host_needs_the_consent_of_the_operator(string hosts, bool byDefault, bool withConsent)
    {
        PutSite();
        Assert.All(hosts.Split(' '), host => Assert.Equal(withConsent, GetErrors(host, hasConsent: false).Length == 0));

        Cluster.AssignDomains("*=a");
        foreach (var host in hosts.Split(' '))
        {
            var messages = GetErrors(host, hasConsent: false);
            Assert.True(byDefault == (messages.Length == 0), $"{host}: {messages}");
            Assert.Equal(
                withConsent && !byDefault, messages.Contains("gateway.allowExternalNames", StringComparison.Ordinal));
            Assert.Equal(withConsent, GetErrors(host, hasConsent: true).Length == 0);
        }
    }

    [Fact]
    public void Own_Service_needs_no_consent_but_opens_only_its_current_cluster_IP()
    {
        Cluster.AssignDomains("*=a");
        PutSite();
        PutService("clusterIPs: [10.96.0.7]");
        Assert.NotEmpty(GetErrors("id.a.svc:22", hasConsent: false));
        Assert.Empty(GetErrors("id.a.svc.cluster.local", hasConsent: false));

        PutService("clusterIPs: [10.96.0.8]");
        var jwt = Cluster.Translate().Snapshot.Policies["a/login"].Jwt!;
        Assert.Equal("10.96.0.8/32", Assert.Single(jwt.PrivateJwksRanges!).ToString());

        PutService("type: ExternalName, externalName: web.b.svc");
        Assert.NotEmpty(GetErrors("id.a.svc", hasConsent: false));

        void PutService(string spec) => Cluster.Put(
            Cluster.Informers.Services,
            $"metadata: {{namespace: a, name: id}}\nspec: {{ports: [{{port: 443}}], {spec}}}");
    }

    private string GetErrors(string host, bool hasConsent)
    {
        Cluster.AllowsExternalNames = hasConsent;
        Cluster.PutPolicy("a/login", "site", $"jwt: {{issuer: i{hasConsent}, jwks: {{url: 'https://{host}/keys'}}}}");
        var status = Cluster.Translate().TrafficPolicies[new ObjectKey("a", "login")].Status;
        return string.Concat(status.Ancestors!.Single().Conditions
            .Where(condition => condition.Status == "False").Select(condition => condition.Message));
    }
}
