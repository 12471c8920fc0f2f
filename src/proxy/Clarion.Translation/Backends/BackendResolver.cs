using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Addresses;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Backends;

/// <summary>Resolves backend references to Service ports or DNS names.</summary>
/// <param name="findService">Returns a Service, or null if it does not exist.</param>
internal sealed class BackendResolver(
    TrackedObjects objects, Func<ControlPlane> getControlPlane, Func<ObjectKey, BackendService?> findService)
{
    public ControlPlane ControlPlane => getControlPlane();

    /// <summary>Returns a Service, or null if it does not exist.</summary>
    public BackendService? FindService(ObjectKey key) => findService(key);

    /// <summary>Resolves a backend reference, and checks the ReferenceGrants if it crosses namespaces.</summary>
    /// <param name="kind">The kind of the object that contains the reference.</param>
    /// <param name="referrer">The metadata of that object.</param>
    /// <param name="field">The location of the reference, one of <see cref="ReferenceFields"/>.</param>
    /// <param name="isUdp">Whether the port is a UDP port, as that of a UDPRoute always is.</param>
    public BackendResolution Resolve(
        string kind, ObjectMeta referrer, BackendReference reference, string field, bool isUdp = false)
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

        var protocol = isUdp || kind == "UDPRoute" ? "UDP" : "TCP";
        var name = BackendId.ForService(key.Namespace, key.Name, reference.Port, isUdp: protocol == "UDP");

        if (findService(key) is not { } service)
        {
            var failure = CreateFailure(
                RoutingReason.BackendNotFound, $"Service {key} not found.", $"Create the Service or correct {field}.");
            return failure with { Error = failure.Error!.WithRelated("Service", key) };
        }

        var port = service.FindPort(reference.Port, protocol);
        if (service.Service.Spec.Type == "ExternalName")
        {
            // An ExternalName bypasses ReferenceGrants, so only Ingresses can do without the opt-in.
            var allowsNames = kind == IngressNames.Kind ? objects.TrustsDestinations : objects.AllowsExternalNames;
            port ??= new ServicePort(Port: reference.Port ?? 0);
            return ResolveExternalName(name, key, service, port, allowsNames, field);
        }

        if (port is null)
        {
            return CreateFailure(
                RoutingReason.BackendNotFound,
                $"Service {key} has no {protocol} port{(reference.Port is { } number ? $" {number}" : " selected")}.",
                $"Use one of the Service's ports in {field}.");
        }

        return ResolvePort(name, key, service, port, field);
    }

    /// <summary>
    /// Accepts hand-written endpoints whose port has another name, as ingress-nginx does. Such a backend gets a
    /// separate name, because the other users of the Service must not get those endpoints.
    /// </summary>
    public Backend AddPortFallback(Backend backend) =>
        backend is { Name: { } name, External: null } && findService(backend.Service)?.UnmatchedPorts
            .FirstOrDefault(port => (port.Name ?? "") == backend.PortName) is { } port
            ? backend with { Name = name.CreateVariant("any port name"), FallbackPort = port }
            : backend;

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
        var name = BackendId.ForHost(endpoint.Host, port, usesTls);
        var tls = usesTls ? new BackendTlsSettings(endpoint.Host, null) : null;
        return new BackendResolution(new Backend(name, UsesH2c: false, tls, []) { External = endpoint });
    }

    private static BackendResolution CreateFailure(RoutingReason reason, string detail, string remedy) =>
        new BackendResolution(null, reason.ToDiagnostic(detail, remedy));

    /// <param name="port">The referenced port, which the Service need not list.</param>
    private BackendResolution ResolveExternalName(
        BackendId name, ObjectKey key, BackendService service, ServicePort port, bool isEnabled, string field)
    {
        var number = port.TargetPort?.Number is > 0 and var target ? target : port.Port;
        var endpoint = new ExternalEndpoint(ExternalNames.Normalize(service.Service.Spec.ExternalName ?? ""), number);
        var subject = $"Service {key} has spec.externalName";
        if (ExternalNames.Validate(endpoint, isEnabled, ControlPlane, subject, field) is { } error)
            return new BackendResolution(null, error);
        var resolution = ResolvePort(name, key, service, port, field);
        return resolution.Backend is { } backend ? new(backend with { External = endpoint }) : resolution;
    }

    private static BackendResolution ResolvePort(
        BackendId name, ObjectKey key, BackendService service, ServicePort port, string field)
    {
        if (service.LeadsToProxies)
        {
            return CreateFailure(
                RoutingReason.InvalidKind,
                $"Service {key} leads to Clarion's proxies, so requests would loop through them.",
                $"Reference the application's Service in {field}.");
        }

        if (service.BlockedPorts.Contains(port.Name ?? ""))
        {
            return CreateFailure(
                RoutingReason.InvalidKind,
                $"Port {port.Port} of Service {key} leads to {ControlPlane.Description}.",
                Destinations.ControlPlaneRemedy);
        }

        var (policy, portPolicies) = service.FindPolicies(key, port.Name ?? "");
        if (policy is null && port.AppProtocol == "kubernetes.io/wss")
        {
            return CreateFailure(
                RoutingReason.UnsupportedProtocol,
                $"Port {port.Port} of Service {key} has appProtocol kubernetes.io/wss, which requires TLS.",
                "Create a BackendTLSPolicy for the Service.");
        }

        // Fail closed: if the policy is unusable, requests fail instead of being sent in plaintext.
        var isUsable = policy is null || policy.Settings is not null;
        var usesH2c = port.AppProtocol == "kubernetes.io/h2c";
        return new BackendResolution(new Backend(isUsable ? name : null, usesH2c, policy?.Settings, portPolicies)
        {
            Service = key,
            PortName = port.Name ?? "",
        });
    }
}
