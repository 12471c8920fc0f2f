using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Reasons;

namespace Clarion.Commands.Validate;

/// <summary>Reads the IngressClasses in the files, and assumes those that are not in the files.</summary>
internal static class IngressManifests
{
    /// <summary>
    /// The class that serves the Ingresses of class <c>nginx</c> and those without a class, if the files do not show
    /// which controller serves them. It is not a valid object name, so it cannot conflict.
    /// </summary>
    public const string PossibleClass = "(possible)";

    /// <summary>The Secret that is assumed as the default certificate of a class that is not in the files.</summary>
    public static ObjectKey AssumedCertificate { get; } = new(PossibleClass, PossibleClass);

    /// <param name="defaultName">The name of the class that the chart creates by default.</param>
    public static List<IngressClass> ReadClasses(GatewayManifests manifests, string defaultName)
    {
        var classes = manifests.Read(Kinds.IngressClass);
        var selector = new IngressClassSelector(classes);
        if (selector.Managed.Count == 0)
        {
            var hasNginx = classes.Exists(item => item.Metadata.Name == IngressClassSelector.NginxClassName);
            var hasDefault = selector.GetRequestedName(new Ingress()) is not null;
            classes.Add(CreateClass(PossibleClass, servesNginx: !hasNginx, isDefault: !hasDefault));
        }

        if (!classes.Exists(item => item.Metadata.Name == defaultName))
            classes.Add(CreateClass(defaultName, servesNginx: false, isDefault: false));
        return classes;
    }

    /// <summary>Returns the input outside the files that could resolve a problem, or null if there is none.</summary>
    public static string? FindMissingInput(Diagnostic problem) => (problem.Related.Kind, problem.Code) switch
    {
        ("Ingress", nameof(RoutingReason.BackendNotFound) or nameof(RoutingReason.ProtectionNotChecked)) =>
            "Ingress of auth-url",
        (_, nameof(RoutingReason.RequestsDenied)) => null,
        ("Ingress", _) => problem.Field == "spec.tls" ? "Rule of a TLS host" : "Main Ingress of a canary",
        _ => null,
    };

    private static IngressClass CreateClass(string name, bool servesNginx, bool isDefault) => new()
    {
        Metadata = new ObjectMeta
        {
            Name = name,
            Annotations = new Dictionary<string, string>
            {
                [IngressClassAnnotations.ServeNginxClass] = servesNginx ? "true" : "false",
                [IngressClassAnnotations.IsDefault] = isDefault ? "true" : "false",
                [IngressClassAnnotations.DefaultCertificate] = AssumedCertificate.ToString(),
            },
        },
        Spec = new IngressClassSpec(ControllerNames.Ingress),
    };
}
