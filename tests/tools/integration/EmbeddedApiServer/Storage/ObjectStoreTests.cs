using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Storage;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Storage;

public sealed class ObjectStoreTests
{
    private readonly ObjectStore store = new(100);

    [Fact]
    public void All_resources_share_one_resourceVersion_sequence()
    {
        var first = Put("a");
        var second = store.Put(CoreKinds.Secret, TestObjects.CreateConfigMap("b"));
        Assert.Equal(101, first.ResourceVersion);
        Assert.Equal(102, second.ResourceVersion);
        Assert.Equal("102", (string?)second.Parse()["metadata"]!["resourceVersion"]);
        Assert.Equal(102, store.Version);
    }

    [Fact]
    public void Label_keys_are_not_interned()
    {
        var content = TestObjects.CreateConfigMap("a");
        var key = new string('k', 40) + store.Version;
        content["metadata"]!["labels"] = new JsonObject { [key] = "v" };
        Assert.Equal("v", store.Put(CoreKinds.ConfigMap, content).Metadata.GetLabel(key));
        Assert.Null(string.IsInterned(key));
    }

    [Fact]
    public void List_is_sorted_in_byte_order()
    {
        foreach (var name in new[] { "p05", "p015", "p01", "P1" })
            Put(name);
        store.Put(CoreKinds.ConfigMap, TestObjects.CreateConfigMap("z", "a"));
        Assert.Equal(["a/z", "t/P1", "t/p01", "t/p015", "t/p05"], GetKeys(store.List(CoreKinds.ConfigMap)));
    }

    [Fact]
    public void List_at_an_earlier_version_returns_the_state_at_that_version()
    {
        Put("a", "old");
        var toRemove = Put("gone");
        var earlierVersion = store.Version;
        Put("a", "new");
        Put("b");
        store.Remove(toRemove);
        var state = store.ListAt(CoreKinds.ConfigMap, earlierVersion)!;
        Assert.Equal(earlierVersion, state.Version);
        Assert.Equal(["t/a", "t/gone"], GetKeys(state));
        Assert.Equal("old", TestObjects.GetValue(state.Objects[0]));
        Assert.Equal(toRemove.ResourceVersion, state.Objects[1].ResourceVersion);
        Assert.Equal(["t/a", "t/b"], GetKeys(store.List(CoreKinds.ConfigMap)));
    }

    [Fact]
    public void Removal_has_a_new_resourceVersion_and_the_last_content()
    {
        var created = Put("a", "last");
        var removed = store.Remove(created);
        Assert.Equal(created.ResourceVersion + 1, removed.ResourceVersion);
        Assert.Equal("last", TestObjects.GetValue(removed));
        Assert.Null(store.Find(CoreKinds.ConfigMap, "t", "a"));
        var change = store.GetChangesAfter(CoreKinds.ConfigMap, created.ResourceVersion).Changes!.Single();
        Assert.Equal(ChangeType.Deleted, change.Type);
        Assert.Equal(created.ResourceVersion, change.Previous!.ResourceVersion);
    }

    [Fact]
    public void Versions_before_the_initial_version_are_unavailable()
    {
        Put("a");
        Assert.Null(store.ListAt(CoreKinds.ConfigMap, 99));
        Assert.Null(store.GetChangesAfter(CoreKinds.ConfigMap, 99).Changes);
        Assert.Equal(100, store.GetChangesAfter(CoreKinds.ConfigMap, 99).OldestVersion);
        Assert.Empty(store.ListAt(CoreKinds.ConfigMap, 100)!.Objects);
    }

    [Fact]
    public void Compaction_expires_old_versions_only_for_resources_that_changed()
    {
        Put("a");
        var before = store.Version;
        Put("a", "2");
        store.Compact();
        Assert.Null(store.GetChangesAfter(CoreKinds.ConfigMap, before).Changes);
        Assert.NotNull(store.GetChangesAfter(CoreKinds.ConfigMap, before + 1).Changes);
        Assert.NotNull(store.GetChangesAfter(CoreKinds.Secret, before).Changes);
    }

    [Fact]
    public async Task Waiter_is_woken_only_by_a_change_to_its_resource()
    {
        var changeSignal = store.GetChangesAfter(CoreKinds.ConfigMap, store.Version).MoreAvailable;
        store.Put(CoreKinds.Secret, TestObjects.CreateConfigMap("a"));
        Assert.False(changeSignal.IsCompleted);
        Put("a");
        await changeSignal.WaitAsync(
            TimeSpan.FromSeconds(10), TimeProvider.System, TestContext.Current.CancellationToken);
    }

    [Fact]
    public void Both_Event_API_groups_share_their_objects()
    {
        store.Put(CoreKinds.Event, TestObjects.CreateConfigMap("e"));
        Assert.Equal(["t/e"], GetKeys(store.List(CoreKinds.EventsV1Event)));
    }

    private StoredObject Put(string name, string value = "1") =>
        store.Put(CoreKinds.ConfigMap, TestObjects.CreateConfigMap(name, value: value));

    private static IEnumerable<string> GetKeys(ListSnapshot snapshot) => snapshot.Objects.Select(stored => stored.Key);
}
