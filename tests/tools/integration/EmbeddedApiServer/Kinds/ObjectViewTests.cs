using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Kinds;

public sealed class ObjectViewTests
{
    [Fact]
    public void Event_fields_are_renamed_in_the_events_API_group()
    {
        var stored = ParseJson(
            """{"apiVersion":"v1","message":"m","involvedObject":{"name":"s"},"count":2,"reason":"R"}""");
        var view = VersionConverter.ToVersion(CoreKinds.EventsV1Event, stored);
        JsonAssert.Equal(
            """
            {"apiVersion":"events.k8s.io/v1","note":"m","regarding":{"name":"s"},"deprecatedCount":2,"reason":"R"}
            """,
            view);
        Assert.Equal(
            stored.ToJsonString(), VersionConverter.ToStorageVersion(CoreKinds.EventsV1Event, view).ToJsonString());
    }

    [Fact]
    public void BGPPeer_conversion_changes_only_the_apiVersion()
    {
        var stored = ParseJson("""{"apiVersion":"metallb.io/v1beta1","spec":{"peerASN":1}}""");
        var newerVersion = ServedKinds.Find("metallb.io", "v1beta2", "bgppeers")!;
        JsonAssert.Equal(
            """{"apiVersion":"metallb.io/v1beta2","spec":{"peerASN":1}}""",
            VersionConverter.ToVersion(newerVersion, stored));
        Assert.Equal("""{"apiVersion":"metallb.io/v1beta1","spec":{"peerASN":1}}""", stored.ToJsonString());
    }

    [Fact]
    public void Object_in_its_storage_version_is_not_copied()
    {
        var stored = ParseJson("""{"apiVersion":"v1"}""");
        Assert.Same(stored, VersionConverter.ToVersion(CoreKinds.Service, stored));
        Assert.Same(stored, VersionConverter.ToStorageVersion(CoreKinds.Service, stored));
    }

    private static JsonObject ParseJson(string text) => JsonNode.Parse(text)!.AsObject();
}
