using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Api.Core;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Views;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the TCP and UDP ports of an IngressClass, and the PROXY protocol toward backends.</summary>
public sealed class ClassPortTests : AnnotationTest
{
    private const string Annotation = "ingress.clarion-lb.dev/ports";
    private const string AllowListPorts = "ingress.clarion-lb.dev/allow-list-ports";

    private readonly int proxyPort = FreePorts.Take(1)[0];
    private readonly TcpBackend echo = new("echo:");

    public ClassPortTests()
    {
        var findWebPort = Cluster.FindProxyPort;
        Cluster.FindProxyPort = (owner, port) => port == 22 ? proxyPort : findWebPort(owner, port);
        Cluster.PutService("git/ssh", new ServicePort("ssh", "TCP", 2222), [IPEndPoint.Parse(echo.Endpoint).Port]);
    }

    private IngressClassResult Class => Cluster.Translate().Ingresses.Classes["clarion"];

    public override ValueTask DisposeAsync()
    {
        echo.Dispose();
        return base.DisposeAsync();
    }

    [Theory]
    [InlineData("22=git/ssh:2222")]
    [InlineData(" 22/tcp = git/ssh:ssh ,")]
    public async Task Port_is_relayed_without_the_allow_list_and_the_hosts(string ports)
    {
        Cluster.PutClassWithPolicy($"{Annotation}: '{ports}'");
        Cluster.PutPolicy("edge/defaults", null, "sourceRanges: {allow: [192.0.2.0/24]}");
        Cluster.PutIngress("a/all", $"defaultBackend: {IngressCluster.Backend("web")}");

        Assert.Equal("echo:hello", await ExchangeAsync("hello"));
        Assert.Equal("403", await GetOutcomeAsync("http://shop.example/"));
        Assert.StartsWith("Port 22/TCP admits clients outside the allow list", Assert.Single(Class.Problems).Message);
        Assert.Equal([80, 443, 22], Class.Service.BuildService().Spec.Ports!.Select(port => port.Port));
        var rule = Cluster.Describe(ServedQuery.None).Rules.Single(entry => entry.Port == 22);
        Assert.Equal("IngressClass/clarion Tcp open", $"{rule.Route} {rule.Protocol} {rule.Protection}");
    }

    [Theory]
    [InlineData("sourceRanges: {deny: [127.0.0.3/32]}", "", "2")]
    [InlineData("sourceRanges: {deny: [127.0.0.3/32]}, basicAuth: {secretRef: {name: missing}}", "", "2")]
    [InlineData("basicAuth: {secretRef: {name: missing}}", "", "23")]
    [InlineData("sourceRanges: {allow: [127.0.0.2/32]}", "22", "2")]
    [InlineData("sourceRanges: {allow: [127.0.0.2/32]}", "25, 22/tcp", "2")]
    [InlineData("sourceRanges: {allow: [127.0.0.2/32]}", "22=open", "23")]
    [InlineData("sourceRanges: {allow: [127.0.0.0/8], deny: [127.0.0.2/32]}", "22", "3")]
    [InlineData("sourceRanges: {allow: [127.0.0/8]}", "22", "")]
    [InlineData("sourceRanges: {deny: [127.0.0/8]}", "", "")]
    [InlineData("sourceRanges: {}", "", "")]
    [InlineData(null, "", "")]
    public async Task Deny_list_applies_to_every_port_and_the_allow_list_to_the_named_ones(
        string? policy, string namedPorts, string admittedClients)
    {
        Cluster.PutClassWithPolicy($"{Annotation}: '22=git/ssh:ssh', {AllowListPorts}: '{namedPorts}'");
        if (policy is not null)
            Cluster.PutPolicy("edge/defaults", null, policy);

        foreach (var client in "23")
        {
            ClientAddress = $"127.0.0.{client}";
            Assert.Equal(admittedClients.Contains(client) ? "echo:a" : "", await ExchangeAsync("a"));
        }
    }

    [Fact]
    public async Task Deny_list_applies_to_a_UDP_port()
    {
        using var server = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)server.Client.LocalEndPoint!).Port;
        Cluster.PutService("dns/resolver", new ServicePort("dns", "UDP", 53), [port]);
        Cluster.PutClassWithPolicy($"{Annotation}: '22/UDP=dns/resolver:dns'");
        Cluster.PutPolicy("edge/defaults", null, "sourceRanges: {deny: [127.0.0.3/32]}");
        await UpdateProxyAsync();

        foreach (var source in new[] { "127.0.0.3", "127.0.0.2" })
        {
            using var client = new UdpClient(new IPEndPoint(IPAddress.Parse(source), 0));
            await client.SendAsync(
                Encoding.ASCII.GetBytes(source), new IPEndPoint(IPAddress.Loopback, proxyPort), Cancellation);
        }

        Assert.Equal("127.0.0.2"u8.ToArray(), (await server.ReceiveAsync(Cancellation)).Buffer);
    }

    [Theory]
    [InlineData("allow: [192.0.2.0/24]", "", "Port 22/TCP admits clients", "Port 25/TCP admits clients")]
    [InlineData("allow: [192.0.2.0/24]", "22", "Port 25/TCP admits clients")]
    [InlineData("allow: [192.0.2.0/24]", "22, 25=open")]
    [InlineData("allow: [192.0.2.0/24]", "22/UDP, 25", "The entry \"22/UDP\"", "Port 22/TCP admits clients")]
    [InlineData("allow: [0.0.0.0/0, '::/0']", "")]
    [InlineData("deny: [192.0.2.0/24]", "")]
    [InlineData("deny: [192.0.2.0/24]", "22", "Port 22/TCP admits all clients")]
    public void Each_port_that_stays_open_is_reported(string ranges, string namedPorts, params string[] expected)
    {
        Cluster.PutClassWithPolicy($"{Annotation}: '22=git/ssh:ssh, 25=git/ssh:ssh', {AllowListPorts}: '{namedPorts}'");
        Cluster.PutPolicy("edge/defaults", null, $"sourceRanges: {{{ranges}}}");

        Assert.Equal(expected.Length, Class.Problems.Count);
        Assert.All(expected, start => Assert.Contains(Class.Problems, problem => problem.Message.StartsWith(start)));
        Assert.All(Class.Problems, problem => Assert.True(ClassPort.IsPortProblem(problem)));
    }

    [Theory]
    [InlineData("[0.0.0.0/0]", "", "of the class have no effect, because Service old/public")]
    [InlineData("[10.0.0.0/8]", "", null)]
    [InlineData("[]", "192.0.2.0/24", "in the annotation of Service old/public have no effect")]
    [InlineData("[]", "10.0.0.0/8", null)]
    public void Source_ranges_without_an_effect_are_reported(string field, string annotation, string? expected)
    {
        Cluster.Put(Cluster.Informers.Services, $$"""
            metadata:
              namespace: old
              name: public
              labels: {ingress.clarion-lb.dev/class: clarion}
              annotations: { {{Service.SourceRangesAnnotation}}: '{{annotation}}' }
            spec: {type: LoadBalancer, ports: [{name: http, port: 80}], loadBalancerSourceRanges: {{field}} }
            """);
        Cluster.ConfigureClass(
            "existing-services=old/public",
            $$"""service-annotations={"{{Service.SourceRangesAnnotation}}": "10.0.0.0/8"}""");

        if (expected is null)
            Assert.Empty(Class.Problems);
        else
            Assert.Contains(expected, Assert.Single(Class.Problems).Message);
    }

    [Fact]
    public async Task One_number_can_have_TCP_and_UDP()
    {
        using var server = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        using var client = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)server.Client.LocalEndPoint!).Port;
        Cluster.PutService("dns/resolver", new ServicePort("dns", "UDP", 53), [port]);
        Cluster.ConfigureClass("ports=22=git/ssh:ssh, 22/UDP=dns/resolver:dns");

        Assert.Equal("echo:a", await ExchangeAsync("a"));
        await client.SendAsync("query"u8.ToArray(), new IPEndPoint(IPAddress.Loopback, proxyPort), Cancellation);
        var query = await server.ReceiveAsync(Cancellation);
        await server.SendAsync(query.Buffer, query.RemoteEndPoint, Cancellation);
        Assert.Equal("query"u8.ToArray(), (await client.ReceiveAsync(Cancellation)).Buffer);
    }

    [Theory]
    [InlineData("23", "Use PORT=NAMESPACE/SERVICE:PORT")]
    [InlineData("0=git/ssh:22", "Use PORT=")]
    [InlineData("65536=git/ssh:22", "Use PORT=")]
    [InlineData("23/SCTP=git/ssh:22", "Use PORT=")]
    [InlineData("23=ssh:22", "Use PORT=")]
    [InlineData("23=git/ssh:22:PROXY", "Use PORT=")]
    [InlineData("443=git/ssh:22", "the Ingresses have 80 and 443")]
    [InlineData("22=git/other:22", "only once")]
    [InlineData("23/UDP=git/ssh:22 send-proxy", "UDP has no PROXY protocol")]
    [InlineData("23=git/ssh:22 accept-proxy", "accept-proxy=CIDR")]
    [InlineData("23=git/ssh:22 send-proxy send-proxy-v2", "The options are")]
    public async Task Invalid_entry_is_reported_and_affects_no_other(string entry, string fix)
    {
        Cluster.ConfigureClass($"ports=22=git/ssh:ssh, {entry}");

        var problem = Assert.Single(Class.Problems);
        Assert.Contains(entry, problem.Message);
        Assert.Contains(fix, problem.Fix);
        Assert.True(ClassPort.IsPortProblem(problem));
        Assert.Equal("echo:a", await ExchangeAsync("a"));
    }

    [Fact]
    public async Task Port_closes_connections_until_its_Service_exists()
    {
        Cluster.ConfigureClass("ports=22=git/late:80");
        Assert.Contains("Service git/late not found", Assert.Single(Class.Problems).Message);
        Assert.Equal("", await ExchangeAsync(""));

        Cluster.PutService("git/late", IPEndPoint.Parse(echo.Endpoint).Port);
        Assert.Equal("echo:a", await ExchangeAsync("a"));
    }

    [Theory]
    [InlineData("externalTrafficPolicy: Local", "127.0.0.2", "echo:a", 0)]
    [InlineData("externalTrafficPolicy: Local", "127.0.0.3", "", 0)]
    [InlineData("externalTrafficPolicy: Cluster", "127.0.0.2", "", 1)]
    [InlineData("externalTrafficPolicy: Cluster, loadBalancerSourceRanges: [10.0.0.0/8]", "127.0.0.3", "echo:a", 1)]
    public async Task Source_ranges_also_apply_behind_an_existing_Service_that_has_none(
        string spec, string client, string expected, int problems)
    {
        Cluster.Put(Cluster.Informers.Services, $$"""
            metadata: {namespace: old, name: public, labels: {ingress.clarion-lb.dev/class: clarion} }
            spec: {type: LoadBalancer, ports: [{name: git, port: 22, protocol: TCP}], {{spec}} }
            """);
        Cluster.ConfigureClass(
            "existing-services=old/public", "ports=22=git/ssh:ssh",
            $$"""service-annotations={"{{Service.SourceRangesAnnotation}}": "127.0.0.2/32"}""");
        ClientAddress = client;

        Assert.Equal(expected, await ExchangeAsync("a"));
        Assert.Equal(problems, Class.Problems.Count);
        Assert.Empty(Class.Service.BuildService().Metadata.Annotations?.Keys ?? []);
    }

    [Fact]
    public void Temporary_Service_has_only_the_ports_of_the_first_existing_Service()
    {
        Cluster.PutService("old/public", new ServicePort("git", "TCP", 22), []);
        Cluster.PutService("old/internal", new ServicePort("db", "TCP", 5432), []);
        Cluster.ConfigureClass(
            "existing-services=old/public,old/internal", "ports=22=git/ssh:ssh,5432=git/ssh:ssh,25=git/ssh:ssh");

        Assert.Equal([80, 443, 22], Class.Service.BuildService().Spec.Ports!.Select(port => port.Port));
        Assert.Contains("Port 25/TCP is not published", Assert.Single(Class.Problems).Message);
    }

    [Theory]
    [InlineData("", "127.0.0.1", "echo:HEADERa")]
    [InlineData("accept-proxy=127.0.0.1/32", "127.0.0.1", "echo:a")]
    [InlineData("accept-proxy=127.0.0.1/32", "127.0.0.2", "echo:HEADERa")]
    [InlineData("accept-proxy=127.0.0.1/32 send-proxy", "127.0.0.1", "echo:PROXY TCP6 2001:db8::1 :: 4000 25\r\na")]
    [InlineData("accept-proxy=127.0.0.1/32 send-proxy", "127.0.0.2", "echo:PROXY TCP4 127.0.0.2 127.0.0.1 ")]
    public async Task Only_a_listed_load_balancer_can_name_the_client(string options, string peer, string start)
    {
        const string Header = "PROXY TCP6 2001:db8::1 2001:db8::2 4000 25\r\n";
        Cluster.ConfigureClass($"ports=22=git/ssh:ssh {options}");
        ClientAddress = peer;

        Assert.StartsWith(start.Replace("HEADER", Header), await ExchangeAsync($"{Header}a"));
    }

    [Theory]
    [NeedsTools]
    [InlineData("send-proxy")]
    [InlineData("send-proxy-v2")]
    [InlineData("V1")]
    [InlineData("V2")]
    public async Task Nginx_reads_the_client_from_the_header_of_a_port_and_of_a_TCPRoute(string version)
    {
        var folder = Directory.CreateTempSubdirectory("clarion-ports-");
        var port = FreePorts.Take(1)[0];
        await using var nginx = TestNginx.Start(folder.FullName, $$"""
            server {
                listen 127.0.0.1:{{port}} proxy_protocol;
                return 200 "<$proxy_protocol_addr $proxy_protocol_server_port>";
            }
            """);
        Cluster.PutService("a/mail", port);
        if (version.StartsWith("send"))
            Cluster.ConfigureClass($"ports=22=a/mail:80 {version}");
        else
            PutRoute($"upstream: {{proxyProtocol: {version}}}");
        ClientAddress = "127.0.0.2";

        var response = await Eventually.WaitUntilAsync(
            "nginx responds", TimeSpan.FromMinutes(1), _ => ExchangeAsync("GET / HTTP/1.0\r\n\r\n"),
            text => text.Length > 0, Cancellation);

        folder.Delete(recursive: true);
        Assert.EndsWith("<127.0.0.2 22>", response);
    }

    [Fact]
    public async Task Route_is_closed_if_its_policy_with_the_PROXY_protocol_is_invalid()
    {
        Cluster.PutService("a/mail", IPEndPoint.Parse(echo.Endpoint).Port);
        PutRoute("upstream: {proxyProtocol: V1}");
        Assert.StartsWith("echo:PROXY TCP4 127.0.0.1 ", await ExchangeAsync(""));

        PutRoute("upstream: {proxyProtocol: V1, connectTimeout: 0s}");
        Assert.Equal("", await ExchangeAsync(""));
    }

    [Fact]
    [NeedsTools]
    public async Task Git_clones_over_SSH()
    {
        TestTools.RequireRoot("the privilege separation of sshd");
        TestTools.RequirePrograms("git", "ssh", "ssh-keygen");
        var folder = Directory.CreateTempSubdirectory("clarion-ssh-").FullName;
        var port = FreePorts.Take(1)[0];
        await RunAsync($"""
            mkdir -p /run/sshd; ssh-keygen -q -t ed25519 -N '' -f key
            git init -q origin; head -c 3000000 /dev/urandom >origin/data; git -C origin add data
            git -C origin -c user.name=Test -c user.email=test@example.com commit -q -m Test
            """);
        await using var server = new Command(
            TestTools.GetProgram("sshd"), "-D", "-e", "-f", "/dev/null", "-h", $"{folder}/key", "-o", "PidFile=none",
            "-o", $"ListenAddress=127.0.0.1:{port}", "-o", $"AuthorizedKeysFile={folder}/key.pub",
            "-o", "StrictModes=no", "-o", "PasswordAuthentication=no").Start();
        Cluster.PutService("git/server", port);
        Cluster.ConfigureClass("ports=22=git/server:80");
        await Eventually.WaitUntilAsync(
            "sshd responds", TimeSpan.FromMinutes(1), _ => ExchangeAsync(""), text => text.StartsWith("SSH-"),
            Cancellation);

        await RunAsync($"""
            export GIT_SSH_COMMAND='ssh -F /dev/null -i key -o UserKnownHostsFile=hosts -o StrictHostKeyChecking=no'
            git clone -q ssh://127.0.0.1:{proxyPort}{folder}/origin copy; cmp origin/data copy/data
            """);

        Assert.Equal(3_000_000, new FileInfo($"{folder}/copy/data").Length);
        Directory.Delete(folder, recursive: true);

        Task<string> RunAsync(string script) =>
            new Command("sh", "-ec", $"cd {folder}\n{script}").RunOrThrowAsync(Cancellation);
    }

    private void PutRoute(string policy)
    {
        var informers = Cluster.Informers;
        Cluster.Put(informers.Classes, "{metadata: {name: clarion}, spec: {controllerName: clarion-lb.dev/gateway}}");
        Cluster.Put(informers.Gateways, """
            metadata: {namespace: a, name: front}
            spec: {gatewayClassName: clarion, listeners: [{name: mail, port: 22, protocol: TCP}]}
            """);
        Cluster.Put(informers.TcpRoutes, """
            metadata: {namespace: a, name: mail}
            spec: {parentRefs: [{name: front}], rules: [{backendRefs: [{name: mail, port: 80}]}]}
            """);
        Cluster.Put(informers.TrafficPolicies, $$"""
            metadata: {namespace: a, name: mail}
            spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: TCPRoute, name: mail}], {{policy}} }
            """);
    }

    /// <summary>Returns everything that arrives after a text was sent, or nothing after a reset.</summary>
    private async Task<string> ExchangeAsync(string text)
    {
        await UpdateProxyAsync();
        using var socket = await LoopbackClient.ConnectAsync(ClientAddress, proxyPort);
        using var reader = new StreamReader(new NetworkStream(socket));
        try
        {
            await socket.SendAsync(Encoding.ASCII.GetBytes(text), Cancellation);
            socket.Shutdown(SocketShutdown.Send);
            return await reader.ReadToEndAsync(Cancellation);
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            return "";
        }
    }
}
