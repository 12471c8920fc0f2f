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
        var fix = $"Have the cluster operator {DescribeEdit(tenancy, ns, host)}.";
        return RoutingReason.HostNotAssigned.ToDiagnostic(detail, fix);
    }

    /// <summary>Creates the error for a route, whose wildcards still match the names that are assigned.</summary>
    public static Diagnostic CreateRouteError(this Tenancy tenancy, string ns, string host) =>
        tenancy.AllowsAny(ns, host)
            ? RoutingReason.HostNotAssigned.ToDiagnostic(
                $"The route matches \"{GetDomain(host)}\", but serves only the names that are assigned to "
                    + $"namespace {ns}.",
                $"List those names in spec.hostnames, or have the cluster operator {DescribeEdit(tenancy, ns, host)}.")
            : tenancy.CreateError(ns, host);

    /// <summary>The line repeats the namespaces that have the hostname now, because they would lose it.</summary>
    private static string DescribeEdit(Tenancy tenancy, string ns, string host)
    {
        var domain = GetDomain(host);
        var line = $"\"{domain}\": [{string.Join(", ", tenancy.FindNamespaces(host).Union([ns]).Select(ToYaml))}]";
        var edit = tenancy.Domains?.ContainsKey(domain) == true
            ? $"replace the domain's line with '{line}' in the Helm value multiTenancy.domains"
            : $"add the line '{line}' to the Helm value multiTenancy.domains";
        return tenancy.FindNamespaces(host).Count > 0
            ? $"{edit}, without any namespace that must not receive the requests and passwords for that name"
            : edit;
    }

    private static string GetDomain(string host) => host.Length == 0 ? "*" : host;

    /// <summary>Quotes the names that YAML 1.1 could read as a number, a Boolean or null.</summary>
    private static string ToYaml(string ns) =>
        ns is [>= '0' and <= '9', ..] or "y" or "n" or "yes" or "no" or "on" or "off" or "true" or "false" or "null"
            ? $"\"{ns}\""
            : ns;
}
