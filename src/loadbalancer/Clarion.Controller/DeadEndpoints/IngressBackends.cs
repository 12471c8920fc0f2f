using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;

namespace Clarion.Controller.DeadEndpoints;

/// <summary>Finds the Services to which the Ingresses of Clarion's classes send traffic.</summary>
internal static class IngressBackends
{
    public static IEnumerable<ObjectKey> Find(IEnumerable<IngressClass> classes, IEnumerable<Ingress> ingresses)
    {
        var selector = new IngressClassSelector(classes);
        return
            from ingress in ingresses
            where selector.Find(selector.GetRequestedName(ingress)) is not null
            from service in GetSpecServices(ingress).Concat(GetAnnotationServices(ingress))
            select service;
    }

    private static IEnumerable<ObjectKey> GetSpecServices(Ingress ingress) =>
        from backend in ingress.Spec.Rules.SelectMany(rule => rule.Http?.Paths ?? [])
            .Select(path => path.Backend).Append(ingress.Spec.DefaultBackend)
        let name = backend?.Service?.Name
        where name is not null
        select new ObjectKey(ingress.Metadata.Key.Namespace, name);

    /// <summary>Other namespaces are left out, because the Ingress may not be allowed to use their Services.</summary>
    private static IEnumerable<ObjectKey> GetAnnotationServices(Ingress ingress)
    {
        var ns = ingress.Metadata.Key.Namespace;
        if (FindAnnotation(ingress, "default-backend") is { } name && DnsName.IsSubdomain(name))
            yield return new ObjectKey(ns, name);
        if (FindAnnotation(ingress, "auth-url") is { } text
            && AnnotationSyntax.ParseUrl(text) is { Service: { } service } url
            && service.Namespace == ns
            && AuthUrlVariables.FindUnsupportedUse(url) is null)
            yield return service;
    }

    /// <summary>Returns the value of an ingress-nginx annotation, or null if it is missing or too long.</summary>
    private static string? FindAnnotation(Ingress ingress, string name)
    {
        var value = ingress.Metadata.Annotations?.GetValueOrDefault(IngressAnnotationPrefixes.Nginx + name)?.Trim();
        return value?.Length <= AnnotationSyntax.MaxValueLength ? value : null;
    }
}
