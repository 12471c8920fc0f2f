using Clarion.Lab.Networks;
using Clarion.Lab.Objects;
using Clarion.Lab.Processes;

namespace Clarion.Lab.Routing;

/// <summary>Runs FRR on the lab's router.</summary>
internal static class FrrDaemons
{
    private const string DaemonFolder = "/usr/lib/frr";

    private static readonly string Configuration = $"""
        router bgp {Manifests.RouterAsn}
         no bgp ebgp-requires-policy
         neighbor NODES peer-group
         neighbor NODES remote-as {Manifests.NodesAsn}
         neighbor NODES passive
         neighbor NODES bfd
         bgp listen range 10.0.0.0/24 peer-group NODES
         address-family ipv4 unicast
          maximum-paths {LabOptions.MaxNodes}

        """;

    public static bool AreInstalled => File.Exists($"{DaemonFolder}/bgpd");

    /// <summary>Starts zebra, bfdd and bgpd. They are killed when the router's namespace is removed.</summary>
    /// <param name="folder">The lab folder, which holds the logs and the sockets for <c>vtysh --vty_socket</c>.</param>
    public static async Task StartAsync(Machine router, LabFolder folder)
    {
        var stateFolder = Directory.CreateDirectory(folder.FrrFolder).FullName;
        await File.WriteAllTextAsync($"{stateFolder}/bgpd.conf", Configuration);
        // Start zebra first, because a daemon that cannot reach zebra waits 10 seconds before it retries.
        foreach (var (name, options) in new (string, string[])[]
        {
            ("zebra", ["--config_file", "/dev/null"]),
            ("bfdd", ["--config_file", "/dev/null", "--bfdctl", $"{stateFolder}/bfdd.sock"]),
            ("bgpd", ["--config_file", $"{stateFolder}/bgpd.conf"]),
        })
        {
            await Tool.RunAsync(router.WrapCommand([
                "env", ProcessMarker.Create(folder.Name),
                $"{DaemonFolder}/{name}", "--daemon", "--pid_file", $"{stateFolder}/{name}.pid", "--socket",
                $"{stateFolder}/zserv",
                "--vty_socket", stateFolder, "--vty_port", "0", "--log", $"file:{folder.GetLogPath(name)}",
                // Run as root, because only root can access the folder. FRR also requires the frrvty group.
                "--user", "root", "--group", "frrvty", .. options,
            ]));
        }
    }
}
