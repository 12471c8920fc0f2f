using System.Globalization;
using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Model.Pools;
using Clarion.Model.Validation;
using Clarion.Primitives.Selectors;

namespace Clarion.Model.Services;

/// <summary>Converts a <c>core/v1</c> Service to a <see cref="ServiceRequest"/>.</summary>
public static class ServiceParser
{
    /// <summary>The weight of a Service without the weight annotation.</summary>
    public const int DefaultWeight = 1;

    /// <summary>
    /// The maximum weight. It is large enough to distinguish busy Services from idle ones, and small enough that the
    /// sum over thousands of Services does not overflow.
    /// </summary>
    public const int MaxWeight = 1_000;

    /// <summary>Limits the entries that are read from <c>spec.externalIPs</c>, which has no size limit.</summary>
    private const int MaxExternalAddresses = 256;

    private const string LoadBalancer = "LoadBalancer";

    /// <summary>
    /// Returns whether Clarion manages a Service. Without <c>--lb-class</c>, Clarion manages Services that have no
    /// <c>spec.loadBalancerClass</c>. With that option, Clarion manages only Services of the given class. Other
    /// Services are never modified.
    /// </summary>
    public static bool IsManaged(Service service, string? loadBalancerClass) =>
        string.IsNullOrEmpty(loadBalancerClass)
            ? service.Spec.LoadBalancerClass is null
            : service.Spec.LoadBalancerClass == loadBalancerClass;

    /// <summary>
    /// Parses a Service. An invalid address request is reported in <see cref="ServiceRequest.Error"/>.
    /// </summary>
    public static ServiceRequest Parse(Service service)
    {
        var metadata = service.Metadata;
        var spec = service.Spec;
        var annotations = metadata.Annotations;
        var isLocal = spec.ExternalTrafficPolicy == nameof(ExternalTrafficPolicy.Local);
        var requestedAddresses = ReadRequestedAddresses(service, out var error);
        var weight = ReadWeight(service, out var warning);
        var name = new ServiceName(metadata.Namespace ?? "", metadata.Name);
        var allocation =
            service.Status.Conditions?.FirstOrDefault(condition => condition.Type == ConditionTypes.AddressAllocated);
        var request = new ServiceRequest(name)
        {
            Uid = metadata.Uid ?? "",
            CreationTimestamp = metadata.CreationTimestamp ?? DateTimeOffset.MaxValue,
            IsLoadBalancer = spec.Type == LoadBalancer,
            Labels = LabelSet.From(metadata.Labels),
            Families = ReadFamilies(spec),
            FamilyPolicy = spec.IpFamilyPolicy switch
            {
                nameof(FamilyPolicy.RequireDualStack) => FamilyPolicy.RequireDualStack,
                nameof(FamilyPolicy.PreferDualStack) => FamilyPolicy.PreferDualStack,
                _ => FamilyPolicy.SingleStack,
            },
            RequestedAddresses = requestedAddresses,
            RequestedPool = FindRequestedPool(service),
            SharingKey = TrimToNull(FindAnnotation(annotations, Annotations.AllowSharedIp)),
            BackendKey = isLocal ? LabelSet.From(spec.Selector).ToString() : "",
            Ports = [.. (spec.Ports ?? []).Select(port => new PortKey(ReadProtocol(port.Protocol), port.Port))],
            AssignedAddresses = ReadAssignedAddresses(service),
            IsStatusFromCilium = CiliumAddresses.AreInStatus(service),
            RecordedPool = ToPoolName(annotations?.GetValueOrDefault(Annotations.IpAllocatedFromPool)),
            Record = AddressRecord.Parse(annotations?.GetValueOrDefault(Annotations.AddressRecord), name),
            HasAllocationCondition = allocation is not null,
            RecordedReason = allocation?.Reason,
            ExternalAddresses = spec.ExternalIPs is { } externalIPs
                ? IpAddress.ParseDistinct(externalIPs.Take(MaxExternalAddresses))
                : [],
            Weight = weight,
            Error = error,
            Warning = warning,
        };
        return ForeignAnnotationParser.AddTo(request, annotations);
    }

    /// <summary>
    /// Returns the IP families of the cluster IPs. The value <c>None</c> of a headless Service is skipped.
    /// </summary>
    private static ImmutableArray<IpFamily> ReadFamilies(ServiceSpec spec)
    {
        var addresses = IpAddress.ParseDistinct(spec.ClusterIPs ?? (IEnumerable<string?>)[spec.ClusterIP]);
        return addresses.Length == 1
            ? [addresses[0].Family]
            : [.. addresses.Select(address => address.Family).Distinct()];
    }

    private static ImmutableArray<IpAddress> ReadRequestedAddresses(Service service, out Diagnostic? error)
    {
        error = null;
        var annotation = TrimToNull(FindAnnotation(service.Metadata.Annotations, Annotations.LoadBalancerIPs));
        var specAddress = TrimToNull(service.Spec.LoadBalancerIP);
        if ((annotation ?? specAddress) is not { } text)
            return [];
        var field = annotation is null
            ? "spec.loadBalancerIP"
            : $"metadata.annotations[{Annotations.LoadBalancerIPs.Name}]";
        var subject = service.Metadata.Key.ToObjectId("Service");
        if (annotation is null || specAddress is null)
            return ReadAddresses(text, subject, field, out error);
        error = ValidationReason.InvalidAddresses.ToError(subject, field,
            "addresses are requested in both the annotation and spec.loadBalancerIP", "Keep only the annotation.");
        return [];
    }

    /// <summary>Returns the pool that the Service requests with MetalLB's annotation, or null.</summary>
    public static PoolName? FindRequestedPool(Service service) =>
        ToPoolName(FindAnnotation(service.Metadata.Annotations, Annotations.AddressPool));

    /// <summary>Parses a comma-separated address request. Returns no addresses if there is an error.</summary>
    internal static ImmutableArray<IpAddress> ReadAddresses(
        string text, ObjectId subject, string field, out Diagnostic? error)
    {
        Diagnostic CreateError(string detail, string fix) =>
            ValidationReason.InvalidAddresses.ToError(subject, field, detail, fix);

        ImmutableArray<IpAddress> addresses = [];
        foreach (var part in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (!IpAddress.TryParse(part, out var address))
            {
                error = CreateError($"{UserText.Quote(part)} is not an IP address",
                    "Use one address, or one IPv4 and one IPv6 address separated by a comma.");
                return [];
            }

            if (address.Value == 0)
            {
                error = CreateError($"\"{part}\" requests an address through DHCP, which Clarion does not support",
                    "Request an address from a pool, or remove the request.");
                return [];
            }

            if (addresses.Any(other => other.Family == address.Family))
            {
                error = CreateError(
                    $"{UserText.Quote(text)} has more than one {address.Family} address",
                    "Request at most one per family.");
                return [];
            }

            addresses = addresses.Add(address);
        }

        error = null;
        return addresses;
    }

    private static int ReadWeight(Service service, out Diagnostic? warning)
    {
        warning = null;
        if (service.Metadata.Annotations?.GetValueOrDefault(Annotations.Weight) is not { } text)
            return DefaultWeight;
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var weight) && weight <= MaxWeight)
            return weight;
        warning = ValidationReason.OutOfRange.ToWarning(
            service.Metadata.Key.ToObjectId("Service"),
            $"metadata.annotations[{Annotations.Weight}]",
            $"{UserText.Quote(text)} is invalid, so the default weight of {DefaultWeight} applies",
            $"Use an integer from 0 to {MaxWeight}.");
        return DefaultWeight;
    }

    /// <summary>
    /// Returns the addresses in <c>status.loadBalancer.ingress</c>, regardless of which controller assigned them.
    /// </summary>
    public static ImmutableArray<IpAddress> ReadAssignedAddresses(Service service) =>
        service.Status.LoadBalancer.Ingress is { Count: > 0 } ingress
            ? IpAddress.ParseDistinct(ingress.Select(entry => entry.Ip))
            : [];

    private static string? FindAnnotation(
        IReadOnlyDictionary<string, string>? annotations, MetalLbAnnotation annotation) =>
        annotations is null
            ? null
            : annotations.GetValueOrDefault(annotation.Name)
                ?? annotations.GetValueOrDefault(annotation.DeprecatedName);

    private static PoolName? ToPoolName(string? name) => TrimToNull(name) is { } text ? new PoolName(text) : null;

    private static string? TrimToNull(string? text) => string.IsNullOrWhiteSpace(text) ? null : text.Trim();

    private static TransportProtocol ReadProtocol(string? protocol) => protocol switch
    {
        "UDP" => TransportProtocol.Udp,
        "SCTP" => TransportProtocol.Sctp,
        _ => TransportProtocol.Tcp,
    };
}
