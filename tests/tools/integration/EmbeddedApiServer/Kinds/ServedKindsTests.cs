using Clarion.EmbeddedApiServer.Kinds;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Kinds;

public sealed class ServedKindsTests
{
    [Fact]
    public void Every_resource_that_Clarion_reads_is_served_under_the_same_name()
    {
        foreach (var (group, version, kind, plural, isNamespaced) in GetClarionKinds())
        {
            var servedKind = ServedKinds.Find(group, version, plural);
            Assert.NotNull(servedKind);
            Assert.Equal((kind, isNamespaced), (servedKind.Kind, servedKind.IsNamespaced));
        }
    }

    [Theory]
    [InlineData("", "v1", "foos")]
    [InlineData("", "v2", "services")]
    [InlineData("apps", "v1", "deployments")]
    public void Find_returns_null_for_a_resource_that_is_not_served(string group, string version, string plural) =>
        Assert.Null(ServedKinds.Find(group, version, plural));

    [Fact]
    public void API_versions_of_a_resource_share_their_storage()
    {
        var peers = ServedKinds.All.Where(kind => kind.Plural == "bgppeers").ToList();
        Assert.Equal(["v1beta2", "v1beta1"], peers.Select(kind => kind.Version));
        Assert.Single(peers.Select(kind => kind.StorageKey).Distinct());
        Assert.NotNull(peers[1].DeprecationWarning);
        Assert.Equal(CoreKinds.Event.StorageKey, CoreKinds.EventsV1Event.StorageKey);
    }

    [Fact]
    public void MetalLB_resources_have_a_status_subresource_and_a_generation() =>
        Assert.All(ServedKinds.All.Where(kind => kind is { IsCustom: true, Group: "metallb.io" }), kind =>
            Assert.True(kind is
            {
                HasStatus: true,
                HasGeneration: true,
                AllowsUnconditionalUpdate: false,
                IsNamespaced: true,
            }));

    private static (string Group, string Version, string Kind, string Plural, bool Namespaced)[] GetClarionKinds() =>
    [
        Describe(Clarion.Api.Kinds.Service), Describe(Clarion.Api.Kinds.Node), Describe(Clarion.Api.Kinds.Namespace),
        Describe(Clarion.Api.Kinds.Pod), Describe(Clarion.Api.Kinds.ConfigMap), Describe(Clarion.Api.Kinds.Event),
        Describe(Clarion.Api.Kinds.EndpointSlice), Describe(Clarion.Api.Kinds.Lease),
        Describe(Clarion.Api.Kinds.IPAddressPool),
        Describe(Clarion.Api.Kinds.L2Advertisement), Describe(Clarion.Api.Kinds.BgpAdvertisement),
        Describe(Clarion.Api.Kinds.BgpPeer),
        Describe(Clarion.Api.Kinds.ServiceL2Status),
        Describe(Clarion.Api.Kinds.SpeakerReport),
    ];

    private static (string Group, string Version, string Kind, string Plural, bool Namespaced) Describe<T>(
        Clarion.Api.Meta.ObjectKind<T> kind)
        where T : Clarion.Api.Meta.IObject => (kind.Group, kind.Version, kind.Kind, kind.Plural, kind.IsNamespaced);
}
