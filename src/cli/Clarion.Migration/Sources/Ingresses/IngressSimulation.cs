using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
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
    /// <summary>The default name of Clarion's IngressClass.</summary>
    public const string DefaultClass = "clarion";

    private readonly ILookup<ObjectKey, Service> services =
        ReadAll(context, Kinds.Service).ToLookup(service => service.Metadata.Key);

    private readonly List<ReferenceGrant> grants = ReadAll(context, Kinds.ReferenceGrant);

    /// <summary>The class that Clarion's chart creates by default.</summary>
    public static IngressClass ChartClass { get; } = new()
    {
        Metadata = new ObjectMeta { Name = DefaultClass },
        Spec = new IngressClassSpec(ControllerNames.Ingress),
    };

    public IngressSecrets Secrets { get; } = new(context);

    /// <summary>The options of the installed gateway controller, or the defaults if the input has none.</summary>
    private TrustOptions Trust { get; } = Workload.FindAll(context)
        .Where(workload => workload.Item.Namespace == context.GatewayNamespace)
        .SelectMany(workload => workload.Containers)
        .Select(container => TrustOptions.Read(container.GetArray("args").EnumerateStrings())).OfType<TrustOptions>()
        .FirstOrDefault(options => options != TrustOptions.Default, TrustOptions.Default);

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

    /// <summary>Translates Ingresses that have distinct names, as if they all requested the class of a plan.</summary>
    /// <param name="plans">All plans, because any class can serve the host of an <c>auth-url</c>.</param>
    public TranslationResult Translate(List<IngressCandidate> candidates, ClassPlan plan, List<ClassPlan> plans)
    {
        var authHosts = candidates.Select(entry => entry.Settings.ExternalAuth?.Url.Host).OfType<string>().ToHashSet();
        var classes = plans.ToDictionary(other => other, other => other.CreateFinalClass());
        var loginServers =
            from other in plans
            from entry in other.Ingresses
            where entry.Ingress.Spec.Rules.Any(rule => authHosts.Contains(rule.Host ?? ""))
            select SetClass(entry.Ingress, classes[other]);
        var ingresses = candidates.Select(entry => SetClass(entry.Ingress, classes[plan]))
            .UnionBy(loginServers, ingress => ingress.Metadata.Key);
        var objects = CreateObjects(classes[plan], [.. ingresses], plan.Policy);
        var allClasses = objects.Ingress.Classes.UnionBy(classes.Values, entry => entry.Metadata.Name);
        return Translator.Translate(objects with { Ingress = objects.Ingress with { Classes = [.. allClasses] } });

        static Ingress SetClass(Ingress ingress, IngressClass ingressClass) =>
            ingress with { Spec = ingress.Spec with { IngressClassName = ingressClass.Metadata.Name } };
    }

    /// <summary>Returns the problems that the gateway controller would report for a class's annotations.</summary>
    public IEnumerable<Diagnostic> ValidateClass(IngressClass ingressClass) =>
        Translator.Translate(CreateObjects(ingressClass, [], policy: null) with { FindService = _ => null })
            .Ingresses.Classes[ingressClass.Metadata.Name].Problems
            .Where(problem => problem.Code != nameof(RoutingReason.AddressNotAssigned));

    /// <summary>Returns whether a Service needs a consent that the operator has not given.</summary>
    public bool IsForbiddenExternalName(ObjectKey key) =>
        !Trust.AllowsExternalNames && services[key].Any(service => service.Spec.Type == "ExternalName");

    /// <summary>Returns the errors because of which a class's default policy would be rejected.</summary>
    public IEnumerable<Diagnostic> ValidateClassPolicy(JsonObject spec)
    {
        var policy = new ClassPolicy(new ObjectKey(context.GatewayNamespace, "converted"), spec);
        if (Read(policy.ToJson(), Kinds.TrafficPolicy).InvalidField is { } invalidField)
        {
            var detail = $"The value of {invalidField} has the wrong type.";
            return [RoutingReason.Invalid.ToDiagnostic(detail, "Correct the value.")];
        }

        var result = Translator.Translate(CreateObjects(ChartClass, [], policy) with { AllowsExternalNames = true });
        return result.TrafficPolicies[policy.Key].Diagnostics.Where(diagnostic => diagnostic.IsError);
    }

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

    private GatewayObjects CreateObjects(IngressClass ingressClass, List<Ingress> ingresses, ClassPolicy? policy)
    {
        var policyPorts = (policy?.GetBackends() ?? []).Select(backend => (
            Service: new ObjectKey(backend.Namespace ?? "", backend.Name),
            Port: new IngressServicePort(Number: backend.Port)));
        var ports = ingresses.SelectMany(GetReferencedPorts).Concat(policyPorts)
            .ToLookup(entry => entry.Service, entry => entry.Port);
        var policyGrants = (policy?.CreateGrants() ?? []).Select(grant => Read(grant, Kinds.ReferenceGrant).Value!);
        var spec = ingressClass.Spec with { Parameters = policy?.Parameters };
        return Trust.ApplyTo(GatewayObjects.Empty) with
        {
            Ingress = new IngressObjects([ingressClass with { Spec = spec }], ingresses, context.GatewayNamespace)
            {
                ParseCertificate = Secrets.ParseCertificate,
                ParseCaBundle = context.Input.ParseCaBundle,
            },
            TrafficPolicies = policy is null ? [] : [Read(policy.ToJson(), Kinds.TrafficPolicy).Value!],
            ReferenceGrants = [.. grants, .. policyGrants],
            FindService = key => services[key].FirstOrDefault() ?? AssumeService(key, ports[key]),
            FindCertificate = Secrets.FindCertificate,
            TlsSecretExists = Secrets.Exists,
            FindSecretContent = Secrets.FindContent,
            FindConfigMapContent = _ => ObjectContent.Unknown,
            FindProxyPort = (_, port) => port,
        };
    }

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
