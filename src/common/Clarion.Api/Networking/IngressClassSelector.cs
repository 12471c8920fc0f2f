using Clarion.Api.Vocabulary;

namespace Clarion.Api.Networking;

/// <summary>Decides which of Clarion's IngressClasses, if any, serves an Ingress.</summary>
public sealed class IngressClassSelector
{
    /// <summary>The name of ingress-nginx's class.</summary>
    public const string NginxClassName = "nginx";

    /// <summary>The entry of <c>serve-classes</c> for the Ingresses that name no class.</summary>
    public const string NoClassName = "_";

    /// <summary>The annotation that selected the class before <c>spec.ingressClassName</c> existed.</summary>
    public const string LegacyAnnotation = "kubernetes.io/ingress.class";

    private readonly Dictionary<string, IngressClass> classesByName;

    /// <param name="classes">The IngressClasses of all controllers.</param>
    public IngressClassSelector(IEnumerable<IngressClass> classes)
    {
        var newestFirst = classes.Where(entry => entry.Metadata.DeletionTimestamp is null)
            .OrderByDescending(entry => entry.Metadata.CreationTimestamp).ThenBy(entry => entry.Metadata.Key).ToList();
        Managed = [.. newestFirst.Where(entry => entry.Spec.Controller == ControllerNames.Ingress)];
        classesByName = Managed.ToDictionary(entry => entry.Metadata.Name, StringComparer.Ordinal);
        foreach (var substitute in Managed.Reverse())
        {
            foreach (var (name, _) in GetOtherClasses(substitute))
                classesByName.TryAdd(name, substitute);
        }

        // If there are several default classes, the API server also chooses the newest.
        DefaultName = classesByName.ContainsKey(NoClassName)
            ? NoClassName
            : newestFirst.Find(entry => IsTrue(entry, IngressClassAnnotations.IsDefault))?.Metadata.Name;
    }

    /// <summary>Clarion's classes, newest first.</summary>
    public IReadOnlyList<IngressClass> Managed { get; }

    /// <summary>The name that an Ingress without a class requests, or null if there is no default class.</summary>
    public string? DefaultName { get; }

    /// <summary>Returns the class that an Ingress names, or null if it names none.</summary>
    public static string? GetOwnName(Ingress ingress)
    {
        ArgumentNullException.ThrowIfNull(ingress);
        return ingress.Spec.IngressClassName ?? ingress.Metadata.Annotations?.GetValueOrDefault(LegacyAnnotation);
    }

    /// <summary>Returns the other classes that a class requests to serve. The oldest class gets each name.</summary>
    public static IEnumerable<(string Name, string Annotation)> GetOtherClasses(IngressClass ingressClass)
    {
        ArgumentNullException.ThrowIfNull(ingressClass);
        var list = ingressClass.Metadata.Annotations?.GetValueOrDefault(IngressClassAnnotations.ServeClasses) ?? "";
        var names = AnnotationSyntax.Split(list).Select(name => (name, IngressClassAnnotations.ServeClasses));
        return IsTrue(ingressClass, IngressClassAnnotations.ServeNginxClass)
            ? names.Append((NginxClassName, IngressClassAnnotations.ServeNginxClass))
            : names;
    }

    /// <summary>Returns the name of the class that an Ingress requests, or null if there is no default class.</summary>
    public string? GetRequestedName(Ingress ingress) => GetOwnName(ingress) ?? DefaultName;

    /// <summary>Returns the class that serves a requested class name, or null if Clarion does not serve it.</summary>
    public IngressClass? Find(string? requestedName) =>
        requestedName is null ? null : classesByName.GetValueOrDefault(requestedName);

    private static bool IsTrue(IngressClass ingressClass, string annotation) =>
        ingressClass.Metadata.Annotations?.GetValueOrDefault(annotation) == "true";
}
