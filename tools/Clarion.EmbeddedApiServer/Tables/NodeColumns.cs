using System.Text.Json.Nodes;
using Clarion.Schemas;
using static Clarion.EmbeddedApiServer.Tables.TableColumn;

namespace Clarion.EmbeddedApiServer.Tables;

/// <summary>The table columns of Nodes.</summary>
internal static class NodeColumns
{
    private const string RolePrefix = "node-role.kubernetes.io/";
    private const string RoleLabel = "kubernetes.io/role";

    public static IReadOnlyList<TableColumn> All { get; } =
    [
        NameColumn(),
        TextColumn("Status", "Whether the node is ready and schedulable.", FormatStatus),
        TextColumn("Roles", "The roles from the node's labels.", FormatRoles),
        AgeColumn(),
        TextColumn("Version", "The kubelet version.", value => GetNodeInfo(value, "kubeletVersion") ?? ""),
        WideColumn("Internal-IP", "The internal IP address.", value => FormatAddress(value, "InternalIP")),
        WideColumn("External-IP", "The external IP address.", value => FormatAddress(value, "ExternalIP")),
        WideColumn("OS-Image", "The operating system image.", value => GetNodeInfo(value, "osImage") ?? "<unknown>"),
        WideColumn("Kernel-Version", "The kernel version.", FormatKernelVersion),
        WideColumn("Container-Runtime", "The container runtime and its version.",
            value => GetNodeInfo(value, "containerRuntimeVersion") ?? "<unknown>"),
    ];

    private static string FormatStatus(JsonObject value)
    {
        var ready = value.GetObject("status").GetArray("conditions").EnumerateObjects()
            .FirstOrDefault(condition => condition.GetString("type") == "Ready");
        var readiness = ready.GetString("status") switch
        {
            null => "Unknown",
            "True" => "Ready",
            _ => "NotReady",
        };
        return value.GetObject("spec").GetBoolean("unschedulable") == true
            ? $"{readiness},SchedulingDisabled"
            : readiness;
    }

    private static string FormatRoles(JsonObject value)
    {
        var labels = value.GetObject("metadata").GetObject("labels") ?? [];
        var roles = labels.Where(label => label.Key.StartsWith(RolePrefix, StringComparison.Ordinal))
            .Select(label => label.Key[RolePrefix.Length..])
            .Append(labels.GetString(RoleLabel) ?? "").Where(role => role.Length > 0)
            .Distinct().Order(StringComparer.Ordinal);
        return CoreColumns.OrNone(string.Join(',', roles));
    }

    private static string FormatKernelVersion(JsonObject value) =>
        (GetNodeInfo(value, "kernelVersion"), GetNodeInfo(value, "architecture")) switch
        {
            (null, _) => "<unknown>",
            (var kernel, null) => kernel,
            var (kernel, architecture) => $"{kernel} ({architecture})",
        };

    private static string? GetNodeInfo(JsonObject value, string name) =>
        value.GetObject("status").GetObject("nodeInfo").GetString(name);

    private static string FormatAddress(JsonObject value, string type) => CoreColumns.OrNone(
        value.GetObject("status").GetArray("addresses").EnumerateObjects()
            .FirstOrDefault(address => address.GetString("type") == type).GetString("address"));
}
