namespace Clarion.Primitives.Selectors;

/// <summary>An immutable set of Kubernetes labels with value equality.</summary>
public sealed class LabelSet : IEquatable<LabelSet>
{
    public static readonly LabelSet Empty = new(ImmutableSortedDictionary<string, string>.Empty);

    private readonly ImmutableSortedDictionary<string, string> labels;

    private LabelSet(ImmutableSortedDictionary<string, string> labels) => this.labels = labels;

    /// <summary>Creates a set from a copy of the labels. Returns <see cref="Empty"/> for null.</summary>
    public static LabelSet From(IEnumerable<KeyValuePair<string, string>>? labels)
    {
        if (labels is null)
            return Empty;
        var copy = labels.ToImmutableSortedDictionary(StringComparer.Ordinal);
        return copy.IsEmpty ? Empty : new LabelSet(copy);
    }

    public string? this[string key] => labels.GetValueOrDefault(key);

    public bool ContainsKey(string key) => labels.ContainsKey(key);

    public bool Equals(LabelSet? other) => other is not null && (ReferenceEquals(this, other)
        || (labels.Count == other.labels.Count && labels.SequenceEqual(other.labels)));

    public override bool Equals(object? obj) => Equals(obj as LabelSet);

    public override int GetHashCode() =>
        labels.Aggregate(labels.Count, (hash, label) => (hash * 31) + label.Key.Length + label.Value.Length);

    /// <summary>Formats the labels as <c>a=1,b=2</c>, sorted by key.</summary>
    public override string ToString() => string.Join(',', labels.Select(label => $"{label.Key}={label.Value}"));
}
