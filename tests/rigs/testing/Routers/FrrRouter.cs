using System.Globalization;
using System.Text.RegularExpressions;
using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;

namespace Clarion.Testing.Routers;

/// <summary>A router that runs FRR's zebra, bfdd and bgpd.</summary>
public sealed partial class FrrRouter(string networkNamespace) : Router(networkNamespace)
{
    private const string DaemonFolder = "/usr/lib/frr";

    public override string ErrorLogPattern => "(warnings|errors|critical|alerts|emergencies): BGP";

    private string ConfigFolder => $"/etc/frr/{NetworkNamespace}";

    private string StateFolder => $"/var/run/frr/{NetworkNamespace}";

    public override async Task StartAsync(string configuration, CancellationToken cancellation)
    {
        await StopAsync(cancellation);
        Directory.CreateDirectory(ConfigFolder);
        Directory.CreateDirectory(StateFolder);
        await File.WriteAllTextAsync($"{ConfigFolder}/vtysh.conf", "", cancellation);
        await File.WriteAllTextAsync(
            $"{ConfigFolder}/frr.conf", $"log file {StateFolder}/log\nlog record-priority\n{configuration}",
            cancellation);
        await new Command("chown", ["-R", "frr:frr", ConfigFolder, StateFolder]).RunOrThrowAsync(cancellation);
        foreach (var daemon in new[] { "zebra", "bfdd", "bgpd" })
        {
            await CreateCommand(
                $"{DaemonFolder}/{daemon}", "-d", "-N", NetworkNamespace, "-f", "/dev/null", "-A", "127.0.0.1")
                .RunOrThrowAsync(cancellation);
        }

        await CreateCommand("vtysh", "-N", NetworkNamespace, "-b").RunOrThrowAsync(cancellation);
    }

    public override async Task<string> ShowRoutesAsync(CancellationToken cancellation) =>
        await RunCommandAsync("show bgp ipv4 unicast json detail", cancellation)
        + await RunCommandAsync("show bgp ipv6 unicast json detail", cancellation);

    public override Task RequestRouteRefreshAsync(string neighbor, CancellationToken cancellation) =>
        RunCommandAsync($"clear bgp {neighbor} soft in", cancellation);

    public override Task ResetAsync(string neighbor, CancellationToken cancellation) =>
        RunCommandAsync($"clear bgp {neighbor}", cancellation);

    public override Task<string> ReadLogAsync(CancellationToken cancellation) =>
        File.ReadAllTextAsync($"{StateFolder}/log", cancellation);

    /// <summary>Returns the sum of a numeric field over all neighbors.</summary>
    /// <param name="command">A vtysh command that prints JSON.</param>
    /// <param name="field">The name of the JSON field.</param>
    public async Task<int> SumAsync(string command, string field, CancellationToken cancellation) =>
        Regex.Matches(await RunCommandAsync(command, cancellation), $"\"{field}\": ?([0-9]+)")
            .Sum(match => int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture));

    /// <summary>Runs vtysh commands and returns their output.</summary>
    public Task<string> RunVtyshAsync(CancellationToken cancellation, params string[] commands) => CreateCommand(
        "vtysh", ["-N", NetworkNamespace, .. commands.SelectMany(command => new[] { "-c", command })])
        .RunOrThrowAsync(cancellation);

    /// <summary>Returns the sorted next hops of the kernel's BGP route for a prefix.</summary>
    public async Task<IReadOnlyList<string>> GetNextHopsAsync(string prefix, CancellationToken cancellation)
    {
        var family = prefix.Contains(':', StringComparison.Ordinal) ? "-6" : "-4";
        var routes = await CreateCommand("ip", family, "route", "show", "exact", prefix, "proto", "bgp")
            .RunOrThrowAsync(cancellation);
        return [.. NextHopRegex().Matches(routes).Select(match => match.Groups[1].Value).Order(StringComparer.Ordinal)];
    }

    /// <summary>Starts a command that prints a line whenever a kernel route is added, changed or removed.</summary>
    public RunningCommand WatchRoutes() => CreateCommand("ip", "monitor", "route").Start();

    public override async ValueTask DisposeAsync()
    {
        await StopAsync(CancellationToken.None);
        foreach (var folder in new[] { ConfigFolder, StateFolder }.Where(Directory.Exists))
            Directory.Delete(folder, recursive: true);
    }

    private Task<string> RunCommandAsync(string command, CancellationToken cancellation) =>
        RunVtyshAsync(cancellation, command);

    /// <summary>
    /// Stops the daemons, including any that a crashed run left behind. It waits for their exit, because a daemon that
    /// is still shutting down occupies its ports and can remove the routes of its successor.
    /// </summary>
    private async Task StopAsync(CancellationToken cancellation)
    {
        if (!Directory.Exists(StateFolder))
            return;
        var processIds = new List<string>();
        foreach (var file in Directory.GetFiles(StateFolder, "*.pid"))
        {
            var processId = (await File.ReadAllTextAsync(file, cancellation)).Trim();
            await new Command("kill", [processId]).RunAsync(cancellation);
            File.Delete(file);
            processIds.Add(processId);
        }

        await Eventually.WaitUntilAsync(
            $"the FRR daemons of {NetworkNamespace} have exited", TimeSpan.FromSeconds(60),
            _ => Task.FromResult(processIds.FindAll(IsDaemonRunning)), running => running.Count == 0, cancellation);
    }

    /// <summary>The command line of a process that has exited is empty or missing.</summary>
    private static bool IsDaemonRunning(string processId)
    {
        try
        {
            return File.ReadAllText($"/proc/{processId}/cmdline").StartsWith(DaemonFolder, StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    }

    [GeneratedRegex(@"via (?:inet6 )?(\S+)")]
    private static partial Regex NextHopRegex();
}
