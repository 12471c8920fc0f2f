using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Primitives.Selectors;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Gateways;

/// <summary>A validated listener of a Gateway or ListenerSet.</summary>
internal sealed class ListenerState
{
    private readonly Listener listener;
    private readonly Gateway gateway;
    private readonly Tenancy tenancy;
    private readonly NamespaceRule allowedNamespaces;
    private readonly ClientValidation? clientValidation;
    private readonly List<Diagnostic> referenceErrors = [];
    private readonly List<Diagnostic> certificateProblems;

    /// <summary>The errors that prevent the listener from being accepted. The status has only the first.</summary>
    private readonly List<Diagnostic> acceptanceErrors = [];

    /// <param name="set">The ListenerSet that defines the listener, or null if the Gateway defines it.</param>
    /// <param name="conflict">The listener's protocol or hostname conflict with another listener, or null.</param>
    public ListenerState(
        Listener listener,
        Gateway gateway,
        ListenerSet? set,
        Diagnostic? conflict,
        TrackedObjects objects,
        BackendResolver backends,
        ListenerPolicies policies)
    {
        Policies = policies;
        this.listener = listener;
        this.gateway = gateway;
        tenancy = objects.Tenancy;
        Auth = new ListenerAuth(listener, gateway, set, backends);
        Hostname = listener.Hostname?.ToLowerInvariant() ?? "";
        var qualifiedName = new ListenerName(set?.Metadata.Key, listener.Name).ToString();
        Id = new ListenerId(gateway.Metadata.Key.ToString(), listener.Port, qualifiedName);
        var owner = (
            Kind: set is null ? "Gateway" : "ListenerSet",
            Namespace: (set?.Metadata ?? gateway.Metadata).Namespace ?? "");
        allowedNamespaces = new NamespaceRule(listener.AllowedRoutes?.Namespaces, owner.Namespace, "Same");
        ImmutableArray<RouteGroupKind> protocolKinds =
            [.. GetProtocolKinds(listener).Select(kind => new RouteGroupKind(Kinds.GatewayGroup, kind))];
        var requestedKinds = (listener.AllowedRoutes?.Kinds ?? [])
            .Select(kind => kind with { Group = kind.Group ?? Kinds.GatewayGroup }).ToList();
        SupportedKinds = requestedKinds.Count == 0 ? protocolKinds : [.. protocolKinds.Where(requestedKinds.Contains)];
        referenceErrors.AddRange(requestedKinds.Except(protocolKinds).Select(
            invalidKind => RoutingReason.InvalidRouteKinds.ToDiagnostic(
                $"Route kind \"{invalidKind.Kind}\" in group \"{invalidKind.Group}\" is not supported on a listener "
                    + $"with protocol {listener.Protocol}.")));
        if (IsTls && !IsPassthrough)
        {
            (Certificates, var certificateErrors) = ListenerCertificate.ResolveAll(owner, listener, objects);
            referenceErrors.AddRange(certificateErrors);
        }

        certificateProblems = [.. Certificates.Select(certificate => certificate.ValidityProblem).OfType<Diagnostic>()];
        // A reference that cannot be resolved has its own error, and may be the one for the hostname.
        HasUncoveredHostname = Hostname.Length > 0 && Certificates.Count > 0 && !HasUnresolvedReference
            && !Certificates.Any(certificate => certificate.CoversAny(Hostname));
        if (HasUncoveredHostname)
        {
            certificateProblems.Add(ListenerCertificate.CreateMismatchError(
                Certificates, Hostname, "Reference a certificate for that host in tls.certificateRefs."));
        }

        Namespace = owner.Namespace;
        if (!HasAssignedHostname)
            acceptanceErrors.Add(tenancy.CreateError(owner.Namespace, Hostname));
        var protocolError = protocolKinds.IsEmpty ? CreateUnsupportedProtocolError(listener) : null;
        var controlError = UnenforceableControls.Find(listener, gateway) ?? policies.FindUnenforceable(listener);
        acceptanceErrors.AddRange(new[] { protocolError, conflict, controlError }.OfType<Diagnostic>());
        var isProtected = !policies.OwnProtection.IsOpen || UnenforceableControls.HasOwnControls(listener);
        NeedsGuard = controlError is not null || (Error is not null && isProtected);
        if (listener.Protocol != "HTTPS")
            return;
        (clientValidation, var caErrors) = ClientValidationReader.Read(gateway, Port, objects);
        referenceErrors.AddRange(caErrors);
        // Fail closed: without a CA, the listener would accept clients that have no certificate.
        if (caErrors.Count > 0 && clientValidation is null)
        {
            NeedsGuard = true;
            acceptanceErrors.Add(RoutingReason.NoValidCACertificate.ToDiagnostic(
                $"Client certificate validation on port {Port} has no valid CA certificate, so the listener is not "
                    + "served."));
        }
    }

    public ListenerId Id { get; }

    /// <summary>The Gateway that serves the listener.</summary>
    public ObjectKey GatewayKey => gateway.Metadata.Key;

    /// <summary>The namespace of the Gateway or ListenerSet that defines the listener.</summary>
    public string Namespace { get; }

    public Listener Spec => listener;

    public string Name => listener.Name;

    public int Port => listener.Port;

    public string Hostname { get; }

    /// <summary>Whether the listener's namespace may use the hostname. Otherwise it must not even block it.</summary>
    public bool HasAssignedHostname => IsAssigned(Namespace, Hostname);

    public ListenerAuth Auth { get; }

    public ListenerPolicies Policies { get; }

    /// <summary>The error that prevents the listener from being accepted, or null.</summary>
    public Diagnostic? Error => acceptanceErrors.FirstOrDefault();

    /// <summary>
    /// Whether the listener has an access control but is not accepted. Without a guard, its clients would reach a less
    /// specific listener on the same port.
    /// </summary>
    public bool NeedsGuard { get; }

    /// <summary>Whether the listener's ListenerSet exceeds a limit. The listener is then served as a guard.</summary>
    public bool IsOverLimit { get; init; }

    /// <summary>Whether the listener is accepted and has a certificate if it terminates TLS.</summary>
    public bool CanServe => Error is null && (!IsTls || IsPassthrough || Certificates.Count > 0);

    public PortProtocol Protocol => listener.Protocol switch
    {
        "HTTPS" or "TLS" => PortProtocol.Tls,
        "TCP" => PortProtocol.Tcp,
        "UDP" => PortProtocol.Udp,
        _ => PortProtocol.Http,
    };

    /// <summary>
    /// Whether the listener requests a client certificate but also accepts clients without a valid one.
    /// </summary>
    public bool AllowsInsecureFallback => clientValidation?.AllowsInsecureFallback == true;

    /// <summary>Whether the listener forwards its traffic without applying BackendTLSPolicies.</summary>
    public bool BypassesBackendTls => IsPassthrough || Protocol == PortProtocol.Udp;

    /// <summary>The valid server certificates, in the order of <c>tls.certificateRefs</c>.</summary>
    public IReadOnlyList<ListenerCertificate> Certificates { get; } = [];

    /// <summary>Whether the listener reports that its certificates do not cover its hostname.</summary>
    public bool HasUncoveredHostname { get; }

    /// <summary>Whether a reference has an error, such as a missing Secret.</summary>
    public bool HasUnresolvedReference => referenceErrors.Count > 0;

    private ImmutableArray<RouteGroupKind> SupportedKinds { get; }

    private bool IsTls => Protocol == PortProtocol.Tls;

    private bool IsPassthrough => listener is { Protocol: "TLS", Tls.Mode: "Passthrough" };

    /// <summary>
    /// Returns whether both listeners are valid HTTPS listeners on the same port with intersecting hostnames. One
    /// listener's certificate could then cover the other listener's hosts.
    /// </summary>
    public bool Overlaps(ListenerState other) => !ReferenceEquals(this, other) && Port == other.Port
        && listener.Protocol == "HTTPS" && other.listener.Protocol == "HTTPS"
        && Error is null && other.Error is null
        && HostnameMatcher.Intersects(Hostname, other.Hostname);

    public GatewayListener ToSnapshot() => new(Id.Name, Hostname, [])
    {
        Certificates = Certificates.Count > 0 ? [.. Certificates.Select(certificate => certificate.Name)] : null,
        Streams = listener.Protocol is "HTTP" or "HTTPS" ? null : [],
        IsPassthrough = IsPassthrough,
        IsGuard = IsOverLimit,
        ClientValidation = clientValidation,
        AuthServers = Auth.Servers.Count > 0 ? Auth.Servers : null,
        Tls = IsTls && !IsPassthrough ? Policies.FindTlsSettings() : null,
        Policies = PolicyBinding.GetNames(Policies.Own),
    };

    /// <summary>
    /// Creates a listener that holds the hostname and serves nothing. It has no certificate, and no route refers to
    /// its name.
    /// </summary>
    public GatewayListener ToGuard() => new($"{Id.Name} (guard)", Hostname, []) { IsGuard = true };

    /// <summary>
    /// Returns whether the listener's <c>allowedRoutes</c> allows routes of the given kind and namespace.
    /// </summary>
    /// <param name="getNamespaceLabels">
    /// Returns the labels of a namespace, or null if the namespace does not exist.
    /// </param>
    public bool Allows(string kind, string ns, Func<string, LabelSet?> getNamespaceLabels) =>
        SupportsKind(kind) && allowedNamespaces.Allows(ns, getNamespaceLabels);

    /// <summary>
    /// Returns whether multi-tenancy lets a namespace use a hostname on this listener. It restricts neither the
    /// Gateway's own namespace nor TCP and UDP, which have no hostnames.
    /// </summary>
    public static bool IsAssigned(Listener listener, Gateway gateway, string ns, string hostname, Tenancy tenancy) =>
        tenancy.Allows(ns, hostname) || ns == gateway.Metadata.Key.Namespace || listener.Protocol is "TCP" or "UDP";

    /// <inheritdoc cref="IsAssigned(Listener, Gateway, string, string, Tenancy)"/>
    public bool IsAssigned(string ns, string hostname) => IsAssigned(listener, gateway, ns, hostname, tenancy);

    /// <summary>Returns the problems of the listeners of one Gateway or ListenerSet.</summary>
    public static IEnumerable<Diagnostic> GetDiagnostics(IEnumerable<ListenerState> listeners) =>
        from entry in listeners.Index()
        from diagnostic in entry.Item.GetDiagnostics()
        select diagnostic.AtField(RoutingDiagnostics.GetListenerField(entry.Index));

    /// <summary>Creates the statuses of the listeners of one Gateway or ListenerSet.</summary>
    /// <param name="parentError">The reason why the Gateway or ListenerSet is not programmed, or null.</param>
    /// <param name="countRoutes">Returns the number of routes with usable rules on a listener.</param>
    public static List<ListenerStatus> CreateStatuses(
        IReadOnlyCollection<ListenerState> listeners, long? generation, Diagnostic? parentError,
        Func<ListenerId, int> countRoutes) =>
        [.. listeners.Select(entry => entry.CreateStatus(generation, parentError, listeners, countRoutes(entry.Id)))];

    private ListenerStatus CreateStatus(
        long? generation, Diagnostic? parentError, IReadOnlyCollection<ListenerState> siblings, int routeCount)
    {
        var isConflict =
            Error?.Code is nameof(RoutingReason.HostnameConflict) or nameof(RoutingReason.ProtocolConflict);
        var conflict = isConflict ? Error : null;
        var programmingErrors =
            Error is null && !CanServe ? referenceErrors : RoutingDiagnostics.ToList(Error ?? parentError);
        List<Condition> conditions =
        [
            StatusConditions.Create("Accepted", generation, Error)
                .WithWarnings(PolicyBinding.FindDenials(Policies.Own)),
            StatusConditions.Create("ResolvedRefs", generation, [.. referenceErrors, .. Auth.Errors]),
            StatusConditions.Create("Programmed", generation, programmingErrors),
            new Condition
            {
                Type = "Conflicted",
                Status = conflict is null ? "False" : "True",
                Reason = conflict?.Code ?? "NoConflicts",
                Message = conflict is null ? "" : DiagnosticText.Format(conflict),
                ObservedGeneration = generation,
            },
            .. StatusConditions.CreateWarning(
                StatusConditions.SettingsIgnored, generation, [.. IgnoredGatewayFields.Find(listener, gateway)]),
            .. siblings.Where(Overlaps).Take(1).Select(other => new Condition
            {
                Type = "OverlappingTLSConfig",
                Status = "True",
                Reason = "OverlappingHostnames",
                Message = $"The hostname overlaps with that of listener \"{other.Name}\". A request that reaches the "
                    + "wrong listener receives a 421 response, which makes browsers open a new connection.",
                ObservedGeneration = generation,
            }),
            .. StatusConditions.CreateWarning(StatusConditions.CertificateNotValid, generation, certificateProblems),
        ];
        return new ListenerStatus(
            Name, SupportedKinds, routeCount, StatusConditions.Shorten(conditions, siblings.Count));
    }

    private static Diagnostic CreateUnsupportedProtocolError(Listener listener)
    {
        if (listener.Protocol == "HTTPS")
        {
            return RoutingReason.UnsupportedProtocol.ToDiagnostic(
                $"Protocol HTTPS does not support tls.mode \"{listener.Tls?.Mode}\".",
                "Use tls.mode Terminate, or protocol TLS for passthrough.");
        }

        return RoutingReason.UnsupportedProtocol.ToDiagnostic(
            $"Protocol \"{listener.Protocol}\" is not supported.",
            "Use HTTP, HTTPS, TLS, TCP or UDP.");
    }

    private IEnumerable<Diagnostic> GetDiagnostics() =>
    [
        .. acceptanceErrors, .. referenceErrors, .. Auth.Errors, .. PolicyBinding.FindDenials(Policies.Own),
        .. IgnoredGatewayFields.Find(listener, gateway), .. certificateProblems,
    ];

    private bool SupportsKind(string kind)
    {
        foreach (var supported in SupportedKinds)
        {
            if (supported.Kind == kind)
                return true;
        }

        return false;
    }

    /// <summary>
    /// Returns the route kinds that a listener's protocol supports. Empty if the protocol is unsupported.
    /// </summary>
    private static string[] GetProtocolKinds(Listener listener) => (listener.Protocol, listener.Tls?.Mode) switch
    {
        ("HTTP", _) or ("HTTPS", null or "Terminate") => ["HTTPRoute", "GRPCRoute"],
        ("TLS", _) => ["TLSRoute"],
        ("TCP", _) => ["TCPRoute"],
        ("UDP", _) => ["UDPRoute"],
        _ => [],
    };
}
