using System.Text.RegularExpressions;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Network.Lab;

/// <summary>Tests the lab's guided tour by comparing its output with a golden transcript.</summary>
[Collection(nameof(FullLabTestGroup))]
public sealed partial class TourTests
{
    private const string Golden = """
        clarion lab 'NAME'
          remote client N.N.N.N, fdN:N::N
               |
             router N.N.N.N, fdN:N::N
               |
          -----+------ LAN N.N.N.N/N, fdN:N::/N -------------
               |                     |                    |
          control N.N.N.N     nN to nN             client N.N.N.N
          API server,          each: speaker, web server, simulated kube-proxy
          controller           speaker.failoverTime: Nms (the default is Ns)

          ok    first response: after N ms, from nN (target: N ms)
                  load balancer IPs N.N.N.N and fdN:N::N:N, announced by nN
          ok    client behind the router: IPvN from nN after N ms, IPvN from nN after N ms (target: N ms each)
          ok    two sites behind a Gateway: N requests to N.N.N.N (target: routed by hostname and weight)
                  shop.example, split N to N: N to nN, N to nN
                  blog.example: N to nN
          ok    node unplugged, with BGP: all new connections succeed after N ms (target: N ms)
                  N connections to N.N.N.N through FRR: N to nN, N to nN, N to nN
                  nN unplugged: N to nN, N to nN
                  nN restored: N to nN, N to nN, N to nN
          ok    router rehashes, with stable flows: N of N busy connections broken (target: none)
                  without stable flows: N of N
          ok    one IP on all nodes: N clients, IPvN N + N + N, IPvN N + N + N (target: even distribution)
                  nN unplugged: IPvN N + N, IPvN N + N
          ok    announcing node powered off: gap N ms, IP moved from nN to nN (target: N ms)
                  nN restored: gap N ms, announced by nN
          ok    announcing node unplugged: gap N ms, IP moved from nN to nN (target: N ms)
                  nN restored: gap N ms, announced by nN
          ok    announcing node drained: gap N ms, IP moved from nN to nN (target: N ms)
                  nN restored: gap N ms, announced by nN
          ok    every speaker killed and restarted: N of N busy connections broken (target: none)
                  the speaker on nN restarted in N.N s, and its IP can move after N.N s
                  longest gap for new connections: N ms
          ok    API server down for N.N s: no outage (target: no gap over N ms, no broken connections, no failover)
                  longest gap N ms, N of N busy connections broken, announced by nN before and nN after
                  API server resumed: a new Service got its IP after N ms
          ok    scale to N Services: all reply to ARP after N.N s (target: N.N s)
                  created in N.N s, all IPs allocated in N.N s, announced by N nodes
                  longest gap for the first Service during this step: N ms
          ok    cleanup complete: no namespaces, processes or files left

        """;

    [Fact]
    public async Task Tour_passes_every_step_and_leaves_only_the_recording()
    {
        var name = await LabProgram.CreateNameAsync();
        var recordDirectory = Directory.CreateTempSubdirectory("clarion-lab-record");
        try
        {
            var result = await LabProgram.RunAsync(name, "--once", "--record", recordDirectory.FullName);

            Assert.Equal(Golden, MaskOutput(result.Output, name));
            Assert.Equal(0, result.ExitCode);
            Assert.Equal("", await LabProgram.FindLeftoversAsync(name));
            Assert.Equal(
                [
                    "api-server.log", "bfdd.log", "bgpd.log", "controller.log", "events.jsonl", "gateway-proxy.log",
                    "speaker-n1.log", "speaker-n2.log", "speaker-n3.log", "web-n1.log", "web-n2.log", "web-n3.log",
                    "zebra.log",
                ],
                recordDirectory.EnumerateFiles().Select(file => file.Name).Order());
        }
        finally
        {
            recordDirectory.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task Without_root_the_tour_skips_stable_flows_and_passes_every_other_step()
    {
        var name = await LabProgram.CreateNameAsync();
        using var user = await UnprivilegedUser.CreateAsync();

        var result = await user.CreateLabCommand(name, "--once").RunAsync(TestContext.Current.CancellationToken);

        Assert.Equal("", result.Error);
        var expected = FlowStepRegex().Replace(Golden, "  skip  $1: needs root. To see it, run sudo ./clarion lab\n");
        // Whether FRR starts in a user namespace depends on its version.
        Assert.Equal(
            expected, MaskOutput(result.Output, name).Replace("the built-in router", "FRR", StringComparison.Ordinal));
        Assert.Equal(0, result.ExitCode);
        Assert.Equal("", await user.FindLeftoversAsync(name));
    }

    [Fact]
    public async Task Tour_uses_the_built_in_router_when_FRR_cannot_start_without_root()
    {
        const string BreakFrr = "[ ! -e /usr/lib/frr/bgpd ] || mount --bind /bin/false /usr/lib/frr/bgpd; exec \"$@\"";
        var name = await LabProgram.CreateNameAsync();
        using var user = await UnprivilegedUser.CreateAsync();
        var command = user.CreateLabCommand(name, "--once");
        await using var lab = (command with
        {
            Program = "unshare",
            Arguments = ["--mount", "sh", "-c", BreakFrr, "sh", command.Program, .. command.Arguments],
        }).Start();
        await Eventually.WaitUntilAsync(
            "the BGP step has finished", LabProgram.StartupTimeout,
            _ => Task.FromResult(lab.HasExited || lab.Output.Contains("with BGP:", StringComparison.Ordinal)),
            TestContext.Current.CancellationToken);

        await user.CreateLabCommand(name, "down").RunAsync(TestContext.Current.CancellationToken);
        var result = await lab.WaitAsync(TestContext.Current.CancellationToken);

        Assert.Contains(
            """
              ok    node unplugged, with BGP: all new connections succeed after N ms (target: N ms)
                      N connections to N.N.N.N through the built-in router: N to nN, N to nN, N to nN
            """,
            MaskOutput(result.Output, name), StringComparison.Ordinal);
        Assert.Equal("", await user.FindLeftoversAsync(name));
    }

    /// <summary>
    /// Masks the parts of the output that depend on the machine's speed: the numbers, and whether a step met its time
    /// target.
    /// </summary>
    private static string MaskOutput(string output, string name)
    {
        var withoutName = output.Replace($"'{name}'", "'NAME'", StringComparison.Ordinal);
        return DigitsRegex().Replace(SlowStepRegex().Replace(withoutName, "  ok    $1(target$2"), "N");
    }

    [GeneratedRegex(@"  ok    (router rehashes, with stable flows|one IP on all nodes):.*\n.*\n")]
    private static partial Regex FlowStepRegex();

    [GeneratedRegex(@"^  slow  (.*)\(MISSED target((?:.*\n)+?) {10}cause: .*\n", RegexOptions.Multiline)]
    private static partial Regex SlowStepRegex();

    [GeneratedRegex(@"[0-9]+")]
    private static partial Regex DigitsRegex();
}
