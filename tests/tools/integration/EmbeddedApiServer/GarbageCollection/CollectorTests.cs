using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer;
using Clarion.EmbeddedApiServer.GarbageCollection;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Storage;
using Clarion.EmbeddedApiServer.Writes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.EmbeddedApiServer.GarbageCollection;

public sealed class CollectorTests
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(3);

    private readonly WritePathFixture server = new();

    [Fact]
    public void Deleted_namespace_and_its_objects_are_removed_after_the_grace_period()
    {
        server.Create(CoreKinds.ConfigMap, "a");
        server.Delete(CoreKinds.Namespace, "t");
        Collector.CollectNamespaces();
        Assert.NotNull(server.Find(CoreKinds.ConfigMap, "a"));
        server.Time.Advance(GracePeriod);
        Collector.CollectNamespaces();
        Assert.Null(server.Find(CoreKinds.ConfigMap, "a"));
        Assert.Null(server.Find(CoreKinds.Namespace, "t"));
    }

    [Fact]
    public void Deleted_namespace_remains_while_an_object_has_a_finalizer()
    {
        server.Create(
            CoreKinds.ConfigMap, "a", body => body["metadata"]!["finalizers"] = new JsonArray("test.io/hold"));
        server.Delete(CoreKinds.Namespace, "t");
        server.Time.Advance(GracePeriod);
        Collector.CollectNamespaces();
        Assert.True(server.Find(CoreKinds.ConfigMap, "a")!.Metadata.IsTerminating);
        var version = server.Store.Version;
        Collector.CollectNamespaces();
        Assert.Equal(version, server.Store.Version);
        server.Writer.Edit(
            server.Find(CoreKinds.ConfigMap, "a")!, body => body.GetOrAddMetadata().Remove("finalizers"));
        Collector.CollectNamespaces();
        Assert.Null(server.Find(CoreKinds.Namespace, "t"));
    }

    [Fact]
    public void Dependents_are_removed_when_their_owner_is_deleted()
    {
        var owner = server.Create(CoreKinds.ConfigMap, "owner");
        server.Create(CoreKinds.ConfigMap, "owned", SetOwner(owner));
        server.Create(CoreKinds.ConfigMap, "other");
        Collector.CollectDependents();
        Assert.NotNull(server.Find(CoreKinds.ConfigMap, "owned"));
        server.Delete(CoreKinds.ConfigMap, "owner");
        Collector.CollectDependents();
        Assert.Null(server.Find(CoreKinds.ConfigMap, "owned"));
        Assert.NotNull(server.Find(CoreKinds.ConfigMap, "other"));
    }

    [Fact]
    public void Dependent_is_kept_when_the_kind_of_its_owner_is_not_served()
    {
        server.Create(CoreKinds.ConfigMap, "owned", body => body["metadata"]!["ownerReferences"] = JsonNode.Parse(
            """[{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"r","uid":"u"}]"""));
        Collector.CollectDependents();
        Assert.NotNull(server.Find(CoreKinds.ConfigMap, "owned"));
    }

    [Fact]
    public void Foreground_deletion_removes_the_owner_after_its_dependents()
    {
        var owner = server.Create(CoreKinds.ConfigMap, "owner");
        server.Create(CoreKinds.ConfigMap, "owned", SetOwner(owner));
        server.Delete(CoreKinds.ConfigMap, "owner", DeleteOptions.Background with { PropagationPolicy = "Foreground" });
        Assert.NotNull(server.Find(CoreKinds.ConfigMap, "owner"));
        Collector.CollectDependents();
        Assert.Null(server.Find(CoreKinds.ConfigMap, "owned"));
        Assert.Null(server.Find(CoreKinds.ConfigMap, "owner"));
    }

    [Fact]
    public void Orphan_deletion_keeps_dependents_and_removes_their_owner_references()
    {
        var owner = server.Create(CoreKinds.ConfigMap, "owner");
        server.Create(CoreKinds.ConfigMap, "owned", SetOwner(owner));
        server.Delete(CoreKinds.ConfigMap, "owner", DeleteOptions.Background with { PropagationPolicy = "Orphan" });
        Collector.CollectDependents();
        Assert.Null(server.Find(CoreKinds.ConfigMap, "owner"));
        Assert.Empty(server.Find(CoreKinds.ConfigMap, "owned")!.Metadata.OwnerUids);
    }

    [Fact]
    public void Scheduled_Pod_is_removed_after_its_grace_period()
    {
        server.Create(CoreKinds.Pod, "p", body => body["spec"] = JsonNode.Parse(
            """{"nodeName":"n1","containers":[{"name":"c","image":"i"}]}"""));
        Assert.False(server.Delete(CoreKinds.Pod, "p").IsRemoved);
        server.Time.Advance(TimeSpan.FromSeconds(29));
        Collector.CollectPods();
        Assert.NotNull(server.Find(CoreKinds.Pod, "p"));
        server.Time.Advance(TimeSpan.FromSeconds(1));
        Collector.CollectPods();
        Assert.Null(server.Find(CoreKinds.Pod, "p"));
    }

    [Fact]
    public void Events_expire_after_an_hour()
    {
        server.Create(CoreKinds.Event, "e", body => body["involvedObject"] = new JsonObject
        {
            ["kind"] = "Service", ["namespace"] = "t", ["name"] = "s",
        });
        server.Time.Advance(TimeSpan.FromMinutes(59));
        Collector.CollectEvents();
        Assert.NotNull(server.Find(CoreKinds.Event, "e"));
        server.Time.Advance(TimeSpan.FromMinutes(1));
        Collector.CollectEvents();
        Assert.Null(server.Find(CoreKinds.Event, "e"));
    }

    private GarbageCollector Collector =>
        new GarbageCollector(
            server.Store, server.Writer, server.Deleter, server.Committer, server.Time, NullLogger.Instance);

    private static Action<JsonObject> SetOwner(StoredObject owner) => body =>
        body["metadata"]!["ownerReferences"] = new JsonArray(new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "ConfigMap",
            ["name"] = owner.Name,
            ["uid"] = owner.Metadata.Uid,
        });
}
