using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Primitives;
using Clarion.Speaker;
using Clarion.Speaker.Observers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Inputs;

/// <summary>Tests the cost of <see cref="ConfigurationView"/>, which is measured in allocated bytes.</summary>
public sealed class ConfigurationViewTests
{
    /// <summary>The controller updates the counters in a pool's status for every new Service.</summary>
    [Fact]
    public async Task Status_update_of_a_pool_does_not_read_all_nodes_again()
    {
        const int NodeCount = 5000;
        var unusedServer = new ClientConfiguration { Server = new Uri("https://127.0.0.1:1") };
        await using var client = KubernetesClient.Connect(
            unusedServer, TimeProvider.System, NullLoggerFactory.Instance);
        var options = new SpeakerOptions(new NodeName("a"), "speaker-a", "metallb-system");
        var informers = new ClusterInformers(client, options, TimeProvider.System, NullLoggerFactory.Instance);
        using var view = new ConfigurationView(informers.Configuration, () => { });
        for (var i = 0; i < NodeCount; i++)
            informers.Nodes.Cache.Put(new Node { Metadata = new ObjectMeta { Name = $"n{i}" } });
        var pool = new IPAddressPool
        {
            Metadata = new ObjectMeta { Name = "pool", Generation = 1, ResourceVersion = "1" },
            Spec = new IPAddressPoolSpec { Addresses = ["10.0.0.0/24"] },
        };
        informers.Configuration.Pools.Cache.Put(pool);
        Assert.Single(view.Read().Pools);

        informers.Configuration.Pools.Cache.Put(pool with { Metadata = pool.Metadata with { ResourceVersion = "2" } });
        var before = GC.GetAllocatedBytesForCurrentThread();
        view.Read();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, NodeCount);
    }
}
