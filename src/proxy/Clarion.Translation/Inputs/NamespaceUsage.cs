using Clarion.Translation.Reasons;

namespace Clarion.Translation.Inputs;

/// <summary>Adds up the sizes of the admitted objects in one namespace.</summary>
internal sealed class NamespaceUsage(string ns, NamespaceLimits limits)
{
    /// <summary>This limit applies even without multi-tenancy, as one object could crash the proxies.</summary>
    private const long MaxObjectBytes = 32 * NamespaceLimits.Mebibyte;

    /// <summary>The largest size that each shared part has had.</summary>
    private readonly Dictionary<string, long> shared = new(StringComparer.Ordinal);

    private readonly HashSet<string> ports = new(StringComparer.Ordinal);

    public long Bytes { get; private set; }

    /// <summary>Whether an object did not fit, so that the deletion of another one can admit it.</summary>
    public bool IsFull { get; set; }

    /// <summary>Adds an object if it fits.</summary>
    /// <param name="kind">The kind of the object, for the message.</param>
    /// <returns>The error, or null if the object was added.</returns>
    public Diagnostic? TryAdd(string kind, ObjectSize size)
    {
        if (size.Bytes > MaxObjectBytes)
        {
            return RoutingReason.LimitExceeded.ToDiagnostic(
                $"The {kind} needs {Format(size.Bytes)} in the proxies, but the limit for one object is "
                    + $"{Format(MaxObjectBytes)}.",
                $"Split the {kind}, or use fewer regular expressions.");
        }

        if (limits == NamespaceLimits.None)
            return null;
        var newPorts = size.Ports.Where(port => !ports.Contains(port)).ToHashSet(StringComparer.Ordinal);
        if (ports.Count + newPorts.Count > limits.Ports)
        {
            return CreateError(
                $"With this {kind}, namespace {ns} would exceed its limit of {limits.Ports} proxy ports.",
                "Use fewer Gateways or ports", "maxPorts");
        }

        var parts = size.Shared.DistinctBy(part => part.Name).ToList();
        var needed = size.Bytes + parts.Sum(GetGrowth);
        if (Bytes + needed > limits.Bytes)
        {
            // The object may fit after one of its parts has shrunk.
            parts.ForEach(part => shared.TryAdd(part.Name, 0));

            // The message omits the usage, which would change the status of all rejected objects at once.
            return CreateError(
                $"The {kind} needs {Format(needed)}, which does not fit into the {Format(limits.Bytes)} of namespace "
                    + $"{ns}.",
                "Delete or shrink objects", "maxMebibytes");
        }

        Bytes += size.Bytes;
        parts.ForEach(AddShared);
        ports.UnionWith(newPorts);
        return null;
    }

    /// <summary>Records the new size of a shared part, and returns whether all rejections stay as they are.</summary>
    public bool TryUpdate((string Name, long Bytes) part)
    {
        if (!shared.ContainsKey(part.Name))
            return true;
        AddShared(part);
        return !IsFull && Bytes <= limits.Bytes;
    }

    private long GetGrowth((string Name, long Bytes) part) =>
        Math.Max(part.Bytes - shared.GetValueOrDefault(part.Name), 0);

    private void AddShared((string Name, long Bytes) part)
    {
        var growth = GetGrowth(part);
        shared[part.Name] = shared.GetValueOrDefault(part.Name) + growth;
        Bytes += growth;
    }

    private static string Format(long bytes) => bytes < NamespaceLimits.Mebibyte
        ? $"{(bytes + 1023) / 1024} KiB"
        : FormattableString.Invariant($"{(double)bytes / NamespaceLimits.Mebibyte:0.#} MiB");

    private Diagnostic CreateError(string detail, string remedy, string helmValue)
    {
        IsFull = true;
        return RoutingReason.LimitExceeded.ToDiagnostic(
            detail, $"{remedy}, or ask the cluster operator to raise the Helm value multiTenancy.{helmValue}.");
    }
}
