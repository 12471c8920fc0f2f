using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Gateways;

/// <summary>A Gateway together with its ListenerSets and its Service. It does not depend on any route.</summary>
internal sealed class GatewayState
{
    private const string BackendCertificateField = "spec.tls.backend.clientCertificateRef";

    private readonly Gateway gateway;
    private readonly GatewayPolicies policies;
    private readonly ImmutableArray<ListenerState> ownListeners;
    private readonly RequestedAddresses requestedAddresses;
    private readonly IReadOnlyList<GatewayAddress> addresses = [];
    private readonly IReadOnlyList<Condition> conditions;
    private readonly int attachedSetCount;
    private readonly ListenerCertificate? backendCertificate;
    private readonly Diagnostic? backendCertificateError;

    /// <summary>The accepted listeners, including those of ListenerSets. Empty if the Gateway is rejected.</summary>
    private readonly List<ListenerState> served;

    /// <summary>The reason why the Gateway's Service cannot be written, or null if none is known.</summary>
    private readonly Diagnostic? serviceError;

    /// <summary>The reason why the Gateway is not accepted or not programmed, or null.</summary>
    private readonly Diagnostic? programmingError;

    /// <param name="sets">The ListenerSets that reference the Gateway, in any order.</param>
    public GatewayState(
        GatewayPolicies policies,
        RouteParent own,
        IReadOnlyCollection<ListenerSetState> sets,
        TrackedObjects objects,
        ControlPlane controlPlane)
    {
        this.policies = policies;
        gateway = policies.Gateway;
        ownListeners = own.Listeners;
        attachedSetCount = sets.Count(set => set.IsAttached);
        requestedAddresses = new RequestedAddresses(gateway);
        if (gateway.Spec.Tls?.Backend?.ClientCertificateRef is { } reference)
        {
            (backendCertificate, backendCertificateError) =
                ListenerCertificate.ResolveForBackends(Key.Namespace, reference, objects);
        }

        (var service, serviceError) = FindService(objects);
        if (service is not null)
        {
            addresses = requestedAddresses.GetAssigned(service);
            ServiceWarning = policies.CheckLoadBalancerClass(service);
        }

        List<ListenerState> all = [.. ownListeners, .. sets.OrderBy(set => set.Age).SelectMany(set => set.Listeners)];
        List<Diagnostic> errors = [.. policies.Errors, .. RoutingDiagnostics.ToList(requestedAddresses.Validate())];
        var acceptanceError = errors.FirstOrDefault();
        if (all.TrueForAll(listener => listener.Error is not null))
            acceptanceError ??= CreateInvalidListenersError();
        served = acceptanceError is null ? all.FindAll(listener => listener.Error is null) : [];
        Verdict = new GatewayVerdict(acceptanceError is null, FindMissingResource(objects), backendCertificate?.Name);
        programmingError = acceptanceError ?? Verdict.MissingResource;
        Ports = CreatePorts(all, service, objects, controlPlane);

        List<Diagnostic> ignored =
        [
            .. IgnoredGatewayFields.Find(gateway, all.ConvertAll(listener => listener.Spec), addresses),
            .. RoutingDiagnostics.ToList(ServiceWarning?.Warning),
        ];
        conditions = CreateConditions(acceptanceError, ignored);
        Diagnostics = CreateDiagnostics(errors, ignored);
    }

    public ObjectKey Key => gateway.Metadata.Key;

    public GatewayVerdict Verdict { get; }

    /// <summary>The Gateway's entries in the routing snapshot.</summary>
    public IReadOnlyList<GatewayPort> Ports { get; }

    /// <summary>The part with the <see cref="Ports"/>, or nothing if there are none.</summary>
    public IEnumerable<SnapshotPart> Parts =>
        Ports.Count > 0 ? [new SnapshotPart(new PartKey(PartKind.Gateway, Key.ToString()), Ports)] : [];

    /// <summary>The policies that <see cref="Ports"/> refers to.</summary>
    public IEnumerable<PolicyPart> PolicyParts => served
        .Where(listener => Ports.Any(port => port.Port == listener.Port))
        .SelectMany(listener => policies.Inherited.Concat(listener.Policies.Own))
        .Select(binding => binding.Part!).DistinctBy(part => part.Name);

    /// <summary>The servers that the listeners and their policies call, independently of any route.</summary>
    public IEnumerable<Backend> Backends =>
        served.SelectMany(listener => listener.Auth.Backends).Concat(PolicyParts.SelectMany(part => part.Backends));

    /// <summary>The certificates that the proxies present to clients and to backends.</summary>
    public IEnumerable<ListenerCertificate> Certificates => served.SelectMany(listener => listener.Certificates)
        .Append(Verdict.IsAccepted ? backendCertificate : null)
        .Concat(served.Select(listener => (listener.Port, listener.Protocol)).Distinct()
            .Select(port => policies.FindDefaultCertificate(port.Port, port.Protocol)))
        .OfType<ListenerCertificate>();

    /// <inheritdoc cref="GatewayPolicies.CheckLoadBalancerClass"/>
    public (Diagnostic Warning, PolicyBinding? Source)? ServiceWarning { get; }

    /// <summary>The problems of the Gateway and its own listeners.</summary>
    public IReadOnlyList<Diagnostic> Diagnostics { get; }

    /// <param name="countRoutes">Returns the number of routes with usable rules on a listener.</param>
    public GatewayStatus CreateStatus(Func<ListenerId, int> countRoutes) => new(
        addresses,
        conditions,
        ListenerState.CreateStatuses(ownListeners, gateway.Metadata.Generation, programmingError, countRoutes),
        gateway.Spec.AllowedListeners is null ? null : attachedSetCount);

    /// <returns>The Service if the Gateway owns it, and the reason why it cannot be written or null.</returns>
    private (Service? Service, Diagnostic? Error) FindService(TrackedObjects objects)
    {
        var key = GatewayService.FindKey(gateway, objects.FindService);
        var service = objects.FindService(key);
        if (service is not null && !GatewayService.IsOwnedBy(gateway, service.Metadata))
        {
            return (null, RoutingReason.AddressNotAssigned.ToDiagnostic(
                $"Gateway {Key} cannot get an address because another Service {key} already exists.",
                "Delete that Service or rename the Gateway."));
        }

        var apiError = objects.FindServiceWriteError(key);
        return (service, apiError is null ? null : RoutingReason.WriteRejected.ToDiagnostic(apiError));
    }

    private List<GatewayPort> CreatePorts(
        List<ListenerState> all, Service? service, TrackedObjects objects, ControlPlane controlPlane)
    {
        var guarded = all.Where(listener => listener.NeedsGuard && listener.HasAssignedHostname)
            .ToLookup(listener => (listener.Port, listener.Protocol));
        var ports = new List<GatewayPort>();
        foreach (var listeners in served.GroupBy(entry => (entry.Port, IsUdp: entry.Protocol == PortProtocol.Udp)))
        {
            var number = listeners.Key.Port;
            var protocol = listeners.First().Protocol;
            if (objects.FindProxyPort(Key, number) is not { } proxyPort)
                continue;

            // A served listener keeps its hostname.
            var guards = guarded[(number, protocol)]
                .ExceptBy(listeners.Select(listener => listener.Hostname), listener => listener.Hostname);
            IReadOnlyList<GatewayListener> entries =
                [.. listeners.Select(listener => listener.ToSnapshot()), .. guards.Select(guard => guard.ToGuard())];
            var port = new GatewayPort(Key.ToString(), number, proxyPort, entries, protocol)
            {
                BackendClientCertificate = backendCertificate?.Name,
                Addresses = service is null ? [] : ExternalNames.GetGatewayAddresses(service),
            };
            ports.Add(controlPlane.AddTrust(policies.ApplyTo(port), objects.Tenancy));
        }

        return ports;
    }

    private List<Condition> CreateConditions(Diagnostic? acceptanceError, List<Diagnostic> ignored)
    {
        var generation = gateway.Metadata.Generation;
        var denials = PolicyBinding.FindDenials(policies.Inherited);
        var hasInvalidListeners = ownListeners.Any(listener => listener.Error is not null);
        var accepted = StatusConditions.Create("Accepted", generation, acceptanceError)
            .WithWarnings(hasInvalidListeners ? [CreateInvalidListenersError()] : denials);

        List<Condition> result = [accepted, StatusConditions.Create("Programmed", generation, programmingError)];
        if (gateway.Spec.Tls?.Backend?.ClientCertificateRef is not null)
            result.Add(StatusConditions.Create("ResolvedRefs", generation, backendCertificateError));

        if (served.Exists(listener => listener.AllowsInsecureFallback))
        {
            result.Add(StatusConditions.Create("InsecureFrontendValidationMode", generation) with
            {
                Reason = "ConfigurationChanged",
                Message = "Clients without a valid certificate are accepted because tls.frontend sets the "
                    + "validation mode AllowInsecureFallback.",
            });
        }

        // The Accepted condition has no room for the denials while it reports another problem.
        var warnings = acceptanceError is not null || hasInvalidListeners ? [.. ignored, .. denials] : ignored;
        return
        [
            .. result,
            .. StatusConditions.CreateWarning(StatusConditions.SettingsIgnored, generation, warnings),
            .. StatusConditions.CreateWarning(
                StatusConditions.CertificateNotValid, generation,
                RoutingDiagnostics.ToList(backendCertificate?.ValidityProblem)),
            .. StatusConditions.CreateWarning(
                StatusConditions.ForeignPolicy, generation, policies.Own.ForeignDiagnostics),
        ];
    }

    private IReadOnlyList<Diagnostic> CreateDiagnostics(List<Diagnostic> errors, List<Diagnostic> ignored) =>
        RoutingDiagnostics.ForObject(
            "Gateway",
            Key,
            [
                .. errors,
                programmingError,
                backendCertificateError?.AtField(BackendCertificateField),
                backendCertificate?.ValidityProblem?.AtField(BackendCertificateField),
                .. PolicyBinding.FindDenials(policies.Inherited),
                .. ignored,
                .. policies.Own.ForeignDiagnostics,
                .. ListenerState.GetDiagnostics(ownListeners),
            ]);

    /// <summary>Returns an error for an address, proxy port or endpoint that the Gateway lacks, or null.</summary>
    private Diagnostic? FindMissingResource(TrackedObjects objects)
    {
        if (requestedAddresses.FindUnassigned(addresses) is { } address)
        {
            return CreateAddressError(
                RoutingReason.AddressNotUsable, $"Requested address {address} is not assigned to Gateway {Key}.");
        }

        if (!requestedAddresses.HasRequiredAddress(addresses))
            return CreateAddressError(RoutingReason.AddressNotAssigned, $"Gateway {Key} has no address yet.");

        if (served.Find(listener => objects.FindProxyPort(Key, listener.Port) is null) is { } unserved)
        {
            return RoutingReason.NoResources.ToDiagnostic(
                $"No proxy port is available for port {unserved.Port} of Gateway {Key}.");
        }

        return serviceError;
    }

    /// <summary>
    /// Creates an error for a missing address. If the Service could not be written, that root cause is reported
    /// instead.
    /// </summary>
    private Diagnostic CreateAddressError(RoutingReason reason, string detail)
    {
        if (serviceError is { } error)
            return reason.ToDiagnostic(error.Message, error.Fix);
        return reason.ToDiagnostic(
            detail, $"Run 'clarion explain gateway/{Key.Name} -n {Key.Namespace}' to see why.");
    }

    private Diagnostic CreateInvalidListenersError()
    {
        var names = ownListeners.Where(listener => listener.Error is not null).Select(listener => listener.Name);
        return RoutingReason.ListenersNotValid.ToDiagnostic(
            $"Gateway {Key} has invalid listeners: {string.Join(", ", names)}.");
    }
}

/// <summary>The little that ListenerSets and routes need of a <see cref="GatewayState"/>. It rarely changes.</summary>
/// <param name="MissingResource">The address or proxy port that the Gateway still lacks, or null.</param>
/// <param name="BackendCertificate">The name of the certificate that the proxies present to backends, or null.</param>
internal sealed record GatewayVerdict(bool IsAccepted, Diagnostic? MissingResource, string? BackendCertificate);
