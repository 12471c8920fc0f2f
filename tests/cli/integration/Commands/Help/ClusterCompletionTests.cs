using System.Net;
using System.Net.Sockets;
using Clarion.Commands.Help;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Commands.Help;

public sealed class ClusterCompletionTests
{
    [Theory]
    [InlineData("logs", "", "api.example.com route.example.com www.example.com")]
    [InlineData("logs -f", "w", "www.example.com")]
    [InlineData("logs www.example.com", "", "")]
    [InlineData("logs --node", "", "n1 n2 n3")]
    [InlineData("gateway routes", "a", "api.example.com")]
    [InlineData("explain", "r", "route.example.com")]
    [InlineData("explain", "sto", "store/front")]
    [InlineData("check", "fr", "front")]
    [InlineData("check", "svc/f", "svc/front")]
    [InlineData("check -n store", "", "api.example.com front www.example.com")]
    [InlineData("services --namespace = store", "", "front")]
    [InlineData("drain", "", "n1 n2 n3")]
    [InlineData("undrain", "n2", "n2")]
    public async Task Completion_offers_the_names_that_a_command_takes(string line, string prefix, string expected)
    {
        await using var cluster = await StartAsync();
        Assert.Equal(expected, await CompleteAsync(cluster.Api.KubeconfigPath, line, prefix));
    }

    [Fact]
    public async Task Completion_offers_what_the_user_may_list()
    {
        await using var cluster = await StartAsync();
        cluster.Api.Forbid("ingresses", "services", "version");
        Assert.Equal("route.example.com", await CompleteAsync(cluster.Api.KubeconfigPath, "explain", ""));
    }

    [Fact]
    public async Task Completion_of_an_option_sends_no_request()
    {
        await using var cluster = await StartAsync();
        Assert.Equal("--follow", await CompleteAsync(cluster.Api.KubeconfigPath, "logs", "--f"));
        Assert.Empty(cluster.Api.Requests);
    }

    [Fact]
    public async Task Completion_is_silent_without_a_kubeconfig() =>
        Assert.Equal("", await CompleteAsync("/nonexistent/kubeconfig", "logs", ""));

    /// <summary>The clock stands still, so a retry would never end.</summary>
    [Fact]
    public async Task Completion_does_not_wait_for_a_server_that_refuses_connections()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await using var cluster = await StartAsync();
        await File.WriteAllTextAsync(cluster.Api.KubeconfigPath, $$$"""
            {"current-context": "c", "contexts": [{"name": "c", "context": {"cluster": "c"}}],
             "clusters": [{"name": "c", "cluster": {"server": "http://{{{socket.LocalEndPoint}}}"}}]}
            """, TestContext.Current.CancellationToken);
        Assert.Equal("", await CompleteAsync(cluster.Api.KubeconfigPath, "drain", ""));
    }

    [Fact]
    public async Task Completion_gives_up_on_a_server_that_does_not_respond()
    {
        await using var cluster = await StartAsync();
        var time = new ManualTime();
        using var release = new ManualResetEventSlim();
        cluster.Api.OnRequest = _ =>
        {
            time.Advance(ClusterCompletion.QueryTimeout);
            release.Wait(TestContext.Current.CancellationToken);
        };

        var candidates = await CompleteAsync(cluster.Api.KubeconfigPath, "drain", "", time);

        release.Set();
        Assert.Equal("", candidates);
    }

    private static async Task<LoggingCluster> StartAsync()
    {
        var cluster = await LoggingCluster.StartAsync();
        cluster.AddSite("wildcard", "*.example.com", "web");
        cluster.Api.Remove("HTTPRoute").Remove("Node")
            .Add("{kind: HTTPRoute, metadata: {name: r, namespace: other}, spec: {hostnames: [route.example.com]}}")
            .Add("{kind: Service, metadata: {name: front, namespace: store}, spec: {type: LoadBalancer}}");
        foreach (var node in (string[])["n1", "n2", "n3"])
            cluster.Api.Add($"{{kind: Node, metadata: {{name: {node}}}}}");
        return cluster;
    }

    private static async Task<string> CompleteAsync(
        string kubeconfig, string line, string prefix, ManualTime? time = null)
    {
        var words = line.Split(' ');
        var command = words.TakeWhile(word => !word.StartsWith('-')).ToList();
        var run = await CliRun.RunAsync(
            ["__complete", "--", .. command, "--kubeconfig", kubeconfig, .. words[command.Count..], prefix],
            time: time ?? new ManualTime());
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        var lines = run.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return string.Join(' ', lines.Select(item => item.Split('\t')[0]));
    }
}
