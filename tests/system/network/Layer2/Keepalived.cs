using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>Runs keepalived (VRRP) on a machine. By default, it takes 10.9.0.200 after half a second.</summary>
internal sealed class Keepalived : IAsyncDisposable
{
    private readonly DirectoryInfo folder;
    private readonly NamespacedProcess process;

    private Keepalived(DirectoryInfo folder, NamespacedProcess process)
    {
        this.folder = folder;
        this.process = process;
    }

    public static async Task<Keepalived> StartAsync(
        LabNode machine, string address = "10.9.0.200/24", string intervalSeconds = "0.1")
    {
        var folder = Directory.CreateTempSubdirectory("clarion-keepalived-");
        await File.WriteAllTextAsync($"{folder}/conf", $$"""
            global_defs {
              vrrp_version 3
            }
            vrrp_instance rival {
              interface eth0
              virtual_router_id 7
              priority 200
              advert_int {{intervalSeconds}}
              garp_master_delay 1
              virtual_ipaddress {
                {{address}}
              }
            }
            """);
        return new Keepalived(folder, machine.Start(
            $"keepalived --dont-fork --log-console --vrrp --use-file {folder}/conf --pid {folder}/pid "
            + $"--vrrp_pid {folder}/vrrp.pid"));
    }

    /// <summary>Stops keepalived gracefully, which releases the address.</summary>
    public Task StopAsync() => process.TerminateAsync();

    public async ValueTask DisposeAsync()
    {
        await process.DisposeAsync();
        folder.Delete(recursive: true);
    }
}
