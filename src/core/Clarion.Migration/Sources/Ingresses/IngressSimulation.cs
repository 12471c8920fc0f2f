using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Policies;
using Clarion.Api.Vocabulary;
using Clarion.Schemas;
using Clarion.Translation;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>
/// Runs the gateway controller's <see cref="Translator"/> on the input. The Services that a set of files does not
/// contain are assumed to be valid.
/// </summary>
internal sealed class IngressSimulation(MigrationContext context)
{
    /// <summary>The default namespace of the proxies.</summary>
    public const string ComponentNamespace = "clarion-gateway";

    /// <summary>The default name of Clarion's IngressClass.</summary>
    public const string DefaultClass = "clarion";

    private readonly ILookup<ObjectKey, Service> services =
        ReadAll(context, Kinds.Service).ToLookup(service => service.Metadata.Key);

    private readonly List<ReferenceGrant> grants = ReadAll(context, Kinds.ReferenceGrant);

    private readonly ILookup<string, HostOwnership> ownershipsByClass =
        ReadAll(context, Kinds.HostOwnership).ToLookup(record => record.Spec.IngressClassName);

    /// <summary>The class that Clarion's chart creates by default.</summary>
    public static IngressClass ChartClass { get; } = new()
    {
        Metadata = new ObjectMeta { Name = DefaultClass },
        Spec = new IngressClassSpec(ControllerNames.Ingress),
    };

    public IngressSecrets Secrets { get; } = new(context);

    /// <summary>Deserializes an object. An object without a namespace is assumed to be in <c>default</c>.</summary>
    /// <returns>The object, or the path of the field that has the wrong type.</returns>
    public static (T? Value, string? InvalidField) Read<T>(JsonObject json, ObjectKind<T> kind)
        where T : class, IObject
    {
        var copy = json.DeepClone().AsObject();
        copy.Remove("status");
        if (kind.IsNamespaced)
            copy.GetOrAddObject("metadata").SetDefault("namespace", "default");
        try
        {
            return (copy.Deserialize(kind.Json), null);
        }
        catch (JsonException exception)
        {
            return (null, (exception.Path ?? "").TrimStart('$', '.'));
        }
    }

    /// <summary>Returns the input objects of a kind that can be deserialized.</summary>
    public static List<T> ReadAll<T>(MigrationContext context, ObjectKind<T> kind)
        where T : class, IObject =>
    [
        .. context.Input.Objects.Where(item => item.Kind == kind.Kind && item.Group == kind.Group)
            .Select(item => Read(item.Json, kind).Value).OfType<T>(),
    ];

    /// <summary>Translates Ingresses that have distinct names, as if they all requested a class.</summary>
    public TranslationResult Translate(
        IReadOnlyList<Ingress> ingresses, IngressClass ingressClass, bool allowsExternalNames)
    {
        var ports = ingresses.SelectMany(GetReferencedPorts).ToLookup(entry => entry.Service, entry => entry.Port);
        var members = ingresses.Select(
            ingress => ingress with { Spec = ingress.Spec with { IngressClassName = ingressClass.Metadata.Name } });
        var objects = CreateObjects(ingressClass, [.. members], key => ports[key]);
        return Translator.Translate(objects with { AllowsExternalNames = allowsExternalNames });
    }

    /// <summary>Returns the problems that the gateway controller would report for a class's annotations.</summary>
    public IEnumerable<Diagnostic> ValidateClass(IngressClass ingressClass) =>
        Translator.Translate(CreateObjects(ingressClass, [], _ => []) with { FindService = _ => null })
            .Ingresses.Classes[ingressClass.Metadata.Name].Problems;

    /// <summary>Returns whether the input has a Service that is usable only with the operator's consent.</summary>
    public bool IsExternalName(ObjectKey key) => services[key].Any(service => service.Spec.Type == "ExternalName");

    /// <summary>Returns the errors because of which a class's default policy would be rejected.</summary>
    public IEnumerable<Diagnostic> ValidateClassPolicy(JsonObject spec)
    {
        var key = new ObjectKey(ComponentNamespace, "converted");
        var (parsed, invalidField) = Read(new JsonObject { ["spec"] = spec.DeepClone() }, Kinds.TrafficPolicy);
        if (parsed is null)
        {
            var detail = $"The value of {invalidField} has the wrong type.";
            return [RoutingReason.Invalid.ToDiagnostic(detail, "Correct the value.")];
        }

        var policy = parsed with { Metadata = new ObjectMeta { Namespace = key.Namespace, Name = key.Name } };
        var parameters = new IngressClassParameters(
            Kinds.TrafficPolicy.Group, Kinds.TrafficPolicy.Kind, key.Name, key.Namespace, "Namespace");
        var ingressClass = new IngressClass
        {
            Metadata = new ObjectMeta { Name = DefaultClass },
            Spec = new IngressClassSpec(ControllerNames.Ingress, parameters),
        };
        List<PolicyServiceReference?> candidates =
            [policy.Spec.ExternalAuth?.BackendRef, policy.Spec.ErrorPages?[0].Body?.BackendRef];
        var backends = candidates.OfType<PolicyServiceReference>().ToList();
        var objects = CreateObjects(
            ingressClass, [], _ => backends.Select(backend => new IngressServicePort(Number: backend.Port)));
        var result = Translator.Translate(objects with
        {
            TrafficPolicies = [policy],
            ReferenceGrants = [.. backends.Select(backend => Read(CreateGrant(backend), Kinds.ReferenceGrant).Value!)],
            AllowsExternalNames = true,
        });
        return result.TrafficPolicies[key].Diagnostics.Where(diagnostic => diagnostic.IsError);
    }

    /// <summary>Creates the ReferenceGrant that allows a class's default policy to reference a Service.</summary>
    public static JsonObject CreateGrant(PolicyServiceReference service) => new()
    {
        ["apiVersion"] = Kinds.ReferenceGrant.ApiVersion,
        ["kind"] = Kinds.ReferenceGrant.Kind,
        ["metadata"] = new JsonObject { ["name"] = $"clarion-{service.Name}", ["namespace"] = service.Namespace },
        ["spec"] = new JsonObject
        {
            ["from"] = new JsonArray(new JsonObject
            {
                ["group"] = Kinds.TrafficPolicy.Group,
                ["kind"] = Kinds.TrafficPolicy.Kind,
                ["namespace"] = ComponentNamespace,
            }),
            ["to"] = new JsonArray(new JsonObject { ["group"] = "", ["kind"] = "Service", ["name"] = service.Name }),
        },
    };

    private static IEnumerable<(ObjectKey Service, IngressServicePort Port)> GetReferencedPorts(Ingress ingress)
    {
        var backends = ingress.Spec.Rules.SelectMany(rule => rule.Http?.Paths ?? []).Select(path => path.Backend)
            .Append(ingress.Spec.DefaultBackend);
        foreach (var backend in backends)
        {
            if (backend?.Service is { Name: { } name, Port: { } port })
                yield return (new ObjectKey(ingress.Metadata.Key.Namespace, name), port);
        }

        var settings = NginxAnnotations.Read(ingress.Metadata.Key, ingress.Metadata.Annotations);
        if (settings.ExternalAuth?.Url is { Service: { } authServer } url)
            yield return (authServer, new IngressServicePort(Number: url.Port));
        if (settings.DefaultBackend is { } defaultBackend)
            yield return (defaultBackend, new IngressServicePort(Number: 80));
    }

    private GatewayObjects CreateObjects(
        IngressClass ingressClass,
        IReadOnlyList<Ingress> ingresses,
        Func<ObjectKey, IEnumerable<IngressServicePort>> getReferencedPorts) => GatewayObjects.Empty with
        {
            Ingress = new IngressObjects([ingressClass], ingresses, ComponentNamespace)
            {
                Ownerships = ownershipsByClass[ingressClass.Metadata.Name],
            },
            ReferenceGrants = grants,
            FindService = key => services[key].FirstOrDefault() ?? AssumeService(key, getReferencedPorts(key)),
            FindCertificate = Secrets.FindCertificate,
            TlsSecretExists = Secrets.Exists,
            FindSecretContent = Secrets.FindContent,
            FindConfigMapContent = _ => ObjectContent.Unknown,
            FindProxyPort = (_, port) => port,
        };

    private Service? AssumeService(ObjectKey key, IEnumerable<IngressServicePort> references)
    {
        if (context.Input.IsCluster)
            return null;
        var ports = references.Distinct().Select(
            (port, index) => new ServicePort(port.Name, "TCP", port.Number ?? (ushort.MaxValue - index)));
        return new Service
        {
            Metadata = new ObjectMeta { Namespace = key.Namespace, Name = key.Name },
            Spec = new ServiceSpec { Ports = [.. ports] },
        };
    }
}
