using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Kubernetes.Informers;

namespace Clarion.Tests.Integration.Kubernetes.Informers;

public sealed class SubscriptionTests
{
    private readonly InformerCache<ConfigMap> cache = new(Kinds.ConfigMap);
    private int signalCount;

    [Fact]
    public void Subscription_is_synced_after_the_existing_objects_have_been_taken()
    {
        cache.BeginRelist();
        cache.Put(CreateConfigMap("a", 1));
        cache.Put(CreateConfigMap("b", 2));
        using var subscription = cache.Subscribe(() => signalCount++);
        Assert.Equal(1, signalCount);
        Assert.False(subscription.IsSynced);

        Assert.Equal(("a", null, "1"), TakeChange(subscription));
        cache.CompleteRelist();
        cache.SignalSubscribers();
        cache.Put(CreateConfigMap("c", 3));
        Assert.False(subscription.IsSynced);
        Assert.Equal(("b", null, "2"), TakeChange(subscription));
        Assert.True(subscription.IsSynced);
        Assert.Equal(("c", null, "3"), TakeChange(subscription));
        Assert.False(subscription.TryTake(out _));
    }

    [Fact]
    public void Subscription_is_signaled_and_synced_when_the_list_is_empty()
    {
        using var subscription = cache.Subscribe(() => signalCount++);
        Assert.Equal(0, signalCount);
        cache.BeginRelist();
        cache.CompleteRelist();
        cache.SignalSubscribers();
        Assert.Equal(1, signalCount);
        Assert.True(subscription.IsSynced);
    }

    [Fact]
    public void Changes_to_one_object_are_merged_relative_to_the_last_taken_state()
    {
        using var subscription = cache.Subscribe(() => signalCount++);
        cache.Put(CreateConfigMap("a", 1));
        Assert.Equal(("a", null, "1"), TakeChange(subscription));
        cache.Put(CreateConfigMap("a", 2));
        cache.Put(CreateConfigMap("a", 3));
        Assert.Equal(("a", "1", "3"), TakeChange(subscription));
        cache.Put(CreateConfigMap("a", 4));
        cache.Remove(CreateConfigMap("a", 5).Metadata.Key);
        Assert.Equal(("a", "3", null), TakeChange(subscription));
        Assert.False(subscription.TryTake(out _));
    }

    [Fact]
    public void Object_added_and_removed_before_being_taken_leaves_no_change()
    {
        using var subscription = cache.Subscribe(() => signalCount++);
        for (var round = 0; round < 1000; round++)
        {
            cache.Put(CreateConfigMap($"a{round}", 1));
            cache.Remove(CreateConfigMap($"a{round}", 2).Metadata.Key);
        }

        Assert.Equal(0, subscription.Count);
        Assert.False(subscription.TryTake(out _));
    }

    [Fact]
    public void Object_deleted_and_recreated_produces_one_change_with_both_UIDs()
    {
        using var subscription = cache.Subscribe(() => signalCount++);
        cache.Put(CreateConfigMap("a", 1));
        Assert.True(subscription.TryTake(out _));
        cache.Remove(CreateConfigMap("a", 2).Metadata.Key);
        cache.Put(
            CreateConfigMap("a", 3) with { Metadata = CreateConfigMap("a", 3).Metadata with { Uid = "another" } });
        Assert.True(subscription.TryTake(out var change));
        Assert.Equal(("u", "another"), (change.Before!.Metadata.Uid, change.After!.Metadata.Uid));
    }

    [Fact]
    public void Changes_are_taken_in_the_order_of_their_first_modification()
    {
        using var subscription = cache.Subscribe(() => signalCount++);
        foreach (var name in new[] { "c", "a", "b", "c", "a" })
            cache.Put(CreateConfigMap(name, signalCount++));
        Assert.Equal(
            ["c", "a", "b"],
            new[] { TakeChange(subscription), TakeChange(subscription), TakeChange(subscription) }.Select(t => t.Name));
    }

    [Fact]
    public void Subscription_is_signaled_only_when_its_queue_was_empty()
    {
        using var subscription = cache.Subscribe(() => signalCount++);
        cache.Put(CreateConfigMap("a", 1));
        cache.SignalSubscribers();
        cache.Put(CreateConfigMap("b", 2));
        cache.SignalSubscribers();
        Assert.Equal(1, signalCount);
        TakeChange(subscription);
        TakeChange(subscription);
        cache.Put(CreateConfigMap("c", 3));
        cache.SignalSubscribers();
        Assert.Equal(2, signalCount);
    }

    [Fact]
    public void Disposed_subscription_queues_no_changes()
    {
        var subscription = cache.Subscribe(() => signalCount++);
        subscription.Dispose();
        cache.Put(CreateConfigMap("a", 1));
        Assert.Equal(0, subscription.Count);
    }

    internal static ConfigMap CreateConfigMap(string name, int version) => new()
    {
        Metadata = new Api.Meta.ObjectMeta { Namespace = "t", Name = name, Uid = "u", ResourceVersion = $"{version}" },
        Data = new Dictionary<string, string> { ["v"] = $"{version}" },
    };

    private static (string Name, string? Before, string? After) TakeChange(Subscription<ConfigMap> subscription)
    {
        Assert.True(subscription.TryTake(out var change));
        return (change.Key.Name, change.Before?.Metadata.ResourceVersion, change.After?.Metadata.ResourceVersion);
    }
}
