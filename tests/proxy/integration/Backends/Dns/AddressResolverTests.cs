using System.Net;
using System.Net.Sockets;
using Clarion.Proxy.Backends.Dns;
using Clarion.Routing.Addresses;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Backends.Dns;

/// <summary>Tests name resolution against CoreDNS and a scripted server.</summary>
public sealed class AddressResolverTests
{
    private const string Hosts = """
        192.0.2.1 both.test
        2001:db8::1 both.test
        2001:db8::2 six.test
        10.96.0.9 web.shop.svc.cluster.test

        """;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    [NeedsTools]
    public async Task Names_resolve_through_CoreDNS()
    {
        var program = TestTools.GetPath("coredns");
        var folder = Directory.CreateTempSubdirectory();
        try
        {
            var port = FreePorts.Take(1)[0];
            // 300 records exceed the size limit for UDP, even with EDNS.
            var many = Enumerable.Range(0, 300).Select(number => $"10.0.{number / 250}.{number % 250} many.test\n");
            await File.WriteAllTextAsync($"{folder}/hosts", Hosts + string.Concat(many), Cancellation);
            await File.WriteAllTextAsync(
                $"{folder}/Corefile", $"test:{port} {{\nhosts {folder}/hosts {{\nttl 90\n}}\n}}\n", Cancellation);
            await using var server = new Command(program!, "-conf", $"{folder}/Corefile").Start();
            await AssertResultsAsync(new DnsSettings([new IPEndPoint(IPAddress.Loopback, port)], "cluster.test"));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData("complete.test", "192.0.2.9 40s")]
    [InlineData("partial.test", "192.0.2.1 20s")]
    [InlineData("dangling.test", "DnsNameNotFound")]
    [InlineData("empty.test", "DnsNameNotFound")]
    [InlineData("loop.test", "DnsError")]
    public async Task CNAME_chain_is_followed_and_has_its_lowest_TTL(string host, string expected)
    {
        using var dns = new ScriptedDnsServer();
        dns.Records["complete.test"] = ("unknown.test 192.0.2.9", 40);
        dns.Records["partial.test"] = ("target.test", 20);
        dns.Records["target.test"] = ("192.0.2.1", 90);
        dns.Records["dangling.test"] = ("unknown.test", 60);
        dns.Records["empty.test"] = ("", 60);
        dns.Records["loop.test"] = ("loop.test", 60);

        Assert.Equal(expected, await DescribeAsync(dns.Settings, host));
    }

    [Fact]
    public async Task Silent_name_server_gives_the_same_message_each_time()
    {
        using var silent = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var settings = new DnsSettings([(IPEndPoint)silent.Client.LocalEndPoint!], null)
        {
            QueryTimeout = TimeSpan.FromMilliseconds(20),
            ResolutionTimeout = TimeSpan.FromMinutes(1),
        };

        var result = await new AddressResolver(settings, TimeProvider.System).ResolveAsync("web.test");

        Assert.Contains("no response arrived from the name servers", result.Failure!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Settings_come_from_resolv_conf_and_block_the_addresses_of_the_proxy()
    {
        const string ResolvConf = "# nameserver 1.1.1.1\nsearch edge.svc.corp.lan svc.corp.lan corp.lan\n"
            + "nameserver 10.96.0.10\nnameserver\tfd00::a\noptions ndots:5\n";
        var own = IPAddress.Parse("10.244.0.5");

        var settings = DnsSettings.Create(ResolvConf, [IPAddress.Loopback, own]);

        Assert.Equal("10.96.0.10:53 [fd00::a]:53", string.Join(' ', settings.NameServers));
        Assert.Equal("corp.lan", settings.ClusterDomain);
        Assert.Equal(DestinationKind.Forbidden, settings.Classify(own));
        Assert.Equal(DestinationKind.Forbidden, settings.Classify(IPAddress.Parse($"64:ff9b::{own}")));
        Assert.Equal(DestinationKind.Forbidden, settings.Classify(IPAddress.Parse("169.254.169.254")));
        Assert.Equal(DestinationKind.Private, settings.Classify(IPAddress.Parse("10.244.0.6")));
        Assert.False(settings.PrefersIPv6);
        Assert.True(DnsSettings.Create(ResolvConf, [IPAddress.Loopback, IPAddress.Parse("fd00::5")]).PrefersIPv6);
        Assert.Equal("DnsError", await DescribeAsync(DnsSettings.Create("", []), "www.example.com"));
    }

    private static async Task AssertResultsAsync(DnsSettings settings)
    {
        await Eventually.WaitUntilAsync(
            "CoreDNS responds", TimeSpan.FromMinutes(1), _ => DescribeAsync(settings, "both.test"),
            result => result == "192.0.2.1 90s", Cancellation);
        Assert.Equal("2001:db8::1 90s", await DescribeAsync(settings with { PrefersIPv6 = true }, "both.test"));
        Assert.Equal("2001:db8::2 90s", await DescribeAsync(settings, "six.test"));
        Assert.Equal("10.96.0.9 90s", await DescribeAsync(settings, "web.shop.svc"));
        // No search domain is appended, so the server refuses the query.
        Assert.Equal("DnsError", await DescribeAsync(settings, "web.shop"));
        var many = await new AddressResolver(settings, TimeProvider.System).ResolveAsync("many.test");
        Assert.Equal(300, many.Addresses.Count);
    }

    private static async Task<string> DescribeAsync(DnsSettings settings, string host)
    {
        var result = await new AddressResolver(settings, TimeProvider.System).ResolveAsync(host);
        return result.Failure?.Cause ?? $"{string.Join(' ', result.Addresses)} {result.Ttl.TotalSeconds}s";
    }
}
