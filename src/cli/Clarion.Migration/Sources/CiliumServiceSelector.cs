using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.Migration.Sources;

/// <summary>
/// Splits Cilium's <c>serviceSelector</c>, in which two special keys match a Service's namespace and name.
/// </summary>
internal sealed class CiliumServiceSelector
{
    public const string NamespaceKey = "io.kubernetes.service.namespace";
    public const string NameKey = "io.kubernetes.service.name";

    public CiliumServiceSelector(JsonObject? selector)
    {
        foreach (var (key, value) in selector.GetObject("matchLabels") ?? [])
        {
            if (key is NamespaceKey or NameKey)
            {
                var values = MigrationContext.ToArray([$"{value}"]);
                AddExpression(new JsonObject { ["key"] = key, ["operator"] = "In", ["values"] = values });
            }
            else
            {
                Labels.GetOrAddObject("matchLabels")[key] = value?.DeepClone();
            }
        }

        foreach (var expression in selector.GetArray("matchExpressions").EnumerateObjects())
            AddExpression(expression.DeepClone().AsObject());
    }

    /// <summary>The selector without the special keys.</summary>
    public JsonObject Labels { get; } = [];

    /// <summary>The conditions on the namespace, as match expressions for a Namespace's labels.</summary>
    public JsonArray NamespaceExpressions { get; } = [];

    public bool SelectsByName { get; private set; }

    private void AddExpression(JsonNode expression)
    {
        switch (expression["key"].AsString())
        {
            case NameKey:
                SelectsByName = true;
                break;
            case NamespaceKey:
                expression["key"] = "kubernetes.io/metadata.name";
                NamespaceExpressions.Add(expression);
                break;
            default:
                Labels["matchExpressions"] ??= new JsonArray();
                Labels.GetArray("matchExpressions")!.Add(expression);
                break;
        }
    }
}
