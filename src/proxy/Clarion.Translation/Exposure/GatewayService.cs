using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;

namespace Clarion.Translation.Exposure;

/// <summary>
/// Builds the Service that provides a Gateway's address. The Service is in the Gateway's namespace and has no selector.
/// <see cref="ProxyEndpointSlices"/> builds its EndpointSlices, which point to the proxies.
/// </summary>
public static class GatewayService
{
    /// <summary>The label that identifies the Gateway on every object that is created for it.</summary>
    public const string GatewayNameLabel = "gateway.networking.k8s.io/gateway-name";

    private const int MaxNameLength = 63;

    /// <summary>
    /// Returns the key for a new Service of a Gateway. The name is the Gateway's name, adjusted to be a valid Service
    /// name, followed by a hash of the original name. The hash keeps the name free for the application's own Service,
    /// and distinguishes Gateways whose adjusted names are equal.
    /// </summary>
    public static ObjectKey GetKey(Gateway gateway)
    {
        ArgumentNullException.ThrowIfNull(gateway);
        var name = gateway.Metadata.Name.Replace('.', '-');
        if (char.IsAsciiDigit(name[0]))
            name = $"gateway-{name}";
        var suffix = $"-{ComputeHash(gateway.Metadata.Name)}";
        var prefix = name[..Math.Min(name.Length, MaxNameLength - suffix.Length)].TrimEnd('-');
        return new ObjectKey(gateway.Metadata.Namespace ?? "", prefix + suffix);
    }

    /// <summary>
    /// Returns the key of the Service that a Gateway has or is to get. A Gateway whose Service has the Gateway's own
    /// name keeps that name, because a renamed Service would lose its IPs.
    /// </summary>
    /// <param name="findService">Returns a Service, or null if it does not exist.</param>
    public static ObjectKey FindKey(Gateway gateway, Func<ObjectKey, Service?> findService)
    {
        ArgumentNullException.ThrowIfNull(findService);
        var key = GetKey(gateway);
        if (findService(key) is { } service && IsOwnedBy(gateway, service.Metadata))
            return key;

        var ownKey = gateway.Metadata.Key;
        var keepsOwnName = findService(ownKey) is { } namesake
            ? IsOwnedBy(gateway, namesake.Metadata)
            : GetAddressRecord(gateway.Metadata)?.StartsWith($"service={ownKey} ", StringComparison.Ordinal) == true;
        return keepsOwnName ? ownKey : key;
    }

    /// <summary>
    /// Returns whether an object was created for the Gateway. An unrelated object with the same name must not be
    /// modified.
    /// </summary>
    public static bool IsOwnedBy(Gateway gateway, ObjectMeta metadata) =>
        metadata.OwnerReferences?.Any(owner => owner.Uid == (gateway.Metadata.Uid ?? "")) == true;

    /// <summary>Builds the desired Service for a Gateway.</summary>
    /// <param name="name">The name from <see cref="FindKey"/>, or null for the name of a new Service.</param>
    /// <param name="settings">The settings from TrafficPolicies, or null for the defaults.</param>
    public static Service Build(
        Gateway gateway, IEnumerable<ExposedPort> ports, string? name = null, GatewayServiceSettings? settings = null)
    {
        var key = GetKey(gateway);
        var requested = new RequestedAddresses(gateway);
        return new Service()
        {
            Metadata = new ObjectMeta()
            {
                Name = name ?? key.Name,
                Namespace = key.Namespace,
                Labels = BuildLabels(gateway),
                Annotations = BuildAnnotations(gateway, requested.LoadBalancerIPs),
                OwnerReferences = [CreateOwnerReference(gateway)],
            },
            Spec = BuildSpec(settings, requested, ports),
        };
    }

    /// <summary>
    /// Returns the keys of the annotations that were copied from the Gateway to the Service, even if their values have
    /// changed since.
    /// </summary>
    public static IEnumerable<string> GetCopiedAnnotationKeys(Service service) =>
        service.Metadata.Annotations?.GetValueOrDefault(Annotations.GatewayAnnotations)?.Split(',')[..^1] ?? [];

    /// <summary>
    /// Returns the address record of the Gateway's Service if the Gateway does not have a copy of it yet, otherwise
    /// null. The copy lets a Gateway regain its IPs when it is restored from a backup without its Service.
    /// </summary>
    public static string? FindUnsavedAddressRecord(Gateway gateway, Service service)
    {
        var record = GetAddressRecord(service.Metadata);
        return IsOwnedBy(gateway, service.Metadata) && record != GetAddressRecord(gateway.Metadata) ? record : null;
    }

    /// <summary>
    /// Adds the Gateway's copy of the address record to a Service that is about to be created. Do not use the result to
    /// update a Service, because the controller owns the record from then on.
    /// </summary>
    public static Service RestoreAddressRecord(Gateway gateway, Service service)
    {
        if (GetAddressRecord(gateway.Metadata) is not { } record)
            return service;
        var annotations = service.Metadata.Annotations?.ToDictionary(StringComparer.Ordinal) ?? [];
        // The record is valid only for the Service that it names, and another Service may have taken the former name.
        annotations[Annotations.AddressRecord] = record.Replace(
            $"service={gateway.Metadata.Key} ", $"service={service.Metadata.Key} ", StringComparison.Ordinal);
        return service with { Metadata = service.Metadata with { Annotations = annotations } };
    }

    private static string? GetAddressRecord(ObjectMeta metadata) =>
        metadata.Annotations?.GetValueOrDefault(Annotations.AddressRecord);

    private static ServiceSpec BuildSpec(
        GatewayServiceSettings? settings, RequestedAddresses requested, IEnumerable<ExposedPort> ports)
    {
        var families = requested.ClusterIPs.Concat(requested.LoadBalancerIPs)
            .Select(address => address.Contains(':') ? "IPv6" : "IPv4").Distinct().ToList();
        var clusterIPSpec = new ServiceSpec
        {
            Type = "ClusterIP",
            ClusterIP = requested.ClusterIPs is [var first, ..] ? first : null,
            ClusterIPs = requested.ClusterIPs.Count > 0 ? requested.ClusterIPs : null,
            IpFamilyPolicy = families.Count switch
            {
                0 => "PreferDualStack",
                1 => "SingleStack",
                _ => "RequireDualStack",
            },
            IpFamilies = families.Count > 0 ? families : null,
            // The API server sets this target port by default. Without it, the Service would never appear up to date.
            Ports =
            [
                .. ports.Select(port =>
                    new ServicePort(
                        port.Name, port.Protocol, port.Number, port.AppProtocol, new TargetPort(port.Number))),
            ],
        };
        if (!requested.NeedsLoadBalancer)
            return clusterIPSpec;

        return clusterIPSpec with
        {
            Type = "LoadBalancer",
            // externalTrafficPolicy: Local preserves the client's IP address for the proxies.
            ExternalTrafficPolicy = settings?.ExternalTrafficPolicy ?? "Local",
            LoadBalancerClass = settings?.LoadBalancerClass,
            AllocateLoadBalancerNodePorts = false,
            LoadBalancerIP = requested.LoadBalancerIPs is [var loadBalancerIP] ? loadBalancerIP : null,
            LoadBalancerSourceRanges = settings?.SourceRanges is { Count: > 0 } ranges
                ? [.. ranges.Select(range => range.ToString())] : null,
        };
    }

    private static Dictionary<string, string>? BuildAnnotations(Gateway gateway, IReadOnlyList<string> loadBalancerIPs)
    {
        // The controller owns the address record. If it were copied, the two controllers would overwrite each other.
        var copiedAnnotations = (gateway.Spec.Infrastructure?.Annotations ?? ImmutableDictionary<string, string>.Empty)
            .Where(entry => entry.Key != Annotations.AddressRecord)
            .OrderBy(entry => entry.Key, StringComparer.Ordinal).ToList();
        var annotations = copiedAnnotations.ToDictionary(
            entry => entry.Key, entry => entry.Value, StringComparer.Ordinal);
        // spec.loadBalancerIP holds only one address, so several addresses need the annotation.
        if (loadBalancerIPs.Count > 1)
            annotations[Annotations.LoadBalancerIPs.Name] = string.Join(',', loadBalancerIPs);
        if (copiedAnnotations.Count > 0)
        {
            // Record the copied keys so that they can be removed later. Append a hash of the entries to detect changed
            // values.
            annotations[Annotations.GatewayAnnotations] = string.Join(
                ',', [.. copiedAnnotations.Select(entry => entry.Key),
                    ComputeHash(string.Join('\n', copiedAnnotations))]);
        }

        return annotations.Count > 0 ? annotations : null;
    }

    internal static Dictionary<string, string> BuildLabels(Gateway gateway) =>
        new Dictionary<string, string>(
            (gateway.Spec.Infrastructure?.Labels ?? ImmutableDictionary<string, string>.Empty).AsEnumerable(),
            StringComparer.Ordinal)
        {
            // A label value has the same length limit as a Service name.
            [GatewayNameLabel] =
                gateway.Metadata.Name.Length <= MaxNameLength ? gateway.Metadata.Name : GetKey(gateway).Name,
        };

    internal static OwnerReference CreateOwnerReference(Gateway gateway) => new()
    {
        ApiVersion = "gateway.networking.k8s.io/v1",
        Kind = "Gateway",
        Name = gateway.Metadata.Name,
        Uid = gateway.Metadata.Uid ?? "",
        Controller = true,
    };

    /// <summary>Computes the 32-bit FNV-1a hash as eight hexadecimal digits.</summary>
    private static string ComputeHash(string text)
    {
        var hash = 2166136261u;
        foreach (var character in text)
            hash = (hash ^ character) * 16777619;
        return hash.ToString("x8", System.Globalization.CultureInfo.InvariantCulture);
    }
}
