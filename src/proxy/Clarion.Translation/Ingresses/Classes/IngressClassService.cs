using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Classes;

/// <summary>
/// Builds the load balancer Service of an IngressClass and its EndpointSlices. The class is exposed like a Gateway with
/// ports 80 and 443 in the namespace of the proxies.
/// </summary>
public sealed class IngressClassService
{
    /// <summary>The label on the Service and the slices of a class. Its value is the name of the Service.</summary>
    public const string Label = IngressClassAnnotations.Prefix + "service";

    private const int MaxNameLength = 63;

    private readonly List<Diagnostic> errors = [];
    private readonly string externalTrafficPolicy = "Local";

    /// <param name="ns">The namespace of the proxies.</param>
    public IngressClassService(IngressClass ingressClass, string ns)
    {
        ArgumentNullException.ThrowIfNull(ingressClass);
        Class = ingressClass;
        PortOwner = new ObjectKey(ns, $"{ingressClass.Metadata.Name} (IngressClass)");
        var name = $"ingress-{ingressClass.Metadata.Name}";
        StandIn = new Gateway
        {
            Metadata = new ObjectMeta { Name = name, Namespace = ns, Uid = ingressClass.Metadata.Uid },
            Spec = new GatewaySpec
            {
                Addresses = ReadAddresses(),
                Infrastructure = new GatewayInfrastructure(Annotations: ReadServiceAnnotations()),
            },
        };
        var isValidName = name.Length <= MaxNameLength && !name.Contains('.');
        Key = isValidName ? StandIn.Metadata.Key : GatewayService.GetKey(StandIn);

        var policy = FindAnnotation(IngressClassAnnotations.ExternalTrafficPolicy);
        if (policy is "Local" or "Cluster")
            externalTrafficPolicy = policy;
        else if (policy is not null)
            errors.Add(CreateAnnotationError(IngressClassAnnotations.ExternalTrafficPolicy, "Use Local or Cluster."));
    }

    public static ImmutableArray<ExposedPort> Ports { get; } =
        [new ExposedPort(80, "TCP", "http"), new ExposedPort(443, "TCP", "tls")];

    public IngressClass Class { get; }

    /// <summary>The key of the Service.</summary>
    public ObjectKey Key { get; }

    /// <summary>The name that takes the place of a Gateway's key in the port allocator and in the snapshot.</summary>
    public ObjectKey PortOwner { get; }

    /// <summary>
    /// The Gateway that represents the class in ownership and signature checks. It has the class's UID.
    /// </summary>
    public Gateway StandIn { get; }

    /// <inheritdoc cref="IngressClassAnnotations.SideBySide"/>
    internal bool IsSideBySide => FindAnnotation(IngressClassAnnotations.SideBySide) == "true";

    /// <summary>The errors of the annotations that configure the Service.</summary>
    internal IReadOnlyList<Diagnostic> Errors => errors;

    /// <summary>Returns an instance for each of Clarion's classes.</summary>
    public static IEnumerable<IngressClassService> CreateAll(IngressObjects objects)
    {
        ArgumentNullException.ThrowIfNull(objects);
        return new IngressClassSelector(objects.Classes).Managed
            .Select(entry => new IngressClassService(entry, objects.ComponentNamespace));
    }

    public Service BuildService(string? loadBalancerClass = null)
    {
        var settings = new GatewayServiceSettings(LoadBalancerClass: loadBalancerClass);
        var service = GatewayService.Build(StandIn, Ports, Key.Name, settings);
        return service with
        {
            Metadata = AssignToClass(service.Metadata),
            Spec = service.Spec with { ExternalTrafficPolicy = externalTrafficPolicy },
        };
    }

    /// <summary>Builds the signed slices. See <see cref="ProxyEndpointSlices.Build"/>.</summary>
    public IEnumerable<EndpointSlice> BuildSlices(
        ProxyEndpointSlices slices,
        IReadOnlyCollection<Pod> proxies,
        IReadOnlyDictionary<int, int> proxyPorts,
        IReadOnlyCollection<EndpointSlice> existingSlices)
    {
        ArgumentNullException.ThrowIfNull(slices);
        return slices.Build(StandIn, Key, Ports, proxies, FindProxyPort, existingSlices)
            .Select(slice => slice with { Metadata = AssignToClass(slice.Metadata) });

        int? FindProxyPort(int port) => proxyPorts.TryGetValue(port, out var proxyPort) ? proxyPort : null;
    }

    internal string? FindAnnotation(string name) => Class.Metadata.Annotations?.GetValueOrDefault(name);

    internal Diagnostic CreateAnnotationError(string name, string remedy) => RoutingReason.SettingIgnored.ToDiagnostic(
        $"Annotation {name} of IngressClass {Class.Metadata.Name} is ignored because it has the invalid value "
            + $"{UserText.Quote(FindAnnotation(name) ?? "")}.",
        remedy).AtAnnotation(name);

    private ObjectMeta AssignToClass(ObjectMeta metadata)
    {
        var labels = metadata.Labels!.ToDictionary(StringComparer.Ordinal);
        labels.Remove(GatewayService.GatewayNameLabel);
        labels[Label] = Key.Name;
        var owner = GatewayService.CreateOwnerReference(StandIn) with
        {
            ApiVersion = Kinds.IngressClass.ApiVersion,
            Kind = Kinds.IngressClass.Kind,
            Name = Class.Metadata.Name,
        };
        return metadata with { Labels = labels, OwnerReferences = [owner] };
    }

    private List<GatewayAddress> ReadAddresses()
    {
        if (FindAnnotation(IngressClassAnnotations.LoadBalancerIPs) is not { } text)
            return [];
        var addresses = text.Split(',', StringSplitOptions.TrimEntries);
        if (addresses.All(address => IpAddress.TryParse(address, out _)))
            return IsSideBySide ? [] : [.. addresses.Select(address => new GatewayAddress("IPAddress", address))];
        errors.Add(CreateAnnotationError(
            IngressClassAnnotations.LoadBalancerIPs, "Use a comma-separated list such as 192.0.2.10,2001:db8::10."));
        return [];
    }

    private IReadOnlyDictionary<string, string>? ReadServiceAnnotations()
    {
        if (FindAnnotation(IngressClassAnnotations.ServiceAnnotations) is not { } text)
            return null;
        try
        {
            return JsonSerializer.Deserialize(text, ApiJson.Default.IReadOnlyDictionaryStringString);
        }
        catch (JsonException exception)
        {
            errors.Add(CreateAnnotationError(
                IngressClassAnnotations.ServiceAnnotations,
                $"Use a JSON object with string values, and correct the error at {exception.Path}."));
            return null;
        }
    }
}
