using Clarion.Linux.Links;
using Microsoft.Extensions.Logging;

namespace Clarion.Vip;

/// <summary>Starts the agent as soon as this node is in the subnet of the VIP's first address.</summary>
public static class VipStartup
{
    /// <summary>Runs until canceled, and then hands the VIP over.</summary>
    /// <param name="onValidated">Called after the key, the permissions and the ports have been checked.</param>
    /// <returns>Why the options do not work on this node, or null after a cancellation.</returns>
    /// <exception cref="IOException">The kernel rejected a change, or the node has a new address.</exception>
    public static async Task<string?> RunAsync(
        VipOptions options, TimeProvider time, ILoggerFactory loggers, Action onValidated,
        CancellationToken cancellationToken)
    {
        var address = options.Addresses[0];
        var error = VipKeyFile.Read(options, out var keys)
            ?? VipPreflight.CheckPermissionsAndPort(address.Family, options.GossipPort)
            ?? VipPreflight.CheckStatusPort(options.StatusPort);
        if (error is not null)
            return error;
        onValidated();

        while (!cancellationToken.IsCancellationRequested)
        {
            var problem = VipPreflight.ReadAddresses(out var table);
            var found = VipPreflight.FindInterface(table, address);
            problem ??= VipPreflight.CheckAddress(address, found, table, DefaultGateway.ReadAll());
            if (problem is not null)
                return DiagnosticText.Format(problem);
            if (found is { } local)
                await new VipAgent(options, local, keys, time, loggers).RunAsync(cancellationToken);
            else
                await WaitForSubnetAsync(options, time, loggers.CreateLogger<VipAgent>(), cancellationToken);
        }

        return null;
    }

    /// <summary>Serves the status meanwhile, which explains the wait and passes the liveness probe.</summary>
    private static async Task WaitForSubnetAsync(
        VipOptions options, TimeProvider time, ILogger logger, CancellationToken cancellationToken)
    {
        var address = options.Addresses[0];
        var reporter = new VipReporter(options, new NodeName(Environment.MachineName), time, logger);
        reporter.SetLocalProblems([VipPreflight.DescribeMissingSubnet(address)]);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var server = reporter.ServeAsync(() => null, stop.Token);
        while (!stop.IsCancellationRequested && VipPreflight.FindInterface(KernelAddressTable.Read(), address) is null)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), time, stop.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await stop.CancelAsync();
        await server;
    }
}
