using System.Text.Json.Nodes;

namespace Clarion.Soak;

/// <summary>Creates or deletes a random Service every second, and checks that no two Services share an IP.</summary>
internal sealed class ServiceChurn(ApiSession api, int seed)
{
    /// <summary>The number of Service names. Names are reused, and about half of them exist at any time.</summary>
    private const int NameCount = 40;

    private readonly Random random = new(seed);
    private readonly HashSet<string> existingNames = [];

    public int ChangeCount { get; private set; }

    /// <summary>Gets the IPs that were ever in the status of two Services at the same time.</summary>
    public HashSet<string> DuplicateAddresses { get; } = [];

    /// <summary>Runs until the given task has completed.</summary>
    public async Task RunDuringAsync(Task other, CancellationToken cancellation)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), TimeProvider.System);
        while (!other.IsCompleted && await timer.WaitForNextTickAsync(cancellation))
        {
            var name = $"churn-{random.Next(NameCount)}";
            if (existingNames.Add(name))
            {
                await api.CreateServiceAsync(name, address: null, allocateNodePorts: false, cancellation);
            }
            else
            {
                existingNames.Remove(name);
                await api.DeleteServiceAsync(name, cancellation);
            }

            ChangeCount++;
            await FindDuplicatesAsync(cancellation);
        }
    }

    private async Task FindDuplicatesAsync(CancellationToken cancellation)
    {
        var services = await api.GetAsync($"api/v1/namespaces/{ApiSession.Namespace}/services", cancellation);
        var addresses = services["items"]!.AsArray()
            .SelectMany(service => service!["status"]?["loadBalancer"]?["ingress"] as JsonArray ?? [])
            .Select(ingress => (string)ingress!["ip"]!);
        foreach (var (address, count) in addresses.CountBy(address => address))
        {
            if (count > 1 && DuplicateAddresses.Add(address))
                await Console.Error.WriteLineAsync(
                    $"VIOLATION: {count} Services have the IP {address}", CancellationToken.None);
        }
    }
}
