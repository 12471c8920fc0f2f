using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Reasons;

namespace Clarion.Routing.Rules;

/// <summary>
/// Parses the external-auth annotation, an alternative to the ExternalAuth filter for clusters whose HTTPRoute CRD
/// lacks that filter. The format is <c>http://SERVICE[.NAMESPACE][:PORT][/PATH]</c> or
/// <c>grpc://SERVICE[.NAMESPACE]:PORT</c>. Unlike the filter, the annotation always calls exactly the given path. See
/// <see cref="Snapshots.AuthServer.HasFixedPath"/>.
/// </summary>
public static class ExternalAuthAnnotation
{
    /// <summary>
    /// The request headers that are forwarded to an HTTP authorization server. Login proxies depend on them, and need
    /// the cookie to recognize a session.
    /// </summary>
    private static readonly string[] ForwardedHeaders =
        ["Accept", "Cookie", "Origin", "User-Agent", "X-Requested-With"];

    /// <summary>Returns the Service in the annotation, or null if the annotation is absent or invalid.</summary>
    public static BackendReference? FindBackend(ObjectMeta owner)
    {
        ArgumentNullException.ThrowIfNull(owner);
        return Read(owner).Filter?.ExternalAuth?.BackendRef;
    }

    /// <summary>Converts the annotation of a Gateway or route to a filter.</summary>
    /// <returns>
    /// Two nulls if there is no annotation. An invalid value results in an error and a filter without settings, so that
    /// callers fail closed.
    /// </returns>
    internal static (HttpRouteFilter? Filter, RoutingError? Error) Read(ObjectMeta owner)
    {
        if (owner.Annotations?.GetValueOrDefault(Annotations.ExternalAuth) is not { } text)
            return (null, null);

        if (!Uri.TryCreate(text, UriKind.Absolute, out var url))
            return CreateInvalidResult(text, "it is not an absolute URL");
        if (Validate(url) is { } cause)
            return CreateInvalidResult(text, cause);

        var hostLabels = url.Host.Split('.');
        var service = new BackendReference(hostLabels[0], Namespace: hostLabels.ElementAtOrDefault(1), Port: url.Port);
        var settings = url.Scheme == "http"
            ? new HttpExternalAuth("HTTP", service, new ExternalAuthSettings(ForwardedHeaders, null, url.AbsolutePath))
            : new HttpExternalAuth("GRPC", service, Grpc: new ExternalAuthSettings());
        return (new HttpRouteFilter("ExternalAuth", ExternalAuth: settings), null);
    }

    /// <summary>Returns why the URL is invalid, as a clause for the error message, or null if it is valid.</summary>
    private static string? Validate(Uri url)
    {
        if (url.Scheme is not ("http" or "grpc"))
            return "the scheme must be http or grpc";
        if (url.Port <= 0)
            return "the port is missing or 0";
        if (url.UserInfo.Length > 0)
            return "credentials are not allowed";
        if (url.Query.Length > 0)
            return "a query is not allowed";
        if (url.Fragment.Length > 0)
            return "a fragment is not allowed";
        if (url.Host.Split('.') is not ([_] or [_, _] or [_, _, "svc", ..]))
            return "the host is not the name of a Service";
        if (url.Scheme == "grpc" && url.AbsolutePath.Length > 1)
            return "a grpc URL cannot have a path";
        if (!RuleValidator.IsValidPath(url.AbsolutePath))
            return "the path has characters that must be percent-encoded";
        return null;
    }

    private static (HttpRouteFilter Filter, RoutingError Error) CreateInvalidResult(string text, string cause) => (
        new HttpRouteFilter("ExternalAuth"),
        new RoutingError(
            RoutingReason.UnsupportedValue,
            $"Invalid URL {RoutingError.Quote(text)} in annotation {Annotations.ExternalAuth}: {cause}.",
            "Use http://SERVICE[.NAMESPACE][:PORT][/PATH] or grpc://SERVICE[.NAMESPACE]:PORT."));
}
