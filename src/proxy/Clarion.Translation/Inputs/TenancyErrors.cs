using Clarion.Primitives;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Inputs;

/// <summary>Explains the rejections of <see cref="Tenancy"/>.</summary>
internal static class TenancyErrors
{
    /// <summary>Creates the error for a hostname that is not assigned to a namespace.</summary>
    public static Diagnostic CreateError(this Tenancy tenancy, string ns, string host)
    {
        var detail = host.Length == 0
            ? $"Rules without a host are not served, because \"*\" is not assigned to namespace {ns}."
            : $"Host {host} is not served, because it is not assigned to namespace {ns}.";
        return RoutingReason.HostNotAssigned.ToDiagnostic(detail, tenancy.GetRemedy(ns, host));
    }

    /// <summary>Returns a sentence with the line that assigns a hostname to a further namespace.</summary>
    public static string GetRemedy(this Tenancy tenancy, string ns, string host) =>
        "Have the cluster operator add the line "
        + $"'\"{(host.Length == 0 ? "*" : host)}\": [{string.Join(", ", tenancy.FindNamespaces(host).Append(ns))}]' "
        + "to the Helm value multiTenancy.domains.";
}
