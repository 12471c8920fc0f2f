using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;

namespace Clarion.Routing.Rules;

/// <summary>
/// The filter ExternalAuth as an annotation, for clusters whose HTTPRoutes have no such field:
/// <c>http://SERVICE[.NAMESPACE][:PORT][/PATH]</c>, or with <c>grpc</c>. Unlike the filter, the annotation always calls
/// exactly that path; see <see cref="Snapshots.AuthServer.HasFixedPath"/>.
/// </summary>
internal static class ExternalAuthAnnotation
{
    /// <summary>What login pages look at. Without the cookie nobody would ever be known to them.</summary>
    private static readonly string[] Headers = ["Accept", "Cookie", "Origin", "User-Agent", "X-Requested-With"];

    /// <summary>Converts the annotation of a Gateway or route to a filter.</summary>
    /// <returns>Null without the annotation. An invalid value gives an unsupported filter, to fail closed.</returns>
    public static HttpRouteFilter? CreateFilter(ObjectMeta owner) =>
        owner.Annotations?.GetValueOrDefault(Annotations.ExternalAuth) is { } text
            ? new HttpRouteFilter("ExternalAuth", ExternalAuth: Parse(text))
            : null;

    private static HttpExternalAuth? Parse(string text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Port <= 0
            || url.UserInfo.Length + url.Query.Length + url.Fragment.Length > 0
            || url.Host.Split('.') is not [var name, .. var space] || space is not ([] or [_] or [_, "svc", ..]))
            return null;
        var service = new BackendReference(name, Namespace: space.FirstOrDefault(), Port: url.Port);
        return url.Scheme switch
        {
            "http" => new("HTTP", service, new(Headers, null, url.AbsolutePath)),
            "grpc" when url.AbsolutePath.Length <= 1 => new("GRPC", service, Grpc: new()),
            _ => null,
        };
    }
}
