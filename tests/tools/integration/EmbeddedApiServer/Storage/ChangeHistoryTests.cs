using Clarion.EmbeddedApiServer.Storage;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Storage;

public sealed class ChangeHistoryTests
{
    [Fact]
    public void History_returns_only_later_changes_in_order()
    {
        var history = CreateHistory(10, maxChanges: 100);
        Assert.Equal([8, 9, 10], GetVersions(history.GetChangesAfter(7, 100)));
        Assert.Equal([1, 2], GetVersions(history.GetChangesAfter(0, 2)));
        Assert.Empty(history.GetChangesAfter(10, 100));
        Assert.Equal(0, history.OldestVersion);
    }

    [Fact]
    public void History_returns_no_changes_for_a_future_version() =>
        Assert.Empty(CreateHistory(3, maxChanges: 100).GetChangesAfter(99, 100));

    [Fact]
    public void History_evicts_the_oldest_changes_and_advances_its_oldest_version()
    {
        var history = CreateHistory(1000, maxChanges: 10);
        Assert.Equal(990, history.OldestVersion);
        Assert.Equal(
            [991, 992, 993, 994, 995, 996, 997, 998, 999, 1000], GetVersions(history.GetChangesAfter(990, 100)));
    }

    [Fact]
    public void Byte_limit_evicts_all_but_the_newest_change()
    {
        var history = CreateHistory(5, maxChanges: 100, maxBytes: 1);
        Assert.Equal(4, history.OldestVersion);
        Assert.Equal([5], GetVersions(history.GetChangesAfter(4, 100)));
    }

    [Fact]
    public void Cleared_history_can_resume_only_from_the_latest_version()
    {
        var history = CreateHistory(5, maxChanges: 100);
        history.Clear();
        Assert.Equal(5, history.OldestVersion);
        Assert.Empty(history.GetChangesAfter(5, 100));
        history.Clear();
        Assert.Equal(5, history.OldestVersion);
    }

    private static ChangeHistory CreateHistory(int count, int maxChanges, long maxBytes = long.MaxValue)
    {
        var history = new ChangeHistory(0, maxChanges, maxBytes);
        for (var version = 1; version <= count; version++)
        {
            var stored = TestObjects.ToStoredObject(TestObjects.CreateConfigMap("a"), version);
            history.Add(new StoreChange(ChangeType.Modified, stored, null));
        }

        return history;
    }

    private static IEnumerable<long> GetVersions(IEnumerable<StoreChange> changes) =>
        changes.Select(change => change.Current.ResourceVersion);
}
