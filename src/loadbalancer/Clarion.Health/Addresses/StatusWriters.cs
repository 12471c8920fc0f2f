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

    /// <summary>Returns the error that names the other writer.</summary>
    /// <param name="manager">The field manager of the other writer, or null if it is unknown.</param>
    public static Diagnostic Describe(string? manager)
    {
        var (writer, fix) = manager switch
        {
            null => ("Another controller", null),
            _ when HasPrefix(manager, "k3s") => ("K3s ServiceLB", "Start K3s with --disable=servicelb."),
            _ when HasPrefix(manager, "rke2") => ("RKE2 ServiceLB", "Remove the RKE2 option enable-servicelb."),
            _ => ("Another controller", (string?)null),
        };
        var managerNote = manager is null ? "" : $" (field manager \"{manager}\")";
        var detail = $"{writer}{managerNote} overwrites the load balancer IPs in the Service's status.";
        return new Diagnostic(AddressHealthReasons.Catalog[AddressHealthReason.StatusWriterConflict], detail)
        {
            Fix = fix,
        };
    }

    private static bool HasPrefix(string manager, string prefix) =>
        manager.StartsWith(prefix, StringComparison.Ordinal);
}
