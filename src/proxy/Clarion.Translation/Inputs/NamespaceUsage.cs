using Clarion.Translation.Reasons;

namespace Clarion.Translation.Inputs;

/// <summary>Adds up the sizes of the admitted objects in one namespace.</summary>
internal sealed class NamespaceUsage(string ns, NamespaceLimits limits)
{
    /// <summary>The limit that applies even without multi-tenancy, because one object could crash the proxies.</summary>
    private const long MaxObjectBytes = 32 * NamespaceLimits.Mebibyte;

    /// <summary>A name can occur with several sizes, because a Secret can change.</summary>
    private readonly HashSet<(string Name, long Bytes)> shared = [];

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

        // A shared part counts even if its object is then rejected, because the controller has started to track it.
        var before = Bytes;
        foreach (var part in Bytes + size.Bytes <= limits.Bytes ? size.Shared.Where(shared.Add) : [])
        {
            Bytes += part.Bytes;
            if (Bytes + size.Bytes > limits.Bytes)
                break;
        }

        if (Bytes + size.Bytes > limits.Bytes)
        {
            // The message omits the usage, which would change the status of all rejected objects at once.
            return CreateError(
                $"The {kind} needs at least {Format(size.Bytes + Bytes - before)}, which does not fit into the "
                    + $"{Format(limits.Bytes)} of namespace {ns}.",
                "Delete or shrink objects", "maxMebibytes");
        }

        Bytes += size.Bytes;
        ports.UnionWith(newPorts);
        return null;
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
