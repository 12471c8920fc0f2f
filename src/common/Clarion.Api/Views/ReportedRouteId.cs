using System.Text.Json.Serialization;

namespace Clarion.Api.Views;

/// <summary>
/// Identifies the route, Ingress or Gateway to which a proxy attributes failures. The text is the kind, a slash and the
/// proxy's name for the object.
/// </summary>
[JsonConverter(typeof(ReportedRouteIdConverter))]
public sealed record ReportedRouteId(string Kind, RouteId Name)
{
    /// <summary>Accepts every text. A text without a kind identifies no object.</summary>
    public static ReportedRouteId Parse(string text) => text.Split('/', 2) is [var kind, var name]
        ? new ReportedRouteId(kind, RouteId.Parse(name))
        : new ReportedRouteId("", RouteId.Parse(text));

    public static ReportedRouteId ForObject(ObjectId id) => new(id.Kind, id.Kind switch
    {
        "Ingress" => RouteId.ForIngress(id.Namespace, id.Name),
        "IngressClass" => RouteId.ForClass(id.Name),
        _ => RouteId.ForRoute(id.Namespace, id.Name),
    });

    public override string ToString() => $"{Kind}/{Name}";
}

/// <summary>Serializes a <see cref="ReportedRouteId"/> as its text.</summary>
public sealed class ReportedRouteIdConverter() : TextIdConverter<ReportedRouteId>(ReportedRouteId.Parse);
