using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Addresses;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Backends;

/// <summary>
/// Resolves backend references to Service ports and their endpoints. All references to the same port share one
/// <see cref="Backend"/>. An instance is valid until one of the objects that it reads changes, except for the
/// EndpointSlices that <see cref="Refresh"/> reloads.
/// </summary>
internal sealed class BackendResolver
{
    private readonly Dictionary<ObjectKey, ServiceSlices> slicesByService = [];
    private readonly Dictionary<string, (ServiceSlices Slices, string PortName)> sourcesByName =
        new(StringComparer.Ordinal);

    private readonly Dictionary<string, ExternalEndpoint> externalEndpoints = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Backend> backendsByName = new(StringComparer.Ordinal);
    private readonly Dictionary<string, BackendEndpoints> endpointsByName = new(StringComparer.Ordinal);
    private readonly IReadOnlyDictionary<string, BackendEndpoints>? previousEndpoints;
    private readonly BackendPolicies policies;
    private GatewayObjects objects;

    /// <param name="previous">
    /// The previous resolver, or null for the first translation. Its unchanged endpoint lists are reused.
    /// </param>
    public BackendResolver(GatewayObjects objects, BackendResolver? previous)
    {
        this.objects = objects;
        this.previousEndpoints = previous?.endpointsByName;
        policies = new BackendPolicies(objects);
        ControlPlane = new ControlPlane(objects);
    }

    /// <summary>All BackendTLSPolicies in the cluster.</summary>
    public IEnumerable<PolicyState> Policies => policies.All;

    public ControlPlane ControlPlane { get; }

    /// <summary>Returns whether a Service's new endpoints change what <see cref="ControlPlane"/> blocks.</summary>
    public bool AffectsBlockedPorts(GatewayObjects currentObjects, ObjectKey service) => ControlPlane.Blocks(service)
        || (slicesByService.TryGetValue(service, out var before) && !before.BlockedPorts.SetEquals(
            ControlPlane.FindBlockedPorts(currentObjects.GetEndpointSlices(service))));

    /// <summary>Reloads the EndpointSlices of some Services.</summary>
    /// <returns>The names of the resolved backends of those Services.</returns>
    public List<string> Refresh(GatewayObjects currentObjects, IEnumerable<ObjectKey> services)
    {
        objects = currentObjects;
        var names = new List<string>();
        foreach (var service in services)
        {
            if (!slicesByService.TryGetValue(service, out var before))
                continue;
            var after = new ServiceSlices([.. objects.GetEndpointSlices(service)], before.BlockedPorts)
            {
                Backends = before.Backends,
            };
            slicesByService[service] = after;
            foreach (var name in after.Backends)
            {
                sourcesByName[name] = (after, sourcesByName[name].PortName);
                endpointsByName.Remove(name);
                names.Add(name);
            }
        }

        return names;
    }

    /// <summary>
    /// Returns the endpoint addresses of a backend that <see cref="Resolve"/> has resolved. They are read on the first
    /// call, so a backend that only rejected routes reference costs nothing.
    /// </summary>
    public IReadOnlyList<string> GetEndpoints(string name)
    {
        if (externalEndpoints.TryGetValue(name, out var external))
            return [external.ToString()];
        if (!endpointsByName.TryGetValue(name, out var endpoints))
        {
            var (slices, portName) = sourcesByName[name];
            endpoints = ReadEndpoints(name, slices.Items, portName);
            endpointsByName.Add(name, endpoints);
        }

        return endpoints.Endpoints;
    }

    /// <summary>Resolves a backend reference, and checks the ReferenceGrants if it crosses namespaces.</summary>
    /// <param name="kind">The kind of the object that contains the reference.</param>
    /// <param name="referrer">The metadata of that object.</param>
    /// <param name="field">The location of the reference, one of <see cref="ReferenceFields"/>.</param>
    public BackendResolution Resolve(string kind, ObjectMeta referrer, BackendReference reference, string field)
    {
        if (reference.Group is not (null or "") || reference.Kind is not (null or "Service"))
        {
            return CreateFailure(
                RoutingReason.InvalidKind,
                $"Backend \"{reference.Name}\" has unsupported kind \"{reference.Kind ?? "Service"}\" in group "
                    + $"\"{reference.Group}\".",
                $"Reference a Service in {field}.");
        }

        var ns = referrer.Namespace ?? "";
        var key = new ObjectKey(reference.Namespace ?? ns, reference.Name);
        if (ReferenceGrantValidator.Validate(objects, (kind, ns), "Service", key) is { } error)
            return new BackendResolution(null, error);

        var protocol = kind == "UDPRoute" ? "UDP" : "TCP";
        var name = $"{key.Namespace}/{key.Name}:{reference.Port}{(protocol == "UDP" ? "/udp" : "")}";

        // An ExternalName bypasses ReferenceGrants, so only Ingresses can do without the opt-in. A backend that an
        // Ingress has put into the cache must not give that exemption to a route.
        var allowsNames = kind == IngressNames.Kind ? objects.TrustsDestinations : objects.AllowsExternalNames;
        if (backendsByName.TryGetValue(name, out var cached) && (allowsNames || !externalEndpoints.ContainsKey(name)))
            return new BackendResolution(cached);

        if (objects.FindService(key) is not { } service)
        {
            var failure = CreateFailure(
                RoutingReason.BackendNotFound, $"Service {key} not found.", $"Create the Service or correct {field}.");
            return failure with { Error = failure.Error!.WithRelated("Service", key) };
        }

        var port = ServicePorts.Get(service).Find(reference.Port, protocol);
        if (service.Spec.Type == "ExternalName")
        {
            port ??= new ServicePort(Port: reference.Port ?? 0);
            return ResolveExternalName(name, service, port, allowsNames, field);
        }

        if (port is null)
        {
            return CreateFailure(
                RoutingReason.BackendNotFound,
                $"Service {key} has no {protocol} port{(reference.Port is { } number ? $" {number}" : " selected")}.",
                $"Use one of the Service's ports in {field}.");
        }

        return ResolvePort(name, key, port, field);
    }

    /// <summary>Resolves a server that is named without a Service, for example in a URL.</summary>
    /// <param name="hostname">A DNS name, or an IP address without brackets.</param>
    /// <param name="usesTls">Whether to use TLS, and verify the hostname against the system trust store.</param>
    /// <param name="field">The location of the hostname, such as an annotation.</param>
    public BackendResolution ResolveHostname(string hostname, int port, bool usesTls, string field)
    {
        var endpoint = new ExternalEndpoint(ExternalNames.Normalize(hostname), port);
        var subject = $"The host in {field} is";
        if (ExternalNames.Validate(endpoint, objects.TrustsDestinations, ControlPlane, subject, field) is { } error)
            return new BackendResolution(null, error);
        var name = usesTls ? $"{endpoint}/tls" : $"{endpoint}";
        externalEndpoints[name] = endpoint;
        var tls = usesTls ? new BackendTlsSettings(endpoint.Host, null) : null;
        return new BackendResolution(new Backend(name, UsesH2c: false, tls, []));
    }

    /// <summary>Returns a backend with the same endpoints and other TLS settings, under a separate name.</summary>
    /// <param name="label">The text that identifies the settings. It is appended to the name in parentheses.</param>
    public Backend CreateVariant(Backend backend, string label, BackendTlsSettings tls)
    {
        if (backend.Name is not { } original)
            return backend;
        var name = $"{original} ({label})";
        if (externalEndpoints.TryGetValue(original, out var external))
            externalEndpoints[name] = external;
        else if (sourcesByName.TryAdd(name, sourcesByName[original]))
            sourcesByName[name].Slices.Backends.Add(name);
        return backend with { Name = name, Tls = tls };
    }

    private static BackendResolution CreateFailure(RoutingReason reason, string detail, string remedy) =>
        new BackendResolution(null, reason.ToDiagnostic(detail, remedy));

    /// <param name="port">The referenced port, which the Service need not list.</param>
    private BackendResolution ResolveExternalName(
        string name, Service service, ServicePort port, bool isEnabled, string field)
    {
        var key = service.Metadata.Key;
        var number = port.TargetPort is > 0 ? port.TargetPort.Value : port.Port;
        var endpoint = new ExternalEndpoint(ExternalNames.Normalize(service.Spec.ExternalName ?? ""), number);
        var subject = $"Service {key} has spec.externalName";
        if (ExternalNames.Validate(endpoint, isEnabled, ControlPlane, subject, field) is { } error)
            return new BackendResolution(null, error);
        externalEndpoints[name] = endpoint;
        return ResolvePort(name, key, port, field);
    }

    private BackendResolution ResolvePort(string name, ObjectKey key, ServicePort port, string field)
    {
        if (!slicesByService.TryGetValue(key, out var slices))
        {
            var items = objects.GetEndpointSlices(key).ToList();
            slices = new ServiceSlices(items, ControlPlane.FindBlockedPorts(items));
            slicesByService.Add(key, slices);
        }

        if (slices.HasProxySlice)
        {
            return CreateFailure(
                RoutingReason.InvalidKind,
                $"Service {key} leads to Clarion's proxies, so requests would loop through them.",
                $"Reference the application's Service in {field}.");
        }

        if (ControlPlane.Blocks(key) || slices.BlockedPorts.Contains(port.Name ?? ""))
        {
            return CreateFailure(
                RoutingReason.InvalidKind,
                $"Port {port.Port} of Service {key} leads to {ControlPlane.Description}.",
                Destinations.ControlPlaneRemedy);
        }

        var (policy, portPolicies) = policies.Find(key, port.Name ?? "");
        if (policy is null && port.AppProtocol == "kubernetes.io/wss")
        {
            return CreateFailure(
                RoutingReason.UnsupportedProtocol,
                $"Port {port.Port} of Service {key} has appProtocol kubernetes.io/wss, which requires TLS.",
                "Create a BackendTLSPolicy for the Service.");
        }

        // Fail closed: if the policy is unusable, requests fail instead of being sent in plaintext.
        var isUsable = policy is null || policy.Settings is not null;
        if (isUsable && !externalEndpoints.ContainsKey(name))
        {
            sourcesByName.Add(name, (slices, port.Name ?? ""));
            slices.Backends.Add(name);
        }

        var backend = new Backend(
            isUsable ? name : null, port.AppProtocol == "kubernetes.io/h2c", policy?.Settings, portPolicies);
        backendsByName.Add(name, backend);
        return new BackendResolution(backend);
    }

    private BackendEndpoints ReadEndpoints(string name, List<EndpointSlice> slices, string portName) =>
        previousEndpoints?.GetValueOrDefault(name) is { } cached && cached.PortName == portName
            && cached.Slices.SequenceEqual(slices)
            ? cached : new BackendEndpoints(slices, portName, SelectEndpoints(slices, portName));

    /// <summary>
    /// Returns the ready endpoints or, if none is ready, the terminating endpoints that are still serving, as
    /// kube-proxy does.
    /// </summary>
    private static IReadOnlyList<string> SelectEndpoints(IEnumerable<EndpointSlice> slices, string portName)
    {
        // A dual-stack Service lists each pod once per family. Use IPv6 only if IPv4 has no usable endpoints.
        var families = slices.ToLookup(slice => slice.AddressType);
        foreach (var family in (string[])["IPv4", "IPv6"])
        {
            var candidates = (
                from slice in families[family]
                let port = slice.Ports?.FirstOrDefault(port => (port.Name ?? "") == portName)?.Port
                // The API server accepts any port number and any address string, so both are validated here.
                where port is > 0 and <= ushort.MaxValue
                from endpoint in slice.Endpoints ?? []
                from address in endpoint.Addresses?.Take(1) ?? []
                where IpAddress.TryParse(address, out _)
                select (Address: family == "IPv4" ? $"{address}:{port}" : $"[{address}]:{port}", endpoint.Conditions))
                .ToList();
            var ready = candidates.Where(candidate => candidate.Conditions?.Ready != false).ToList();
            var usable = ready.Count > 0 ? ready : candidates.Where(candidate => candidate.Conditions?.Serving == true);
            IReadOnlyList<string> addresses =
                [.. usable.Select(candidate => candidate.Address).Order(StringComparer.Ordinal)];
            if (addresses.Count > 0)
                return addresses;
        }

        return [];
    }

    /// <summary>The EndpointSlices of a Service, which all its ports share.</summary>
    private sealed record ServiceSlices(List<EndpointSlice> Items, HashSet<string> BlockedPorts)
    {
        /// <summary>The names of the resolved backends that use the slices.</summary>
        public List<string> Backends { get; init; } = [];

        public bool HasProxySlice { get; } = Items.Exists(ProxyEndpointSlices.IsProxySlice);
    }

    /// <summary>The endpoints of a backend, with the EndpointSlices that they were computed from.</summary>
    /// <param name="PortName">The name of the Service port.</param>
    private sealed record BackendEndpoints(
        IReadOnlyList<EndpointSlice> Slices, string PortName, IReadOnlyList<string> Endpoints);
}
