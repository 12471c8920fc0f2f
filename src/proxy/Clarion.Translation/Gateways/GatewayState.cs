using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Gateways;

/// <summary>Holds the state of a Clarion-managed Gateway during one translation.</summary>
internal sealed class GatewayState
{
    private const string BackendCertificateField = "spec.tls.backend.clientCertificateRef";

    private readonly Gateway gateway;
    private readonly Diagnostic? limitError;
    private readonly Diagnostic? settingsError;
    private readonly Diagnostic? classError;
    private readonly GatewayPolicies policies;
    private readonly Diagnostic? serviceWarning;
    private readonly RequestedAddresses requestedAddresses;
    private readonly IReadOnlyList<GatewayAddress> addresses = [];
    private readonly Func<ObjectKey, int, int?> findProxyPort;
    private readonly ListenerCertificate? backendClientCertificate;
    private readonly Diagnostic? backendClientCertificateError;
    private readonly Diagnostic? backendClientCertificateWarning;
    private readonly ILookup<(int Port, PortProtocol Protocol), ListenerState> guardedListeners;

    /// <summary>The reason why the Gateway's Service cannot be written, or null if none is known.</summary>
    private readonly Diagnostic? serviceError;

    public GatewayState(Gateway gateway, GatewayObjects objects, BackendResolver backends, PolicyBinder binder)
    {
        this.gateway = gateway;
        limitError = objects.FindRejection("Gateway", Key)?.Error;
        findProxyPort = objects.FindProxyPort;
        requestedAddresses = new RequestedAddresses(gateway);
        var gatewayClass = objects.Classes.First(candidate => candidate.Metadata.Name == gateway.Spec.GatewayClassName);
        settingsError = GatewaySettings.Validate(gateway);
        classError = GatewaySettings.ValidateClass(gatewayClass, binder.Exists);
        policies = new GatewayPolicies(gateway, objects, binder);
        Listeners =
        [
            .. gateway.Spec.Listeners.Select(listener => new ListenerState(
                listener, gateway, null, FindConflict(listener, gateway.Spec.Listeners), objects, backends,
                policies.GetForListener(listener, null))),
        ];
        ListenerSets = [.. ReadListenerSets(objects, backends)];
        guardedListeners = AllListeners.Where(listener => listener.NeedsGuard && listener.HasAssignedHostname)
            .ToLookup(listener => (listener.Port, listener.Protocol));
        ExposedPorts = [.. ExposedPort.FromListeners(ListenerSetAttachment.GetAllListeners(gateway, objects))];
        if (gateway.Spec.Tls?.Backend?.ClientCertificateRef is { } reference)
        {
            (backendClientCertificate, backendClientCertificateError) = ListenerCertificate.Resolve(
                ("Gateway", gateway.Metadata.Namespace ?? ""), reference, "tls.backend.clientCertificateRef",
                RoutingReason.InvalidClientCertificateRef, objects);
            backendClientCertificateWarning = backendClientCertificate?.FindValidityProblem(objects.Now);
        }

        var serviceKey = GatewayService.FindKey(gateway, objects.FindService);
        var service = objects.FindService(serviceKey);
        if (objects.FindServiceWriteError(serviceKey) is { } apiError)
            serviceError = RoutingReason.WriteRejected.ToDiagnostic(apiError);
        if (service is null)
            return;
        if (GatewayService.IsOwnedBy(gateway, service.Metadata))
        {
            addresses = requestedAddresses.GetAssigned(service);
            ServiceAddresses = ExternalNames.GetGatewayAddresses(service);
            serviceWarning = policies.CheckLoadBalancerClass(service);
        }
        else
        {
            serviceError = RoutingReason.AddressNotAssigned.ToDiagnostic(
                $"Gateway {Key} cannot get an address because another Service {serviceKey} already exists.",
                "Delete that Service or rename the Gateway.");
        }
    }

    public ObjectKey Key => gateway.Metadata.Key;

    /// <summary>All IPs of the Gateway's Service, including those that the Gateway's status does not list.</summary>
    public IReadOnlyList<string> ServiceAddresses { get; } = [];

    /// <summary>The listeners in the Gateway's own spec, without those of ListenerSets.</summary>
    public ImmutableArray<ListenerState> Listeners { get; }

    /// <summary>All ListenerSets that reference the Gateway, including those that it does not allow.</summary>
    public ImmutableArray<ListenerSetState> ListenerSets { get; }

    /// <summary>The Gateway's entries in the routing snapshot.</summary>
    public IEnumerable<GatewayPort> Ports =>
        from listener in ServedListeners
        group listener by (listener.Port, IsUdp: listener.Protocol == PortProtocol.Udp) into portListeners
        let proxyPort = findProxyPort(Key, portListeners.Key.Port)
        where proxyPort is not null
        select policies.ApplyTo(new GatewayPort(Key.ToString(), portListeners.Key.Port, proxyPort.Value,
        [
            .. portListeners.Select(listener => listener.ToSnapshot()),
            .. CreateGuards([.. portListeners]),
        ], portListeners.First().Protocol)
        {
            BackendClientCertificate = backendClientCertificate?.Name,
        });

    /// <summary>The policies that <see cref="Ports"/> refers to.</summary>
    public IEnumerable<PolicyPart> PolicyParts => ProgrammedListeners
        .SelectMany(listener => policies.Inherited.Concat(listener.Policies.Own))
        .Select(binding => binding.Part!).DistinctBy(part => part.Name);

    public GatewayServiceSettings ServiceSettings => policies.ServiceSettings;

    /// <summary>The name of the certificate that the proxies present to backends, or null.</summary>
    public string? BackendClientCertificateName => backendClientCertificate?.Name;

    /// <summary>The authorization servers that the listeners call, independently of any route.</summary>
    public IEnumerable<Backend> AuthBackends => ServedListeners.SelectMany(listener => listener.Auth.Backends);

    /// <summary>The ports of the Gateway's Service.</summary>
    public ImmutableArray<ExposedPort> ExposedPorts { get; }

    /// <summary>The certificates that the proxies present to clients and to backends.</summary>
    public IEnumerable<ListenerCertificate> Certificates => ServedListeners
        .SelectMany(listener => listener.Certificates)
        .Append(FindAcceptanceError() is null ? backendClientCertificate : null)
        .Concat(DefaultCertificates)
        .OfType<ListenerCertificate>();

    /// <summary>The certificates whose validity affects a status, even on listeners that are not served.</summary>
    public IEnumerable<ListenerCertificate> ReportedCertificates => AllListeners
        .SelectMany(listener => listener.Certificates).Append(backendClientCertificate).Concat(DefaultCertificates)
        .OfType<ListenerCertificate>();

    public GatewayStatus Status
    {
        get
        {
            var generation = gateway.Metadata.Generation;
            var acceptanceError = FindAcceptanceError();
            var programmingError = acceptanceError ?? FindMissingResource();
            var denials = PolicyBinding.FindDenials(policies.Inherited);
            var hasInvalidListeners = Listeners.Any(listener => listener.Error is not null);
            var accepted = StatusConditions.Create("Accepted", generation, acceptanceError)
                .WithWarnings(hasInvalidListeners ? [CreateInvalidListenersError()] : denials);

            List<Condition> conditions =
                [accepted, StatusConditions.Create("Programmed", generation, programmingError)];
            if (gateway.Spec.Tls?.Backend?.ClientCertificateRef is not null)
                conditions.Add(StatusConditions.Create("ResolvedRefs", generation, backendClientCertificateError));

            if (ServedListeners.Any(listener => listener.AllowsInsecureFallback))
            {
                conditions.Add(StatusConditions.Create("InsecureFrontendValidationMode", generation) with
                {
                    Reason = "ConfigurationChanged",
                    Message = "Clients without a valid certificate are accepted because tls.frontend sets the "
                        + "validation mode AllowInsecureFallback.",
                });
            }

            // The Accepted condition has no room for the denials while it reports another problem.
            var ignored = FindIgnoredSettings();
            if (acceptanceError is not null || hasInvalidListeners)
                ignored.AddRange(denials);
            conditions.AddRange(
            [
                .. StatusConditions.CreateWarning(StatusConditions.SettingsIgnored, generation, ignored),
                .. StatusConditions.CreateWarning(
                    StatusConditions.CertificateNotValid, generation,
                    RoutingDiagnostics.ToList(backendClientCertificateWarning)),
                .. StatusConditions.CreateWarning(
                    StatusConditions.ForeignPolicy, generation, policies.GetForeignDiagnostics(null)),
            ]);

            return new GatewayStatus(
                addresses,
                conditions,
                [.. Listeners.Select(listener => listener.CreateStatus(generation, programmingError, Listeners))],
                gateway.Spec.AllowedListeners is null ? null : ListenerSets.Count(set => set.IsAttached));
        }
    }

    /// <summary>The problems of the Gateway and its own listeners. They do not depend on any route.</summary>
    public IReadOnlyList<Diagnostic> Diagnostics => RoutingDiagnostics.ForObject(
        "Gateway",
        Key,
        [
            limitError, settingsError, classError, requestedAddresses.Validate(),
            FindAcceptanceError() ?? FindMissingResource(),
            backendClientCertificateError?.AtField(BackendCertificateField),
            backendClientCertificateWarning?.AtField(BackendCertificateField),
            .. PolicyBinding.FindDenials(policies.Inherited),
            .. FindIgnoredSettings(),
            .. policies.GetForeignDiagnostics(null),
            .. ListenerState.GetDiagnostics(Listeners),
        ]);

    /// <summary>The problems of each ListenerSet that references the Gateway.</summary>
    public IEnumerable<(ObjectKey Set, IReadOnlyList<Diagnostic> Diagnostics)> ListenerSetDiagnostics
    {
        get
        {
            var isAccepted = FindAcceptanceError() is null;
            var missingResource = FindMissingResource();
            return ListenerSets.Select(set => (set.Key, set.GetDiagnostics(Key, isAccepted, missingResource)));
        }
    }

    /// <summary>The status of each ListenerSet that references the Gateway, by the ListenerSet's key.</summary>
    public IEnumerable<KeyValuePair<ObjectKey, ListenerSetStatus>> ListenerSetStatuses
    {
        get
        {
            var isAccepted = FindAcceptanceError() is null;
            var missingResource = FindMissingResource();
            return ListenerSets.Select(
                set => KeyValuePair.Create(set.Key, set.CreateStatus(Key, isAccepted, missingResource)));
        }
    }

    private IEnumerable<ListenerState> AllListeners => Listeners.Concat(ListenerSets.SelectMany(set => set.Listeners));

    private IEnumerable<ListenerState> ServedListeners =>
        FindAcceptanceError() is null ? AllListeners.Where(listener => listener.Error is null) : [];

    private IEnumerable<ListenerState> ProgrammedListeners =>
        ServedListeners.Where(listener => findProxyPort(Key, listener.Port) is not null);

    private IEnumerable<ListenerCertificate?> DefaultCertificates =>
        ServedListeners.Select(listener => (listener.Port, listener.Protocol)).Distinct()
            .Select(port => policies.FindDefaultCertificate(port.Port, port.Protocol));

    /// <summary>Creates the guards for a port. A served listener keeps its hostname.</summary>
    /// <param name="served">The served listeners of the port. There is at least one.</param>
    private IEnumerable<GatewayListener> CreateGuards(List<ListenerState> served) =>
        guardedListeners[(served[0].Port, served[0].Protocol)]
            .ExceptBy(served.Select(listener => listener.Hostname), listener => listener.Hostname)
            .Select(listener => listener.ToGuard());

    private List<Diagnostic> FindIgnoredSettings() =>
    [
        .. IgnoredGatewayFields.Find(gateway, [.. AllListeners.Select(entry => entry.Spec)], addresses),
        .. RoutingDiagnostics.ToList(serviceWarning),
    ];

    /// <summary>Returns the error that disables the whole Gateway, or null if the Gateway is accepted.</summary>
    private Diagnostic? FindAcceptanceError()
    {
        if ((limitError ?? settingsError ?? classError ?? requestedAddresses.Validate()) is { } error)
            return error;
        return AllListeners.All(listener => listener.Error is not null) ? CreateInvalidListenersError() : null;
    }

    /// <summary>Returns an error for an address, proxy port or endpoint that the Gateway lacks, or null.</summary>
    private Diagnostic? FindMissingResource()
    {
        if (requestedAddresses.FindUnassigned(addresses) is { } address)
        {
            return CreateAddressError(
                RoutingReason.AddressNotUsable, $"Requested address {address} is not assigned to Gateway {Key}.");
        }

        if (!requestedAddresses.HasRequiredAddress(addresses))
            return CreateAddressError(RoutingReason.AddressNotAssigned, $"Gateway {Key} has no address yet.");

        if (ServedListeners.FirstOrDefault(listener => findProxyPort(Key, listener.Port) is null) is { } unserved)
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
        var names = Listeners.Where(listener => listener.Error is not null).Select(listener => listener.Name);
        return RoutingReason.ListenersNotValid.ToDiagnostic(
            $"Gateway {Key} has invalid listeners: {string.Join(", ", names)}.");
    }

    /// <summary>
    /// Reads the ListenerSets. In a conflict, the Gateway's own listeners take precedence, then those of older sets.
    /// </summary>
    private IEnumerable<ListenerSetState> ReadListenerSets(GatewayObjects objects, BackendResolver backends)
    {
        List<Listener> earlierListeners = [.. gateway.Spec.Listeners];
        foreach (var (set, isAllowed) in ListenerSetAttachment.GetListenerSets(gateway, objects))
        {
            // The listeners of a rejected set serve nothing and count toward no limit, so they must not get copies
            // of the Gateway's CA bundles.
            var setError = objects.FindRejection("ListenerSet", set.Metadata.Key)?.Error;
            var parent = setError is null ? gateway : gateway with { Spec = gateway.Spec with { Tls = null } };
            var listeners = ImmutableArray.CreateBuilder<ListenerState>();
            foreach (var listener in isAllowed ? set.Spec.Listeners : [])
            {
                var conflict = FindConflict(listener, earlierListeners);
                var listenerPolicies = policies.GetForListener(listener, set);
                listeners.Add(new ListenerState(listener, parent, set, conflict, objects, backends, listenerPolicies)
                {
                    IsOverLimit = setError is not null,
                });
                if (conflict is null && listeners[^1].HasAssignedHostname)
                    earlierListeners.Add(listener);
            }

            yield return new ListenerSetState(set, isAllowed, listeners.ToImmutable(), setError)
            {
                ForeignDiagnostics = policies.GetForeignDiagnostics(set),
            };
        }
    }

    private static Diagnostic? FindConflict(Listener listener, IReadOnlyList<Listener> listeners)
    {
        var onSamePort = listeners.Where(other => !ReferenceEquals(other, listener) && other.Port == listener.Port
            && (other.Protocol == "UDP") == (listener.Protocol == "UDP")).ToList();
        if (onSamePort.Find(other => GetProtocolFamily(other) != GetProtocolFamily(listener)) is { } incompatible)
        {
            return RoutingReason.ProtocolConflict.ToDiagnostic(
                $"Listeners \"{listener.Name}\" ({listener.Protocol}) and \"{incompatible.Name}\" "
                    + $"({incompatible.Protocol}) use incompatible protocols on port {listener.Port}.");
        }

        var hostname = listener.Hostname ?? "";
        var duplicate = onSamePort.Find(other =>
            string.Equals(other.Hostname ?? "", hostname, StringComparison.OrdinalIgnoreCase));
        if (duplicate is null)
            return null;

        var description = hostname.Length == 0 ? "no hostname" : $"hostname \"{hostname}\"";
        return RoutingReason.HostnameConflict.ToDiagnostic(
            $"Listeners \"{listener.Name}\" and \"{duplicate.Name}\" both use port {listener.Port} with "
                + $"{description}.");
    }

    /// <summary>Treats HTTPS and TLS as one protocol: they can share a port because SNI selects the listener.</summary>
    private static string GetProtocolFamily(Listener listener) =>
        listener.Protocol == "HTTPS" ? "TLS" : listener.Protocol;
}
