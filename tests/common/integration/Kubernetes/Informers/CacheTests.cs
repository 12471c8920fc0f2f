using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Kubernetes.Informers;

namespace Clarion.Tests.Integration.Kubernetes.Informers;

public sealed class CacheTests
{
    private readonly InformerCache<ConfigMap> cache = new(Kinds.ConfigMap);

    [Fact]
    public void Relist_removes_objects_that_it_does_not_contain()
    {
        Relist(CreateConfigMap("a", 1), CreateConfigMap("b", 1));
        Relist(CreateConfigMap("b", 1), CreateConfigMap("c", 2));
        Assert.Equal(["b", "c"], GetNames());
    }

    [Fact]
    public void Abandoned_relist_does_not_remove_objects()
    {
        Relist(CreateConfigMap("a", 1), CreateConfigMap("b", 1));
        cache.BeginRelist();
        cache.Put(CreateConfigMap("c", 2));
        cache.AbortRelist();
        cache.CompleteRelist();
        Assert.Equal(["a", "b", "c"], GetNames());
    }

    [Fact]
    public void Restored_snapshot_applies_only_until_the_first_list_completes()
    {
        cache.AddIndex("value", map => map.Data?.GetValueOrDefault("v"));
        cache.BeginRelist();
        cache.Put(CreateConfigMap("b", 2));
        cache.Restore([CreateConfigMap("a", 1), CreateConfigMap("b", 1)]);
        Assert.True(cache.Synced.IsCompleted);
        Assert.Equal(["a"], FindByValue("1"));
        cache.CompleteRelist();
        cache.Restore([CreateConfigMap("c", 1)]);
        Assert.Equal(["b"], GetNames());
    }

    [Fact]
    public void Object_deleted_during_a_relist_is_removed()
    {
        cache.BeginRelist();
        cache.Put(CreateConfigMap("a", 1));
        cache.Remove(CreateConfigMap("a", 2).Metadata.Key);
        cache.CompleteRelist();
        Assert.Empty(GetNames());
    }

    [Fact]
    public void Relist_reports_a_change_only_when_content_differs_at_the_same_resource_version()
    {
        Relist(CreateConfigMap("a", 5));
        using var subscription = cache.Subscribe(() => { });
        Assert.True(subscription.TryTake(out _));

        Relist(CreateConfigMap("a", 5));
        Assert.False(subscription.TryTake(out _));

        var restored = CreateConfigMap("a", 5) with { Data = new Dictionary<string, string> { ["v"] = "other" } };
        Relist(restored);
        Assert.True(subscription.TryTake(out var change));
        Assert.Same(restored, change.After);
    }

    [Fact]
    public void Fields_dropped_by_a_transform_are_not_stored_and_cause_no_change()
    {
        cache.SetTransform(map => map with { Data = null });
        Relist(CreateConfigMap("a", 5));
        using var subscription = cache.Subscribe(() => { });
        Assert.True(subscription.TryTake(out var change));
        Assert.Null(change.After!.Data);

        Relist(CreateConfigMap("a", 5));
        Assert.False(subscription.TryTake(out _));
    }

    [Fact]
    public void Store_held_by_a_reader_is_immutable()
    {
        Relist(CreateConfigMap("a", 1));
        var heldStore = cache.Store;
        Relist(CreateConfigMap("b", 2));
        Assert.Equal(1, heldStore.Count);
        Assert.True(heldStore.TryGet(new Api.Meta.ObjectKey("t", "a"), out _));
        Assert.False(heldStore.TryGet(new Api.Meta.ObjectKey("t", "b"), out _));
    }

    [Fact]
    public void Index_is_updated_when_objects_are_added_changed_or_removed()
    {
        cache.AddIndex("value", map => map.Data?.GetValueOrDefault("v"));
        Relist(CreateConfigMap("b", 1), CreateConfigMap("a", 1), CreateConfigMap("c", 2));
        Assert.Equal(["a", "b"], FindByValue("1"));
        cache.Put(CreateConfigMap("a", 2));
        Assert.Equal(["b"], FindByValue("1"));
        Assert.Equal(["a", "c"], FindByValue("2"));
        cache.Remove(CreateConfigMap("b", 3).Metadata.Key);
        Assert.Empty(FindByValue("1"));
        cache.Put(CreateConfigMap("c", 2) with { Data = null });
        Assert.Equal(["a"], FindByValue("2"));
    }

    private static ConfigMap CreateConfigMap(string name, int version) =>
        SubscriptionTests.CreateConfigMap(name, version);

    private void Relist(params ConfigMap[] maps)
    {
        cache.BeginRelist();
        foreach (var map in maps)
            cache.Put(map);
        cache.CompleteRelist();
    }

    private IEnumerable<string> GetNames() =>
        cache.Store.Objects.Select(map => map.Metadata.Name).Order(StringComparer.Ordinal);

    private IEnumerable<string> FindByValue(string value) =>
        cache.Store.Find("value", value).Select(map => map.Metadata.Name);
}
