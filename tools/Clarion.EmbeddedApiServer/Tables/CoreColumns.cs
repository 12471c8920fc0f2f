using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.Schemas;
using static Clarion.EmbeddedApiServer.Tables.TableColumn;

namespace Clarion.EmbeddedApiServer.Tables;

/// <summary>The table columns of built-in resources, as in kube-apiserver.</summary>
internal static class CoreColumns
{
    private const string None = "<none>";

    /// <summary>The maximum number of endpoints or ports that are displayed for an EndpointSlice.</summary>
    private const int MaxListedItems = 3;

    private static readonly Dictionary<string, IReadOnlyList<TableColumn>> ColumnsByStorageKey = new(
        StringComparer.Ordinal)
    {
        [CoreKinds.Service.StorageKey] = ServiceColumns.All,
        [CoreKinds.Node.StorageKey] = NodeColumns.All,
        [CoreKinds.Event.StorageKey] = EventColumns.All,
        [CoreKinds.Pod.StorageKey] = PodColumns.All,
        [CoreKinds.Namespace.StorageKey] =
        [
            NameColumn(),
            TextColumn(
                "Status", "Active, or Terminating.", value => value.GetObject("status").GetString("phase") ?? ""),
            AgeColumn(),
        ],
        [CoreKinds.ConfigMap.StorageKey] =
        [
            NameColumn(),
            CreateCountColumn(
                "Data", value => (value.GetObject("data")?.Count ?? 0) + (value.GetObject("binaryData")?.Count ?? 0)),
            AgeColumn(),
        ],
        [CoreKinds.Secret.StorageKey] =
        [
            NameColumn(),
            TextColumn("Type", "The type of the Secret.", value => value.GetString("type") ?? ""),
            CreateCountColumn("Data", value => value.GetObject("data")?.Count ?? 0),
            AgeColumn(),
        ],
        [CoreKinds.EndpointSlice.StorageKey] =
        [
            NameColumn(),
            TextColumn("AddressType", "IPv4, IPv6 or FQDN.", value => value.GetString("addressType") ?? ""),
            TextColumn("Ports", "The ports of every endpoint.", value => FormatList(
                value.GetArray("ports").EnumerateObjects()
                    .Select(port => port.GetInt64("port")?.ToString(CultureInfo.InvariantCulture)))),
            TextColumn("Endpoints", "The addresses.", value => FormatList(
                value.GetArray("endpoints").EnumerateObjects().SelectMany(
                    endpoint => endpoint.GetArray("addresses").EnumerateStrings()))),
            AgeColumn(),
        ],
        [CoreKinds.Lease.StorageKey] =
        [
            NameColumn(),
            TextColumn("Holder", "The holder of the Lease.",
                value => value.GetObject("spec").GetString("holderIdentity") ?? ""),
            AgeColumn(),
        ],
    };

    private static readonly IReadOnlyList<TableColumn> DefaultColumns =
    [
        NameColumn(),
        new TableColumn("Age", "date", (value, _) => (string?)value["metadata"]?["creationTimestamp"]),
    ];

    public static IReadOnlyList<TableColumn> Get(ServedKind kind) =>
        ColumnsByStorageKey.GetValueOrDefault(kind.StorageKey, DefaultColumns);

    /// <summary>Returns the text, or <c>&lt;none&gt;</c> if it is null or empty.</summary>
    internal static string OrNone(string? text) => text is { Length: > 0 } ? text : None;

    private static TableColumn CreateCountColumn(string name, Func<JsonObject, int> count) =>
        new TableColumn(name, "string", (value, _) => count(value)) { Description = "The number of keys." };

    private static string FormatList(IEnumerable<string?> values)
    {
        var items = values.ToList();
        if (items.Count == 0)
            return "<unset>";
        var listedItems = string.Join(',', items.Take(MaxListedItems).Select(text => text ?? "*"));
        return items.Count <= MaxListedItems ? listedItems : $"{listedItems} + {items.Count - MaxListedItems} more...";
    }
}
