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
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>
/// Runs the gateway controller's <see cref="Translator"/> on the input. Only a cluster shows that an object is
/// absent. Secrets in files are usually encrypted or placeholders, so they are not read.
/// </summary>
internal sealed class IngressSimulation(MigrationContext context)
{
    /// <summary>The default name of Clarion's IngressClass.</summary>
    public const string DefaultClass = "clarion";

    private readonly ILookup<ObjectKey, Service> services =
        ReadAll(context, Kinds.Service).ToLookup(service => service.Metadata.Key);

    private readonly List<ReferenceGrant> grants = ReadAll(context, Kinds.ReferenceGrant);

    private readonly ILookup<ObjectKey, Secret> secrets =
        (context.Input.IsCluster ? ReadAll(context, Kinds.Secret) : []).ToLookup(secret => secret.Metadata.Key);

    public static SourceResource SecretResource { get; } = new("", "Secret", "secrets", "v1");

    /// <summary>The class that Clarion's chart creates by default.</summary>
    public static IngressClass ChartClass { get; } = new()
    {
        Metadata = new ObjectMeta { Name = DefaultClass },
        Spec = new IngressClassSpec(ControllerNames.Ingress),
    };

    public bool HasMultiTenancy => Trust.Tenancy.IsEnabled;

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
        var authHosts = candidates.Select(entry => entry.Settings.ExternalAuth?.Url.Host).OfType<string>()
            .SelectMany(host => new[] { host, HostKey.GetWildcard(host) }).ToHashSet();
        var classes = plans.ToDictionary(other => other, other => other.CreateFinalClass());
        var loginServers =
            from other in plans
            from entry in other.Ingresses
            where authHosts.Overlaps(entry.Hosts)
            select SetClass(entry.Ingress, classes[other]);
        var ingresses = candidates.Select(entry => SetClass(entry.Ingress, classes[plan]))
            .UnionBy(loginServers, ingress => ingress.Metadata.Key);
        return Translator.Translate(CreateObjects(classes[plan], GetPolicy(plan), ingresses, classes.Values));

        static Ingress SetClass(Ingress ingress, IngressClass ingressClass) =>
            ingress with { Spec = ingress.Spec with { IngressClassName = ingressClass.Metadata.Name } };
    }

    /// <summary>Returns the problems that the gateway controller would report for a class's annotations.</summary>
    public IEnumerable<Diagnostic> ValidateClass(IngressClass ingressClass) =>
        Translator.Translate(CreateObjects(ingressClass, policy: null, [], []) with { FindService = _ => null })
            .Ingresses.Classes[ingressClass.Metadata.Name].Problems
            .Where(problem => problem.Code != nameof(RoutingReason.AddressNotAssigned))
            .Where(problem => !ClassPort.IsPortProblem(problem));

    /// <summary>Returns whether a Secret exists, and Clarion cannot use its certificate.</summary>
    public bool HasUnusableCertificate(ObjectKey key) =>
        secrets[key].Any(secret => context.Input.Certificates.Parse(secret).Certificate is null);

    /// <summary>Returns whether a Secret was read, or is known not to exist.</summary>
    public bool IsSecretChecked(ObjectKey key) => secrets.Contains(key) || IsAbsent(Kinds.Secret.Kind, key);

    /// <summary>Returns whether a problem is a missing Service, which the old proxy cannot reach either.</summary>
    public bool IsAbsentBackend(Diagnostic problem) => context.Input.IsCluster
        && problem is { Related.Kind: "Service", Effect: DiagnosticEffect.Degraded }
        && !services.Contains(new ObjectKey(problem.Related.Namespace, problem.Related.Name));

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

        var objects = CreateObjects(ChartClass, policy, [], []);
        var result = Translator.Translate(objects with { AllowsExternalNames = true });
        return result.TrafficPolicies[policy.Key].Diagnostics.Where(diagnostic => diagnostic.IsError);
    }

    /// <summary>Adds the identity provider of an existing class, which the sign-ins of its Ingresses need.</summary>
    private ClassPolicy? GetPolicy(ClassPlan plan)
    {
        var parameters = plan.Existing?.Spec.Parameters;
        var existing = context.Find(ClassPolicy.Resource)
            .FirstOrDefault(item => item.Namespace == parameters?.Namespace && item.Name == parameters.Name);
        if (existing?.Spec["identityProvider"] is not { } provider
            || Read(existing.Json, Kinds.TrafficPolicy).Value is not { } policy)
            return plan.Policy;
        var spec = plan.Policy?.Spec.DeepClone().AsObject() ?? [];
        spec["identityProvider"] = provider.DeepClone();
        return new ClassPolicy(policy.Metadata.Key, spec);
    }

    private GatewayObjects CreateObjects(
        IngressClass target, ClassPolicy? policy, IEnumerable<Ingress> ingresses, IEnumerable<IngressClass> classes)
    {
        var source = new ManifestSource(IsAbsent);
        source.Add(Kinds.IngressClass, target with { Spec = target.Spec with { Parameters = policy?.Parameters } });
        source.Add(Kinds.IngressClass, classes);
        source.Add(Kinds.Ingress, ingresses);
        source.Add(Kinds.Service, services.Select(group => group.First()));
        source.Add(Kinds.Secret, secrets.Select(group => group.First()));
        if (policy is not null)
        {
            source.Add(Kinds.TrafficPolicy, Read(policy.ToJson(), Kinds.TrafficPolicy).Value!);
            source.Add(
                Kinds.ReferenceGrant, policy.CreateGrants().Select(grant => Read(grant, Kinds.ReferenceGrant).Value!));
        }

        source.Add(Kinds.ReferenceGrant, grants);
        return Trust.ApplyTo(source.Load(context.Input.Certificates, context.GatewayNamespace));
    }

    private bool IsAbsent(string kind, ObjectKey key) => kind switch
    {
        "Service" => context.Input.IsCluster,
        "Secret" => context.Input.AbsentReferences.Contains(SecretResource.WithKey(key)),
        _ => false,
    };
}
