using System.Collections.Concurrent;
using System.Text;
using Clarion.CommandLine;
using Clarion.Output;
using Clarion.Testing.Waiting;
using static Clarion.Tests.Integration.Support.LoggingCluster;

namespace Clarion.Tests.Integration.Commands.Logs;

/// <summary>Runs <c>clarion logs --follow</c> in real time, with logs whose clock is far from this machine's.</summary>
public sealed class FollowTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Follow_starts_with_the_last_ten_requests_and_adds_those_that_match()
    {
        await using var cluster = await StartAsync();
        for (var i = 0; i < 15; i++)
            cluster.Log(i % 2 == 0 ? First : Second, 100 - i, $"/{i}");
        await using var run = new FollowRun(cluster, "www.example.com");
        await run.WaitForNoteAsync("Following 2 proxies.");

        cluster.Log(First, 9, "/other", """ "host":"api.example.com" """);
        cluster.Log(First, 8, "/new");
        cluster.LogText(Second, 7, """{"msg":"Dropped","id":1519,"lines":"3"}""");

        await run.WaitForPathsAsync("5 6 7 8 9 10 11 12 13 14 new");
        await run.WaitForNoteAsync("3 requests are missing");
    }

    [Fact]
    public async Task Broken_connection_neither_repeats_nor_loses_requests_of_the_same_instant()
    {
        await using var cluster = await StartAsync();
        cluster.Log(First, 9.9, "/a");
        await using var run = new FollowRun(cluster, "");
        await run.WaitForPathsAsync("a");
        cluster.Log(First, 9.5, "/b");
        cluster.Log(First, 9.5, "/b");
        await run.WaitForPathsAsync("a b b");

        cluster.Kubelet.BreakConnections();
        cluster.Log(First, 9.5, "/b");
        cluster.Log(First, 9.2, "/c");

        await run.WaitForPathsAsync("a b b b c");
    }

    [Fact]
    public async Task Restarted_container_is_followed_with_the_last_requests_of_its_predecessor()
    {
        await using var cluster = await StartAsync();
        cluster.Log(First, 9.9, "/a");
        await using var run = new FollowRun(cluster, "");
        await run.WaitForPathsAsync("a");

        cluster.Kubelet.BreakConnections();
        run.Change(() =>
        {
            cluster.Log(First, 9.8, "/b");
            cluster.Kubelet.Restart(First);
            cluster.Log(First, 9.7, "/c");
            cluster.Api.Set($"Pod/{First}/status/containerStatuses", "[{restartCount: 1}]");
        });

        await run.WaitForPathsAsync("a b c");
    }

    [Fact]
    public async Task New_proxy_is_read_from_its_start_and_a_deleted_one_is_dropped()
    {
        await using var cluster = await StartAsync();
        await using var run = new FollowRun(cluster, "");
        await run.WaitForNoteAsync("Following 2 proxies.");

        run.Change(() =>
        {
            cluster.Log("gateway-proxy-3", 5, "/a");
            cluster.AddProxy("gateway-proxy-3", "n3");
            cluster.Api.Remove("Pod", First).Remove("Pod", Second);
            cluster.Kubelet.Restart(First);
            cluster.Kubelet.Restart(Second);
        });

        await run.WaitForPathsAsync("a");
        await run.WaitForNoteAsync("Following 1 proxy.");
    }

    [Fact]
    public async Task Top_counts_only_new_requests_while_it_follows()
    {
        await using var cluster = await StartAsync();
        cluster.Log(First, 20, "/old");
        await using var run = new FollowRun(cluster, "--top path");
        await run.WaitForNoteAsync("Following 2 proxies.");

        cluster.Log(First, 5, "/new");
        cluster.Log(Second, 4, "/new");

        var output = await run.WaitForOutputAsync("Requests: 2. Distinct values: 1.");
        Assert.DoesNotContain("/old", output, StringComparison.Ordinal);
    }

    private sealed class FollowRun : IAsyncDisposable
    {
        private readonly CancellationTokenSource stop = new();
        private readonly ConcurrentQueue<Action> changes = new();
        private readonly SharedWriter output = new();
        private readonly SharedWriter error = new();
        private readonly Task<int> command;

        public FollowRun(LoggingCluster cluster, string arguments)
        {
            cluster.Api.OnRequest = path =>
            {
                if (path.EndsWith("/pods", StringComparison.Ordinal) && changes.TryDequeue(out var change))
                    change();
            };
            command = CliRun.InvokeAsync(
                [.. $"logs -f {arguments}".TrimEnd().Split(' '), "--kubeconfig", cluster.Api.KubeconfigPath],
                new Invocation(new Terminal(TextReader.Null, output, error), TimeProvider.System, "clarion"),
                stop.Token);
        }

        /// <summary>Changes the cluster before the next list of pods, because it is not thread-safe.</summary>
        public void Change(Action change) => changes.Enqueue(change);

        public Task<string> WaitForPathsAsync(string paths) =>
            WaitAsync(output, paths, text => LogsCommandTests.GetPaths(text) == paths);

        public Task<string> WaitForOutputAsync(string part) =>
            WaitAsync(output, part, text => text.Contains(part, StringComparison.Ordinal));

        public Task<string> WaitForNoteAsync(string note) =>
            WaitAsync(error, note, text => text.Contains(note, StringComparison.Ordinal));

        public async ValueTask DisposeAsync()
        {
            await stop.CancelAsync();
            Assert.Equal(0, await command);
            stop.Dispose();
        }

        private static Task<string> WaitAsync(SharedWriter writer, string description, Func<string, bool> accept) =>
            Eventually.WaitUntilAsync(
                $"the command prints \"{description}\"", TimeSpan.FromMinutes(1), _ => Task.FromResult($"{writer}"),
                accept, Cancellation);
    }

    private sealed class SharedWriter : TextWriter
    {
        private readonly ConcurrentQueue<char> characters = new();

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => characters.Enqueue(value);

        public override string ToString() => new([.. characters]);
    }
}
