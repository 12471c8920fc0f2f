using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Limits;

/// <summary>Adds up the sizes of the admitted objects in one namespace.</summary>
internal sealed class NamespaceUsage(string ns, NamespaceLimits limits)
{
    private readonly HashSet<string> sharedParts = new(StringComparer.Ordinal);
    private readonly HashSet<string> ports = new(StringComparer.Ordinal);
    private long bytes;

    /// <summary>Adds an object if it fits.</summary>
    /// <returns>The error, or null if the object was added.</returns>
    public Diagnostic? TryAdd(SizedObject candidate)
    {
        var kind = candidate.Id.Kind;
        if (candidate.Bytes > SizedObject.MaxBytes)
        {
            return RoutingReason.LimitExceeded.ToDiagnostic(
                $"The {kind} needs {Format(candidate.Bytes)} in the proxies, but the limit for one object is "
                    + $"{Format(SizedObject.MaxBytes)}.",
                $"Split the {kind}, or use fewer regular expressions.");
        }

        if (ports.Count + candidate.Ports.Count(port => !ports.Contains(port)) > limits.Ports)
        {
            return CreateError(
                $"With this {kind}, namespace {ns} would exceed its limit of {limits.Ports} proxy ports.",
                "Use fewer Gateways or ports", "maxPorts");
        }

        var needed = candidate.Bytes + candidate.Shared.Sum(part => sharedParts.Contains(part.Name) ? 0 : part.Bytes);
        if (bytes + needed > limits.Bytes)
        {
            // The message omits the usage, which would change the status of all rejected objects at once.
            return CreateError(
                $"The {kind} needs {Format(needed)}, which does not fit into the {Format(limits.Bytes)} of namespace "
                    + $"{ns}.",
                "Delete or shrink objects", "maxMebibytes");
        }

        bytes += needed;
        sharedParts.UnionWith(candidate.Shared.Select(part => part.Name));
        ports.UnionWith(candidate.Ports);
        return null;
    }

    private static string Format(long bytes) => bytes < NamespaceLimits.Mebibyte
        ? $"{(bytes + 1023) / 1024} KiB"
        : FormattableString.Invariant($"{(double)bytes / NamespaceLimits.Mebibyte:0.#} MiB");

    private static Diagnostic CreateError(string detail, string remedy, string helmValue) =>
        RoutingReason.LimitExceeded.ToDiagnostic(
            detail, $"{remedy}, or ask the cluster operator to raise the Helm value multiTenancy.{helmValue}.");
}
