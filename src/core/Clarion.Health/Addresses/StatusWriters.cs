namespace Clarion.Health.Addresses;

/// <summary>Classifies and describes the clients that write a Service's status, by their field manager.</summary>
public static class StatusWriters
{
    /// <summary>
    /// Returns whether the field manager is known to be another controller. A write by Clarion or by kubectl, or one
    /// with an unknown manager, may be a single event.
    /// </summary>
    public static bool IsOtherController(string? manager) =>
        manager is not null && !HasPrefix(manager, "clarion") && !HasPrefix(manager, "kubectl");

    /// <summary>Returns a sentence that names the other writer, followed by the fix.</summary>
    /// <param name="manager">The field manager of the other writer, or null if it is unknown.</param>
    public static string Describe(string? manager)
    {
        const string Problem = "overwrites the load balancer IPs in the Service's status.";
        var generalFix = AddressHealthReasons.Catalog[AddressHealthReason.StatusWriterConflict].Remedy;
        if (manager is null)
            return $"Another controller {Problem} {generalFix}";
        if (HasPrefix(manager, "k3s"))
            return $"K3s ServiceLB (field manager \"{manager}\") {Problem} Start K3s with --disable=servicelb.";
        if (HasPrefix(manager, "rke2"))
            return $"RKE2 ServiceLB (field manager \"{manager}\") {Problem} Remove the RKE2 option enable-servicelb.";
        return $"Another controller (field manager \"{manager}\") {Problem} {generalFix}";
    }

    private static bool HasPrefix(string manager, string prefix) =>
        manager.StartsWith(prefix, StringComparison.Ordinal);
}
