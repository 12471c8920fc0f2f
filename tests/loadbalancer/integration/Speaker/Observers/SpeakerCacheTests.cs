using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Discovery;
using Clarion.Inputs;

namespace Clarion.Tests.Integration.Speaker.Observers;

/// <summary>Tests the compact forms in which a speaker caches objects.</summary>
public sealed class SpeakerCacheTests
{
    [Fact]
    public void Ready_endpoints_on_the_same_node_share_one_instance_and_give_the_same_facts()
    {
        var compactor = new ObjectCompactor();
        var slices = Enumerable.Range(0, 100).Select(ParseSlice).ToList();
        var compacted = slices.ConvertAll(compactor.Compact);

        Assert.Single(compacted.Select(slice => slice.Endpoints![0]).Distinct(ReferenceEqualityComparer.Instance));
        // The speaker probes terminating endpoints, so they keep their addresses.
        Assert.Equal(["10.0.1.7"], compacted[7].Endpoints![1].Addresses!);
        Assert.Equal(slices.ConvertAll(FactsReader.Read), compacted.ConvertAll(FactsReader.Read));
    }

    [Fact]
    public void Stable_flows_keep_the_addresses_and_ports_of_endpoints()
    {
        var slice = new ObjectCompactor { KeepsPodAddresses = true }.Compact(ParseSlice(7));

        Assert.Equal(["10.0.0.7", "10.0.1.7"], slice.Endpoints!.SelectMany(endpoint => endpoint.Addresses!));
        Assert.Equal(80, Assert.Single(slice.Ports!).Port);
    }

    private static EndpointSlice ParseSlice(int i) => JsonSerializer.Deserialize($$$"""
        {"metadata":{"name":"s{{{i}}}-1","labels":{"kubernetes.io/service-name":"s{{{i}}}"}},"ports":[{"port":80}],
         "endpoints":[{"addresses":["10.0.0.{{{i}}}"],"nodeName":"a","conditions":{"ready":true}},
                      {"addresses":["10.0.1.{{{i}}}"],"nodeName":"a","conditions":{"ready":false,"serving":true}}]}
        """, Kinds.EndpointSlice.Json)!;
}
