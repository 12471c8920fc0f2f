using Clarion.Routing.Distribution;

namespace Clarion.Distribution.Server;

/// <summary>Holds the latest snapshot and publishes its changes to all proxy connections.</summary>
public sealed class SnapshotSource
{
    private State state = new(null, 0);

    public SnapshotVersion Version => Volatile.Read(ref state).Version;

    /// <summary>Returns the latest snapshot as one encoded message, with its version.</summary>
    /// <returns>The message and its version. The message is null if there is no snapshot yet.</returns>
    public (byte[]? Message, SnapshotVersion Version) GetFullSnapshot()
    {
        var current = Volatile.Read(ref state);
        return (current.FullMessage?.Value, current.Version);
    }

    /// <summary>Publishes a snapshot unless it equals the previous one. Only one loop may call this method.</summary>
    public void Publish(PartitionedSnapshot snapshot)
    {
        var previous = Version;
        if (previous.Name == snapshot.Version)
            return;
        var delta = snapshot.Delta.From == previous.Name ? SnapshotMessages.Encode(snapshot.Delta) : null;
        Volatile.Write(ref state, new State(snapshot, previous.Number + 1));
        previous.SetNext(delta, Version);
    }

    private sealed class State(PartitionedSnapshot? snapshot, long number)
    {
        public SnapshotVersion Version { get; } = new(snapshot?.Version ?? "", number);

        /// <summary>The encoded full snapshot, which is created when the first proxy needs it.</summary>
        public Lazy<byte[]>? FullMessage { get; } = snapshot is null
            ? null
            : new(() => SnapshotMessages.Encode(snapshot.FullUpdate));
    }
}
