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
/// ports 80 and 443, and any further ones, in the namespace of the proxies.
/// </summary>
public sealed class IngressClassService
{
    /// <summary>The label on the Service and the slices of a class. Its value is the name of the Service.</summary>
    public const string Label = IngressClassAnnotations.Prefix + "service";

    private const int MaxNameLength = 63;

    private readonly List<Diagnostic> errors = [];
    private readonly string? externalTrafficPolicy;

    /// <param name="ns">The namespace of the proxies.</param>
    /// <param name="findService">Returns a Service, or null if it does not exist.</param>
    public IngressClassService(IngressClass ingressClass, string ns, Func<ObjectKey, Service?> findService)
    {
        ArgumentNullException.ThrowIfNull(ingressClass);
        Class = ingressClass;
        PortOwner = new ObjectKey(ns, QualifiedName.AddKind(ingressClass.Metadata.Name, "IngressClass"));
        FurtherPorts = ReadPorts();
        Existing =
        [
            .. ReadServiceKeys(IngressClassAnnotations.ExistingServices)
                .Select(key => new ExistingService(key, findService(key), ingressClass.Metadata.Name, FurtherPorts)),
        ];
        AuthServices = [.. ReadServiceKeys(IngressClassAnnotations.AuthServices)];
        FixedStatus = ReadFixedStatus();
        var name = $"ingress-{ingressClass.Metadata.Name}";
        var annotations = ReadServiceAnnotations();
        SourceRanges = ClassSourceRanges.Read(
            FindAnnotation(IngressClassAnnotations.ServiceAnnotations) ?? "", annotations, errors);

        // The API server rejects the annotation on a Service that has no load balancer IP.
        annotations = annotations?.Where(entry => entry.Key != Service.SourceRangesAnnotation).ToDictionary();
        StandIn = new Gateway
        {
            Metadata = new ObjectMeta { Name = name, Namespace = ns, Uid = ingressClass.Metadata.Uid },
            Spec = new GatewaySpec
            {
                Addresses = ReadAddresses(),
                Infrastructure = new GatewayInfrastructure(Annotations: annotations),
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

    public static ImmutableArray<ExposedPort> WebPorts { get; } =
        [new ExposedPort(80, "TCP", "http"), new ExposedPort(443, "TCP", "tls")];

    public IngressClass Class { get; }

    /// <summary>The valid entries of <see cref="IngressClassAnnotations.Ports"/>.</summary>
    public IReadOnlyList<ClassPort> FurtherPorts { get; }

    /// <summary>The key of the Service.</summary>
    public ObjectKey Key { get; }

    /// <summary>The name that takes the place of a Gateway's key in the port allocator and in the snapshot.</summary>
    public ObjectKey PortOwner { get; }

    /// <summary>
    /// The Gateway that represents the class in ownership and signature checks. It has the class's UID.
    /// </summary>
    public Gateway StandIn { get; }

    /// <inheritdoc cref="IngressClassAnnotations.ExistingServices"/>
    public IReadOnlyList<ExistingService> Existing { get; }

    /// <summary>Whether clients reach the class through the first existing Service.</summary>
    public bool IsCutOver => Existing is [{ IsServed: true }, ..];

    /// <summary>The key of the Service through which clients reach the class.</summary>
    public ObjectKey ServingKey => IsCutOver ? Existing[0].Key : Key;

    /// <summary>Whether the class has the annotation for existing Services, even with an invalid value.</summary>
    internal bool NamesExistingServices => FindAnnotation(IngressClassAnnotations.ExistingServices) is { Length: > 0 };

    /// <summary>The clients that the annotations for the Service allow, or null for all.</summary>
    internal IReadOnlyList<Prefix>? SourceRanges { get; }

    /// <inheritdoc cref="IngressClassAnnotations.AuthServices"/>
    internal HashSet<ObjectKey> AuthServices { get; }

    /// <summary>The valid entries of <see cref="IngressClassAnnotations.StatusAddress"/>, or null without it.</summary>
    internal IReadOnlyList<LoadBalancerIngress>? FixedStatus { get; }

    /// <summary>The errors of the annotations that name or configure Services.</summary>
    internal IReadOnlyList<Diagnostic> Errors => errors;

    /// <summary>The proxy ports that the class needs.</summary>
    internal PortRequest PortRequest => new(PortOwner, StandIn, Key, [.. Ports.Select(port => port.Number)]);

    private IEnumerable<ExposedPort> Ports => WebPorts.Concat(FurtherPorts.Select(port => port.Exposed));

    /// <summary>
    /// Builds the class's own Service. It copies the restrictions and the ports of the first existing Service, so that
    /// the tests before a cutover open nothing to further clients.
    /// </summary>
    public Service BuildService(string? loadBalancerClass = null)
    {
        var original = Existing is [var first, ..] ? first.Service : null;
        var settings = new GatewayServiceSettings(
            ExternalTrafficPolicy: externalTrafficPolicy ?? original?.Spec.ExternalTrafficPolicy,
            LoadBalancerClass: original is null ? loadBalancerClass : original.Spec.LoadBalancerClass);
        var further = FurtherPorts.Where(port => Existing.Count == 0 || Existing[0].Lists(port));
        var ports = WebPorts.Concat(further.Select(port => port.Exposed));
        var service = GatewayService.Build(StandIn, ports, Key.Name, settings);
        var spec = service.Spec;
        var copied = original is null ? [] : ExistingService.GetSourceRanges(original);
        var ranges = copied.Count > 0 ? copied : ClassSourceRanges.Format(SourceRanges);
        if (spec.Type == "LoadBalancer")
            spec = spec with { LoadBalancerSourceRanges = ranges };

        // kube-proxy does not restrict a family for which there are no source ranges.
        if (original?.Spec.IpFamilies is { } families && spec.IpFamilies is null)
            spec = spec with { IpFamilies = families, IpFamilyPolicy = original.Spec.IpFamilyPolicy };
        return service with { Metadata = AssignToClass(service.Metadata), Spec = spec };
    }

    /// <summary>Builds the slices of all Services in use. See <see cref="ProxyEndpointSlices.Build"/>.</summary>
    public IEnumerable<EndpointSlice> BuildSlices(
        ProxyEndpointSlices slices,
        IReadOnlyCollection<Pod> proxies,
        IReadOnlyDictionary<int, int> proxyPorts,
        IReadOnlyCollection<EndpointSlice> existingSlices)
    {
        ArgumentNullException.ThrowIfNull(slices);
        return Existing.Where(existing => existing.IsServed).SelectMany(existing => Build(existing.Key, existing.Ports))
            .Concat(Build(Key, Ports))
            .Select(slice => slice with { Metadata = AssignToClass(slice.Metadata) });

        IEnumerable<EndpointSlice> Build(ObjectKey service, IEnumerable<ExposedPort> ports) => slices.Build(
            StandIn, service, ports, proxies, FindProxyPort,
            [.. existingSlices.Where(slice => slice.Metadata.Namespace == service.Namespace)]);

        int? FindProxyPort(int port) => proxyPorts.TryGetValue(port, out var proxyPort) ? proxyPort : null;
    }

    internal string? FindAnnotation(string name) => Class.Metadata.Annotations?.GetValueOrDefault(name);

    internal Diagnostic CreateAnnotationError(string name, string remedy)
    {
        // The annotations for the Service can have the credentials of a cloud provider.
        var value = name == IngressClassAnnotations.ServiceAnnotations
            ? UrlCredentials.Placeholder
            : UserText.Quote(FindAnnotation(name) ?? "");
        return RoutingReason.SettingIgnored.ToDiagnostic(
            $"Annotation {name} of IngressClass {Class.Metadata.Name} is ignored because it has the invalid value "
                + $"{value}.",
            remedy).AtAnnotation(name);
    }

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

    private List<ObjectKey> ReadServiceKeys(string annotation)
    {
        var keys = new List<ObjectKey>();
        foreach (var entry in AnnotationSyntax.Split(FindAnnotation(annotation) ?? "").Distinct())
        {
            if (entry.Split('/') is [var ns, var name] && new[] { ns, name }.All(DnsName.IsSubdomain))
            {
                keys.Add(new ObjectKey(ns, name));
                continue;
            }

            errors.Add(RoutingReason.SettingIgnored.ToDiagnostic(
                $"The invalid entry {UserText.Quote(entry)} in annotation {annotation} is ignored.",
                "Use a comma-separated list of NAMESPACE/NAME.").AtAnnotation(annotation));
        }

        return keys;
    }

    private List<ClassPort> ReadPorts()
    {
        const string Annotation = IngressClassAnnotations.Ports;
        var ports = new List<ClassPort>();
        foreach (var entry in ClassPort.Split(FindAnnotation(Annotation) ?? "").Distinct())
        {
            var (port, fix) = ClassPort.Parse(entry);
            if (ports.Exists(other => other.Name == port?.Name))
                fix = "List each port only once.";
            else if (ports.Count == ClassPort.MaxCount)
                fix = $"List at most {ClassPort.MaxCount} ports, and use a Gateway for the others.";
            if (fix is null)
            {
                ports.Add(port!);
                continue;
            }

            errors.Add(RoutingReason.SettingIgnored
                .ToDiagnostic($"The entry {UserText.Quote(entry)} in annotation {Annotation} is ignored.", fix)
                .AtAnnotation(Annotation));
        }

        return ports;
    }

    private List<GatewayAddress> ReadAddresses()
    {
        if (FindAnnotation(IngressClassAnnotations.LoadBalancerIPs) is not { } text)
        {
            // The temporary IP is released at the cutover, and a proxy that had no load balancer IP gets none.
            var needsTemporaryIP = Existing is [{ IsServed: false, Service.Spec.Type: "LoadBalancer" }, ..];
            return NamesExistingServices && !needsTemporaryIP ? [RequestedAddresses.AnyClusterIP] : [];
        }

        var addresses = text.Split(',', StringSplitOptions.TrimEntries);
        if (addresses.All(address => IpAddress.TryParse(address, out _)))
            return [.. addresses.Select(address => new GatewayAddress("IPAddress", address))];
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

    private List<LoadBalancerIngress>? ReadFixedStatus()
    {
        const string Annotation = IngressClassAnnotations.StatusAddress;
        if (FindAnnotation(Annotation) is not { Length: > 0 } text)
            return null;
        var entries = new List<LoadBalancerIngress>();
        foreach (var entry in AnnotationSyntax.Split(text.ToLowerInvariant()).Distinct())
        {
            if (IpAddress.TryParse(entry, out var address))
                entries.Add(new LoadBalancerIngress($"{address}"));
            else if (DnsName.IsSubdomain(entry) && entry.Any(char.IsAsciiLetter))
                entries.Add(new LoadBalancerIngress(Hostname: entry));
            else
                errors.Add(CreateAnnotationError(Annotation, $"Replace {UserText.Quote(entry)} with an IP or a name."));
        }

        return entries;
    }
}
