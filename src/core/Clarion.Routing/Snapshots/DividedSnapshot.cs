using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Clarion.Routing.Snapshots;

/// <summary>A snapshot in parts that can be compared with those of another one. Immutable.</summary>
public sealed class DividedSnapshot
{
    /// <summary>A part that has moved further than this is told anew.</summary>
    private const int MoveMax = 64;

    private static readonly DividedSnapshot Empty = new();

    private readonly List<SnapshotPart> parts = [];

    /// <summary>Of each part; the same rule has another one in another listener.</summary>
    private readonly List<UInt128> hashes = [];

    /// <summary>What parts were made of. Whoever makes snapshots uses again what has not changed.</summary>
    private readonly Dictionary<object, HashedPart> known = new(ReferenceEqualityComparer.Instance);

    /// <param name="before">The last one, for what they have in common; null: there was none.</param>
    public DividedSnapshot(RoutingSnapshot snapshot, DividedSnapshot? before = null)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        before ??= Empty;
        // Most changes add a part or two; growing for them would copy everything.
        parts.Capacity = hashes.Capacity = known.EnsureCapacity(before.parts.Count + 16);
        foreach (var port in snapshot.Ports)
        {
            Add(port, new(new(port with { Listeners = [] })));
            foreach (var listener in port.Listeners)
            {
                Add(listener, new(new(
                    Listener: listener with { Rules = [], Streams = listener.Streams is null ? null : [] })));
                var place = HashOf(Encoding.UTF8.GetBytes($"{port.ProxyPort} {listener.Name}"));
                foreach (var rule in listener.Rules)
                    Add(rule, before.Find(rule) ?? new(new(Rule: rule)), place);
                foreach (var stream in listener.Streams ?? [])
                    Add(stream, before.Find(stream) ?? new(new(Stream: stream)), place);
            }
        }

        foreach (var (name, endpoints) in snapshot.Endpoints)
            Add(endpoints, before.Find(endpoints, name) ?? new(new(Endpoints: new(name, endpoints))));
        foreach (var (name, tls) in snapshot.BackendTls)
            Add(tls, new(new(BackendTls: new(name, tls))));
        foreach (var (name, certificate) in snapshot.Certificates)
            Add(certificate, new(new(Certificate: new(name, certificate))));
        Version = Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(hashes))));
    }

    private DividedSnapshot() => Version = "";

    /// <summary>The same for the same parts, whoever has made them.</summary>
    public string Version { get; }

    /// <summary>All of it.</summary>
    public SnapshotChange Whole => new(null, Version, [new(0, 0, parts)]);

    /// <summary>What makes it of another one.</summary>
    public SnapshotChange From(DividedSnapshot before)
    {
        ArgumentNullException.ThrowIfNull(before);
        var old = CollectionsMarshal.AsSpan(before.hashes);
        var own = CollectionsMarshal.AsSpan(hashes);
        var start = old.CommonPrefixLength(own);
        var end = 0;
        while (end < Math.Min(old.Length, own.Length) - start && old[^(end + 1)] == own[^(end + 1)])
            end++;
        old = old[start..^end];
        own = own[start..^end];
        var places = new Dictionary<UInt128, int>();
        for (var i = 0; i < old.Length; i++)
            places[old[i]] = i;
        var present = new HashSet<UInt128>(own.Length);
        foreach (var hash in own)
            present.Add(hash);
        var splices = new List<Splice>();
        var (kept, first, position, added) = (start, 0, 0, new List<SnapshotPart>());
        for (var i = 0; i < own.Length; i++)
        {
            while (position < old.Length && old[position] != own[i] && (!present.Contains(old[position])
                || (places.TryGetValue(own[i], out var place) && place > position && place - position <= MoveMax)))
                position++;
            if (position == old.Length || old[position] != own[i])
            {
                added.Add(parts[start + i]);
                continue;
            }

            if (position - first + added.Count > 0)
            {
                splices.Add(new(kept, position - first, added));
                (kept, added) = (0, []);
            }

            kept++;
            first = ++position;
        }

        splices.Add(new(kept, old.Length - first, added));
        return new(before.Version, Version, splices);
    }

    private static UInt128 HashOf(ReadOnlySpan<byte> bytes)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(bytes, hash);
        return MemoryMarshal.Read<UInt128>(hash);
    }

    /// <param name="backend">Whose endpoints it is; lists of none may be one object. Null: it is a rule.</param>
    private HashedPart? Find(object source, string? backend = null) =>
        known.TryGetValue(source, out var found) && found.Part.Endpoints?.Name == backend ? found : null;

    private void Add(object source, HashedPart part, UInt128 place = default)
    {
        known[source] = part;
        parts.Add(part.Part);
        hashes.Add(part.Hash ^ place);
    }

    private sealed record HashedPart(SnapshotPart Part)
    {
        public UInt128 Hash { get; } = HashOf(
            JsonSerializer.SerializeToUtf8Bytes(Part, SnapshotJson.Default.SnapshotPart));
    }
}
