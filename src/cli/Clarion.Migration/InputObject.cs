using System.Text.Json.Nodes;
using Clarion.Schemas;
using Clarion.Translation.Ingresses.Classes;

namespace Clarion.Migration;

/// <summary>A Kubernetes object, or a document without a kind such as Helm values. The content is untrusted.</summary>
/// <param name="Origin">The location as FILE:LINE, or null if the object was read from a cluster.</param>
public sealed record InputObject(JsonObject Json, string? Origin = null)
{
    /// <summary>The API group, or an empty string for the core group.</summary>
    public string Group => Json.GetString("apiVersion")?.Split('/') is [var group, _] ? group : "";

    public string Kind => Json.GetString("kind") ?? "";

    public string Name => Json.GetObject("metadata").GetString("name") ?? "";

    public string Namespace => Json.GetObject("metadata").GetString("namespace") ?? "";

    public JsonObject Labels => Json.GetObject("metadata").GetObject("labels") ?? [];

    public JsonObject Annotations => Json.GetObject("metadata").GetObject("annotations") ?? [];

    public JsonObject Spec => Json.GetObject("spec") ?? [];

    /// <summary>Whether the object is the Service of an old proxy that now leads only to Clarion's proxies.</summary>
    public bool IsCutOver => Spec.GetObject("selector")?[ExistingService.Label] is not null;

    /// <summary>KIND/NAMESPACE/NAME without the empty parts, or "Document" if there is no kind.</summary>
    public string Title => Kind.Length == 0
        ? "Document"
        : string.Join('/', new[] { Kind, Namespace, Name }.Where(part => part.Length > 0));

    /// <summary>Returns whether two objects have the same namespace, or one gets it when it is applied.</summary>
    internal bool MayShareNamespace(InputObject other) =>
        Namespace == other.Namespace || Namespace.Length == 0 || other.Namespace.Length == 0;

    /// <summary>Returns the addresses in the status of a Service, an Ingress or a Gateway.</summary>
    internal IEnumerable<string> GetStatusAddresses()
    {
        var status = Json.GetObject("status");
        var entries = status.GetObject("loadBalancer").GetArray("ingress") ?? status.GetArray("addresses");
        return entries.EnumerateObjects().Select(entry => entry.GetString("ip") ?? entry.GetString("value"))
            .OfType<string>();
    }
}
