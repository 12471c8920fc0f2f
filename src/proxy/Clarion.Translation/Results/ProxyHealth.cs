using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Results;

/// <summary>The reasons why a ready proxy does not serve the current configuration.</summary>
public enum StaleCause
{
    /// <summary>The proxy is not connected to the leader.</summary>
    NotConnected,

    /// <summary>The proxy is connected, but does not acknowledge new versions.</summary>
    NotAcknowledged,

    /// <summary>The proxy rejected a version as a whole.</summary>
    Rejected,

    /// <summary>The proxy applied the version except for some parts.</summary>
    PartiallyApplied,
}

/// <summary>A ready proxy that does not serve the current configuration.</summary>
/// <param name="Detail">A complete sentence with the pod and the cause. It contains no time and no version.</param>
/// <param name="Subject">The only affected object, as in <see cref="ProxyError.Subject"/>, or null.</param>
/// <param name="Namespace">The only affected namespace, or null.</param>
public sealed record StaleProxy(
    string Pod, StaleCause Cause, string Detail, string? Subject = null, string? Namespace = null);

/// <summary>The result of comparing the proxies' reports with the current configuration.</summary>
/// <param name="Stale">The stale proxies by pod name. A proxy has one entry for each part that it cannot apply.</param>
/// <param name="IsComplete">
/// False at the start of a leader's term, until every ready proxy is known to be either current or stale.
/// </param>
public sealed record ProxyHealth(ImmutableArray<StaleProxy> Stale, bool IsComplete)
{
    /// <summary>The maximum number of problems that a condition's message describes.</summary>
    private const int MaxListedProblems = 3;

    public static ProxyHealth Unknown { get; } = new([], IsComplete: false);

    /// <summary>The error of every Gateway and Ingress while no proxy is ready.</summary>
    public static Diagnostic NoProxyReady { get; } =
        RoutingReason.NoProxyReady.ToDiagnostic("No proxy is Ready, so all traffic fails.");

    /// <summary>
    /// Sets a Gateway's <c>Programmed</c> condition to False if a stale proxy affects the Gateway, or if no proxy is
    /// ready. A condition that is already False keeps its reason.
    /// </summary>
    /// <param name="desired">The status that the translation produced.</param>
    public GatewayStatus ApplyTo(Gateway gateway, GatewayStatus desired, bool hasReadyProxy)
    {
        ArgumentNullException.ThrowIfNull(gateway);
        ArgumentNullException.ThrowIfNull(desired);
        if (FindMessage(gateway) is { } message)
            return MarkNotProgrammed(desired, RoutingReason.ProxyStale, message);
        return hasReadyProxy
            ? desired
            : MarkNotProgrammed(desired, RoutingReason.NoProxyReady, DiagnosticText.Format(NoProxyReady));
    }

    private static GatewayStatus MarkNotProgrammed(GatewayStatus status, RoutingReason reason, string message)
    {
        return status with { Conditions = [.. status.Conditions!.Select(Mark)] };

        Condition Mark(Condition condition) => condition is { Type: "Programmed", Status: "True" }
            ? condition with { Status = "False", Reason = reason.ToString(), Message = message }
            : condition;
    }

    private string? FindMessage(Gateway gateway)
    {
        // A new leader keeps its predecessor's verdict until it has its own, so that the condition does not flap.
        var existing = gateway.Status.Conditions?.FirstOrDefault(condition => condition.Type == "Programmed");
        if (!IsComplete && existing?.Reason == nameof(RoutingReason.ProxyStale))
            return existing.Message;

        var name = gateway.Metadata.Key.ToString();
        var ns = gateway.Metadata.Key.Namespace;
        var problems = Stale.Where(proxy => (proxy.Subject ?? name) == name && (proxy.Namespace ?? ns) == ns).ToList();
        if (problems.Count == 0)
            return null;
        var listed = problems.Take(MaxListedProblems).ToList();
        var detail = string.Join(' ', listed.Select(proxy => proxy.Detail));
        var otherCount = problems.Select(proxy => proxy.Pod).Except(listed.Select(proxy => proxy.Pod)).Count();
        if (otherCount > 0)
            detail += otherCount == 1 ? " One more proxy is stale." : $" {otherCount} more proxies are stale.";
        return DiagnosticText.Format(RoutingReason.ProxyStale.ToDiagnostic(detail));
    }
}
