using Clarion.Routing.Collections;

namespace Clarion.Tests.Unit.Routing.Collections;

/// <summary>Compares <see cref="TrieDictionary{T}"/> with an ordinary dictionary.</summary>
public sealed class TrieDictionaryTests
{
    [Fact]
    public void Random_updates_produce_the_expected_entries_and_changed_keys()
    {
        var random = new Random(1);
        var expected = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var trie = new TrieDictionary<string>(StringComparison.OrdinalIgnoreCase);
        for (var step = 0; step < 100; step++)
        {
            var changes = Enumerable.Range(0, 50).Select(_ => $"k{random.Next(3_000)}").Distinct()
                .Select(key => (Key: key, Value: expected.ContainsKey(key) && step % 2 == 0 ? null : $"v{step}"))
                .ToList();
            var previous = trie;
            trie = trie.Update(changes);
            Assert.Equal(expected.ToList(), previous.ToList());
            foreach (var (key, value) in changes)
            {
                Assert.Equal(value, trie.Find(key.ToUpperInvariant()));
                if (value is null)
                    expected.Remove(key);
                else
                    expected[key] = value;
            }

            Assert.Equal(changes.Select(change => change.Key).Order(), trie.FindChangedKeys(previous).Order());
        }

        Assert.Equal(expected.Count, trie.Count);
    }
}
