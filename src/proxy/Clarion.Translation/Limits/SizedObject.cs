using Clarion.Api.Meta;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Limits;

/// <summary>The length of an object, including what the proxies copy and compile for it.</summary>
/// <param name="Bytes">The part that only this object needs.</param>
internal sealed record ObjectSize(long Bytes)
{
    /// <summary>The size of the rules that block the requests of a rejected route or Ingress.</summary>
    public long GuardBytes { get; init; }

    /// <summary>The parts that count once for a namespace, such as a TLS Secret. They are measured lazily.</summary>
    public IEnumerable<(string Name, long Bytes)> Shared { get; init; } = [];

    /// <summary>A name for each proxy port that the object needs.</summary>
    public IEnumerable<string> Ports { get; init; } = [];
}

/// <summary>An object that is subject to a limit, with the evaluated fields of its <see cref="ObjectSize"/>.</summary>
internal sealed record SizedObject(ResourceId Id, DateTimeOffset? CreatedAt, long Bytes, long GuardBytes)
{
    /// <summary>This limit applies even without multi-tenancy, as one object could crash the proxies.</summary>
    public const long MaxBytes = 32 * NamespaceLimits.Mebibyte;

    public ValueArray<(string Name, long Bytes)> Shared { get; private init; }

    public ValueArray<string> Ports { get; private init; }

    /// <returns>The object, or null if it has no size or no limit can reject it.</returns>
    public static SizedObject? Create(string kind, ObjectMeta metadata, ObjectSize? size, NamespaceLimits limits)
    {
        if (size is null)
            return null;
        var id = new ResourceId(kind, metadata.Key);
        var sized = new SizedObject(id, metadata.CreationTimestamp, size.Bytes, size.GuardBytes);
        if (limits == NamespaceLimits.None)
            return size.Bytes > MaxBytes ? sized : null;
        return sized with
        {
            Shared = [.. size.Shared.DistinctBy(part => part.Name)],
            Ports = [.. size.Ports.Distinct()],
        };
    }
}
