using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Clarion.Api;
using Clarion.Api.Meta;

namespace Clarion.Tests.Unit.Api;

/// <summary>
/// Tests that absent or null JSON fields deserialize to their defaults, so that required properties are never null.
/// </summary>
public sealed class AbsentFieldTests
{
    private const string MetadataOnlyJson = """{"metadata":{"name":"x"}}""";

    [Fact]
    public void Missing_spec_and_status_deserialize_as_empty_objects()
    {
        Assert.Equal(new(), Read(Kinds.L2Advertisement.Json, MetadataOnlyJson).Spec);
        Assert.Equal(new(), Read(Kinds.IPAddressPool.Json, MetadataOnlyJson).Spec);
        Assert.Equal(new(), Read(Kinds.BgpAdvertisement.Json, MetadataOnlyJson).Spec);
        Assert.Equal(new(), Read(Kinds.BgpPeer.Json, MetadataOnlyJson).Spec);
        Assert.Equal(new(), Read(Kinds.Pod.Json, MetadataOnlyJson).Spec);
        Assert.Equal(new(), Read(Kinds.Pod.Json, MetadataOnlyJson).Status);
        Assert.Equal(new(), Read(Kinds.Node.Json, MetadataOnlyJson).Status);
        Assert.Equal(new(), Read(Kinds.Lease.Json, MetadataOnlyJson).Spec);
        Assert.Equal(new(), Read(Kinds.Service.Json, MetadataOnlyJson).Spec);
        Assert.Equal(new(), Read(Kinds.Service.Json, MetadataOnlyJson).Status.LoadBalancer);
        Assert.Equal(new(), Read(Kinds.Service.Json, """{"metadata":{"name":"x"},"status":{}}""").Status.LoadBalancer);
    }

    [Fact]
    public void Null_fields_deserialize_like_absent_fields()
    {
        const string NullFieldsJson = """{"metadata":null,"spec":null,"status":null}""";

        Assert.Equal("", Read(Kinds.Service.Json, NullFieldsJson).Metadata.Name);
        Assert.Equal(new(), Read(Kinds.Service.Json, NullFieldsJson).Spec);
        Assert.Equal(new(), Read(Kinds.L2Advertisement.Json, NullFieldsJson).Spec);
    }

    [Fact]
    public void Missing_nested_fields_and_list_items_deserialize_to_defaults()
    {
        var spec = Read(Kinds.L2Advertisement.Json, """
            {"spec":{"preferredNodeSelectors":[{"weight":1}],"nodeSelectors":[{"matchExpressions":[{"values":["a"]}]}]}}
            """).Spec;
        Assert.Equal(new LabelSelector(), spec.PreferredNodeSelectors![0].Preference);
        var expression = spec.NodeSelectors![0].MatchExpressions![0];
        Assert.Equal(("", ""), (expression.Key, expression.Operator));
        Assert.Empty(Read(Kinds.Service.ListJson, "{}").Items);
        Assert.Equal(new ListMeta(), Read(Kinds.Service.ListJson, "{}").Metadata);
        Assert.Equal("metallb.io/v1beta1", Read(Kinds.ServiceL2Status.Json, "{}").ApiVersion);
    }

    private static T Read<T>(JsonTypeInfo<T> typeInfo, string text) => JsonSerializer.Deserialize(text, typeInfo)!;
}
