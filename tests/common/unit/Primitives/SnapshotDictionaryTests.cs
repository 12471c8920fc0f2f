using Clarion.Primitives;

namespace Clarion.Tests.Unit.Primitives;

/// <summary>Tests <see cref="SnapshotDictionary{TKey, TValue}"/> with a mutable dictionary as the oracle.</summary>
public sealed class SnapshotDictionaryTests
{
    [Fact]
    public void Content_and_changed_keys_match_a_dictionary_for_any_earlier_version()
    {
        var random = new Random(1);
        var map = SnapshotDictionary<long, int>.Empty;
        var expected = new Dictionary<long, int>();
        var history = new List<(SnapshotDictionary<long, int> Map, Dictionary<long, int> Expected)>();
        for (var step = 0; step < 1500; step++)
        {
            history.Add((map, new Dictionary<long, int>(expected)));
            // The hash of a long combines its halves, so these keys collide, or differ only at the deepest level.
            var key = ((long)random.Next(3) << 32) | ((long)random.Next(4) << 30) | (uint)random.Next(20);
            var value = random.Next(3);
            map = value == 0 ? map.Remove(key) : map.SetItem(key, value);
            expected[key] = value;

            var earlier = history[random.Next(history.Count)];
            var present = expected.Where(entry => entry.Value != 0).OrderBy(entry => entry.Key).ToList();
            Assert.True(present.SequenceEqual(map.OrderBy(entry => entry.Key)));
            Assert.Equal(present.Count, map.Count);
            Assert.Equal(value, map.GetValueOrDefault(key));
            Assert.Equal(
                expected.Keys.Where(other => expected[other] != earlier.Expected.GetValueOrDefault(other)).Order(),
                map.GetChangedKeys(earlier.Map).Order());
        }
    }

    [Fact]
    public void Change_without_an_effect_returns_the_same_instance()
    {
        var map = SnapshotDictionary<string, int>.Empty.SetItem("a", 1);

        Assert.Same(map, map.SetItem("a", 1).Remove("b"));
    }
}
