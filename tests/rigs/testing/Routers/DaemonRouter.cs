using Clarion.Testing.Processes;

namespace Clarion.Testing.Routers;

/// <summary>A router that runs a single BGP daemon and queries it with the daemon's CLI.</summary>
/// <param name="networkNamespace">The network namespace to run in.</param>
/// <param name="daemon">The commands that start and control the daemon.</param>
public sealed class DaemonRouter(string networkNamespace, BgpDaemon daemon) : Router(networkNamespace)
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-router-");
    private RunningCommand? daemonProcess;

    public override string ErrorLogPattern => daemon.ErrorLogPattern;

    public override async Task StartAsync(string configuration, CancellationToken cancellation)
    {
        var file = $"{folder}/conf";
        await File.WriteAllTextAsync(file, daemon.AdaptConfiguration(configuration, folder.FullName), cancellation);
        // OpenBGPD rejects a configuration file that other users can read.
        await new Command("chmod", ["600", file]).RunOrThrowAsync(cancellation);
        if (daemonProcess is not null)
            await daemonProcess.DisposeAsync();
        daemonProcess = CreateCommand("env", daemon.StartCommand(folder.FullName)).Start();
    }

    public override Task RequestRouteRefreshAsync(string neighbor, CancellationToken cancellation) =>
        CreateCommand("env", daemon.RouteRefreshCommand(folder.FullName, neighbor)).RunOrThrowAsync(cancellation);

    public override Task ResetAsync(string neighbor, CancellationToken cancellation) =>
        CreateCommand("env", daemon.ResetCommand(folder.FullName, neighbor)).RunOrThrowAsync(cancellation);

    public override Task<string> ReadLogAsync(CancellationToken cancellation) =>
        Task.FromResult(daemonProcess!.Output + daemonProcess.Error);

    public override async Task<string> ShowRoutesAsync(CancellationToken cancellation)
    {
        var output = "";
        foreach (var command in daemon.ShowRoutesCommands(folder.FullName))
            output += (await CreateCommand("env", command).RunAsync(cancellation)).Output;
        return output;
    }

    public override async ValueTask DisposeAsync()
    {
        if (daemonProcess is not null)
            await daemonProcess.DisposeAsync();
        folder.Delete(recursive: true);
    }
}

/// <summary>
/// Describes how to run a BGP daemon. Each function takes the daemon's directory, which contains the configuration file
/// <c>conf</c>.
/// </summary>
/// <param name="StartCommand">Returns the command line that runs the daemon in the foreground.</param>
/// <param name="ShowRoutesCommands">Returns the command lines that print the daemon's routes.</param>
public sealed record BgpDaemon(
    string Name, Func<string, string[]> StartCommand, Func<string, IEnumerable<string[]>> ShowRoutesCommands)
{
    /// <summary>
    /// Adds the settings that tests need to a configuration. It takes the configuration and the directory.
    /// </summary>
    public Func<string, string, string> AdaptConfiguration { get; init; } = (configuration, _) => configuration;

    /// <summary>
    /// Returns the command line that requests a route refresh. It takes the directory and the neighbor's address.
    /// </summary>
    public Func<string, string, string[]> RouteRefreshCommand { get; init; } = (_, _) =>
        throw new NotSupportedException();

    /// <summary>
    /// Returns the command line that resets a session with the reason "maintenance". It takes the directory and the
    /// neighbor's address.
    /// </summary>
    public required Func<string, string, string[]> ResetCommand { get; init; }

    /// <inheritdoc cref="Router.ErrorLogPattern"/>
    public string ErrorLogPattern { get; init; } = "";

    public static BgpDaemon Bird { get; } = new(
        "bird",
        folder => ["bird", "-f", "-c", $"{folder}/conf", "-s", $"{folder}/socket", "-P", $"{folder}/pid"],
        folder => [["birdc", "-s", $"{folder}/socket", "show", "route", "all"]])
    {
        AdaptConfiguration = (configuration, _) => $"log stderr all;\n{configuration}",
        RouteRefreshCommand = (folder, _) => ["birdc", "-s", $"{folder}/socket", "reload", "in", "all"],
        ResetCommand = (folder, _) => ["birdc", "-s", $"{folder}/socket", "restart \"dyn*\" \"maintenance\""],
        // Ignore the warning that BIRD's own interface has no link-local address during the first second.
        ErrorLogPattern = "<(?!INFO|TRACE|WARN> .*: Missing link-local address)",
    };

    public static BgpDaemon GoBgp { get; } = new(
        "gobgp",
        folder => ["gobgpd", "-f", $"{folder}/conf", "--api-hosts", "127.0.0.1:50051", "--pprof-disable"],
        _ => [["gobgp", "global", "rib", "-a", "ipv4"], ["gobgp", "global", "rib", "-a", "ipv6"]])
    {
        ResetCommand = (_, neighbor) => ["gobgp", "neighbor", neighbor, "reset", "--reason", "maintenance"],
        ErrorLogPattern = "\"level\":\"(?!info|debug)",
    };

    public static BgpDaemon OpenBgpd { get; } = new(
        "openbgpd",
        // OpenBGPD's child processes chroot into this directory.
        folder => ["sh", "-c", $"mkdir -p /run/openbgpd; exec /usr/sbin/bgpd -d -f {folder}/conf"],
        folder => [["bgpctl", "-s", $"{folder}/socket", "show", "rib", "detail"]])
    {
        AdaptConfiguration = (configuration, folder) => $"socket \"{folder}/socket\"\n{configuration}",
        RouteRefreshCommand = (folder, neighbor) =>
            ["bgpctl", "-s", $"{folder}/socket", "neighbor", neighbor, "refresh"],
        ResetCommand = (folder, neighbor) =>
            ["bgpctl", "-s", $"{folder}/socket", "neighbor", neighbor, "clear", "maintenance"],
        // OpenBGPD's log has no severity levels.
        ErrorLogPattern = @"neighbor \S+: (?!state change|(received|sending) IPv. unicast EOR)",
    };

    /// <summary>
    /// ExaBGP, with a helper process that writes received updates to one file and reads commands for ExaBGP from
    /// another. ExaBGP does not log neighbor errors.
    /// </summary>
    public static BgpDaemon ExaBgp { get; } = new(
        "exabgp",
        folder =>
        [
            "exabgp.daemon.user=root", "exabgp.api.cli=false", "exabgp.tcp.bind=0.0.0.0 ::", "exabgp.tcp.port=179",
            "exabgp", $"{folder}/conf",
        ],
        folder => [["cat", $"{folder}/received"]])
    {
        AdaptConfiguration = (configuration, folder) =>
            $"process received {{ run /bin/sh -c \": > {folder}/commands && tail -f {folder}/commands & "
            + $"exec tee {folder}/received > /dev/null\"; encoder json; }}\n"
            + $"{configuration.TrimEnd()[..^1]} capability {{ route-refresh; }} "
            + "api { processes [received]; neighbor-changes; receive { parsed; update; } }\n}\n",
        RouteRefreshCommand = (folder, neighbor) =>
            ["sh", "-c", $"echo neighbor {neighbor} announce route-refresh ipv4 unicast >> {folder}/commands"],
        ResetCommand = (folder, neighbor) => ["sh", "-c", $"echo neighbor {neighbor} teardown 4 >> {folder}/commands"],
    };
}
