using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace Clarion.Primitives;

/// <summary>
/// Identifies the route or Ingress to which a rule of the proxies belongs. The text is <c>NAMESPACE/NAME</c> for a
/// route, so routes of different kinds can share it, <c>NAMESPACE/NAME (Ingress)</c> for an Ingress, and
/// <c>/NAME (IngressClass)</c> for the TCP and UDP ports of a class.
/// </summary>
[JsonConverter(typeof(RouteIdConverter))]
public sealed record RouteId
{
    private const string IngressKind = "Ingress";
    private const string ClassKind = "IngressClass";

    private RouteId(string text)
    {
        Text = text;
        Kind = Parts.Kind switch
        {
            IngressKind => IngressKind,
            ClassKind => ClassKind,
            _ => null,
        };
    }

    /// <summary>The identifier as it appears in snapshots, logs and metrics.</summary>
    public string Text { get; }

    /// <summary>The kind of the object, or null for a route.</summary>
    public string? Kind { get; }

    public bool IsIngress => Kind == IngressKind;

    public ReadOnlySpan<char> Namespace => Parts.Namespace;

    public ReadOnlySpan<char> Name => Parts.Name;

    private QualifiedName Parts => new(Text);

    [Obsolete("Only tests convert text implicitly. Call Parse.", DiagnosticId = "CLARION1")]
    [return: NotNullIfNotNull(nameof(text))]
    public static implicit operator RouteId?(string? text) => text is null ? null : Parse(text);

    /// <summary>Accepts every text. A text in an unknown format still identifies a route, but lacks parts.</summary>
    public static RouteId Parse(string text) => new(text);

    public static RouteId ForRoute(string ns, string name) => new(ns.Length == 0 ? name : $"{ns}/{name}");

    public static RouteId ForIngress(string ns, string name) =>
        new(QualifiedName.AddKind(ForRoute(ns, name).Text, IngressKind));

    public static RouteId ForClass(string name) => new(QualifiedName.AddKind($"/{name}", ClassKind));

    /// <param name="routeKind">The kind to use for a route, such as <c>HTTPRoute</c>.</param>
    public ObjectId ToObjectId(string routeKind) => Parts.ToObjectId(Kind ?? routeKind);

    public override string ToString() => Text;
}

/// <summary>Serializes a <see cref="RouteId"/> as its text.</summary>
public sealed class RouteIdConverter() : TextIdConverter<RouteId>(RouteId.Parse);
