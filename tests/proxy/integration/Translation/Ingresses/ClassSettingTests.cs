using System.Text;
using Clarion.Api.Core;
using Clarion.GatewayController;
using Clarion.Routing.Snapshots;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the settings with which a class reproduces a controller of ingress-nginx.</summary>
public sealed class ClassSettingTests : AnnotationTest
{
    [Theory]
    [InlineData("false", null, "a/web", "404")]
    [InlineData("false", "ssl-redirect=true", "308", "308")]
    [InlineData("false", "force-ssl-redirect=true", "308", "308")]
    [InlineData("true", "ssl-redirect=false", "a/web", "404")]
    [InlineData("true", null, "308", "308")]
    public async Task Class_sets_the_default_of_the_HTTPS_redirect(
        string setting, string? annotation, string matched, string unmatched)
    {
        Cluster.ConfigureClass($"ssl-redirect={setting}");
        Cluster.PutIngress(
            "a/site", $"{ShopTls}, rules: [{Rule("shop.example", "Prefix /app web")}]",
            annotation is null ? "" : Nginx(annotation));

        Assert.Equal(matched, (await GetOutcomeAsync("http://shop.example/app")).Split(' ')[0]);
        Assert.Equal(unmatched, (await GetOutcomeAsync("http://shop.example/other")).Split(' ')[0]);
    }

    [Theory]
    [InlineData("")]
    [InlineData("tls: [{hosts: [shop.example]}], ")]
    [InlineData("tls: [{hosts: [shop.example], secretName: missing}], ")]
    public async Task Host_without_a_certificate_gets_the_self_signed_one(string tls)
    {
        var now = DateTimeOffset.UnixEpoch.AddYears(50);
        var data = ProxyAuthority.Renew(null, null, now, Assert.Fail).GetAuthorityData(null, Assert.Fail);
        Cluster.PutNamedSecret(
            $"edge/{IngressNames.AuthoritySecret}", ("tls.crt", Decode("tls.crt")), ("tls.key", Decode("tls.key")));
        Cluster.ConfigureClass("nginx-compatible=true", "default-certificate=self-signed");
        Cluster.PutIngress("a/site", $"{tls}rules: [{Rule("shop.example", "Prefix / web")}]");

        Assert.Contains("X-Service: a/web", await SendWithServerNameAsync("shop.example", "shop.example"));
        Assert.Contains("X-Service: a/web", await SendWithServerNameAsync("tunnel.example", "shop.example"));
        var result = Cluster.Translate().Ingresses;
        var problems = result.Served.Values.Single().Problems;
        Assert.Equal(tls.Contains("missing", StringComparison.Ordinal) ? 1 : 0, problems.Count);
        Assert.DoesNotContain(result.Classes["clarion"].Problems, problem => problem.IsError);

        string Decode(string entry) => Encoding.ASCII.GetString(Convert.FromBase64String(data[entry]));
    }

    [Theory]
    [InlineData(8, true)]
    [InlineData(10, false)]
    public void Self_signed_certificate_is_kept_until_its_last_year(int years, bool isKept)
    {
        var now = DateTimeOffset.UnixEpoch.AddYears(50);
        var first = ProxyAuthority.Renew(null, null, now, Assert.Fail).GetAuthorityData(null, Assert.Fail);
        var secret = new Secret { Data = first };

        var second = ProxyAuthority.Renew(secret, null, now.AddYears(years).AddDays(-30), Assert.Fail)
            .GetAuthorityData(secret, Assert.Fail);

        Assert.Equal(isKept, first["tls.crt"] == second["tls.crt"]);
        Assert.Equal(isKept, first["tls.key"] == second["tls.key"]);
    }

    [Theory]
    [InlineData("Edge.example, 192.0.2.1", "edge.example 192.0.2.1", false)]
    [InlineData("https://edge.example,2001:db8::1", "2001:db8::1", true)]
    [InlineData("192.0.2.300", "", true)]
    public void Status_has_only_the_valid_fixed_addresses(string value, string expected, bool isReported)
    {
        Cluster.ConfigureClass($"status-address={value}");

        var result = Cluster.Translate().Ingresses.Classes["clarion"];

        Assert.Equal(expected, string.Join(' ', result.StatusEntries.Select(entry => entry.Ip ?? entry.Hostname)));
        Assert.Equal(isReported, result.Problems.Count > 0);
    }

    [Theory]
    [InlineData(true, "number: 3000", "a/app:80")]
    [InlineData(true, "name: web", "a/app:3000")]
    [InlineData(true, "name: second", "a/app:3000")]
    [InlineData(true, "number: 53", null)]
    [InlineData(false, "number: 3000", "a/app:3000")]
    [InlineData(false, "name: web", null)]
    public void Class_nginx_selects_the_first_port_with_a_matching_targetPort(
        bool isNginx, string port, string? expected)
    {
        Cluster.ConfigureClass($"nginx-compatible={(isNginx ? "true" : "false")}");
        Cluster.Put(
            Cluster.Informers.Services,
            """
            metadata: {namespace: a, name: app}
            spec:
              ports:
                - {name: first, port: 80, targetPort: 3000}
                - {name: second, port: 3000, targetPort: web}
                - {name: dns, port: 5353, targetPort: 53, protocol: UDP}
            """);
        Cluster.PutIngress("a/site", "defaultBackend: {service: {name: app, port: {" + port + "}}}");

        Assert.Equal(expected, Cluster.Translate().Snapshot.Endpoints.Keys.SingleOrDefault());
    }
}
