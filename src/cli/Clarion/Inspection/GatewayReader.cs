using System.Collections.Concurrent;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.GatewayController;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Primitives.Selectors;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Inputs;

namespace Clarion.Inspection;

/// <summary>
/// Reads the Gateway API objects, Ingresses and TrafficPolicies, and translates them in the same way as the gateway
/// controller. The certificates of Gateways are not read, so their errors come from the listener status instead.
/// </summary>
internal sealed class GatewayReader(ClusterSession session, CancellationToken cancellationToken)
{
    /// <summary>The source of the gateway controller's Events.</summary>
    public const string EventSource = "clarion-gateway-controller";

    private readonly ConcurrentDictionary<string, ApiError> errorsByKind = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<string> foreignPolicyErrors = [];

    /// <summary>Reads the view without Ingresses, for commands that concern only the Gateway API.</summary>
    /// <returns>The translated view, or the error if Gateways cannot be listed.</returns>
    public async Task<ApiResult<GatewayView>> ReadAsync()
    {
        var gateways = await ListAsync(Kinds.Gateway);
        return errorsByKind.TryGetValue(Kinds.Gateway.Kind, out var error)
            ? ApiResult<GatewayView>.Failure(error)
            : ApiResult<GatewayView>.Success(await ReadRelatedObjectsAsync(gateways, [], _ => false));
    }

    /// <summary>Reads the view with whichever of the Gateway API and Ingress is available.</summary>
    /// <param name="subject">
    /// The object to inspect, or null. For an Ingress or IngressClass, the TLS Secrets are read too.
    /// </param>
    public async Task<GatewayView> ReadAvailableAsync(RoutingObjectArgument? subject = null)
    {
        var classes = ListAsync(Kinds.IngressClass);
        var gateways = await ListAsync(Kinds.Gateway);
        return await ReadRelatedObjectsAsync(gateways, await classes, IsInspected, subject?.Kind == IngressNames.Kind);

        bool IsInspected(Ingress ingress) => subject?.Kind == Kinds.IngressClass.Kind
            || (subject?.Kind == IngressNames.Kind && subject.Matches(ingress.Metadata));
    }

    /// <summary>
    /// Reads the view for commands that also work without Gateways and Ingresses. If there is no Gateway and no
    /// IngressClass of Clarion, only the Ingresses are also requested, because their class may have been deleted.
    /// </summary>
    public async Task<GatewayView> ReadIfAnyAsync()
    {
        var classes = ListAsync(Kinds.IngressClass);
        var gateways = await ListAsync(Kinds.Gateway);
        var hasIngressClass = new IngressClassSelector(await classes).Managed.Count > 0;
        if (gateways.Count > 0 || hasIngressClass)
            return await ReadRelatedObjectsAsync(gateways, await classes, _ => true, needsIngresses: true);
        var ingresses = await ListAsync(Kinds.Ingress);
        return GatewayView.Create(GatewayObjects.Empty, null, GetReadErrors()) with
        {
            AllIngresses = new IngressObjects(await classes, ingresses, GatewayNamespace.Default),
            ErrorsByKind = errorsByKind.Where(entry => entry.Value.Reason != ApiErrorReason.KindNotServed)
                .ToDictionary(),
        };
    }

    /// <summary>Reads the view of <see cref="ReadIfAnyAsync"/>, and queries the proxies for failing routes.</summary>
    public async Task<GatewayView> ReadWithFailuresAsync()
    {
        var view = await ReadIfAnyAsync();
        return view.WithFailures(await ProxyFailures.QueryFailingRoutesAsync(session, view, cancellationToken));
    }

    /// <summary>Returns whether a gateway controller has a flag, or null if no gateway controller is known.</summary>
    private static bool? FindControllerFlag(IReadOnlyList<ComponentPod>? pods, string flag)
    {
        var controllers = pods?.Where(pod => pod.Component == "gateway-controller").ToList() ?? [];
        return controllers.Count == 0 ? null : controllers.Exists(pod => ComponentContainer.HasFlag(pod.Object, flag));
    }

    private static TrustOptions? FindTrust(ComponentPod? controller) =>
        controller is null ? null : TrustOptions.Read(GetArguments(controller));

    private static IEnumerable<string> GetArguments(ComponentPod pod) =>
        ComponentContainer.Find(pod.Object)?.Args ?? [];

    /// <summary>Returns the budgets of a gateway controller, or the defaults if they are unknown.</summary>
    private static NamespaceBudgets FindBudgets(ComponentPod? controller)
    {
        if (controller is null)
            return NamespaceBudgets.Assumed;
        try
        {
            return NamespaceBudgets.Parse(ComponentContainer.GetOption(controller.Object, "--budgets") ?? "");
        }
        catch (FormatException)
        {
            // Another version can have other budgets. Each finding states that the defaults were assumed.
            return NamespaceBudgets.Assumed;
        }
    }

    /// <param name="checksCertificates">Selects the Ingresses whose TLS Secrets are read.</param>
    /// <param name="needsIngresses">Whether to list the Ingresses even if Clarion has no IngressClass.</param>
    private async Task<GatewayView> ReadRelatedObjectsAsync(
        IReadOnlyList<Api.Gateways.Gateway> gateways,
        IReadOnlyList<IngressClass> ingressClasses,
        Func<Ingress, bool> checksCertificates,
        bool needsIngresses = false)
    {
        var hasIngressClass = new IngressClassSelector(ingressClasses).Managed.Count > 0;
        var ingresses = ListIfAsync(hasIngressClass || needsIngresses, Kinds.Ingress);
        var events = ListIfAsync(hasIngressClass, Kinds.Event, $"source={EventSource}");
        var services = ListAsync(Kinds.Service);
        var podsTask = GatewayNamespace.ListPodsAsync(session, cancellationToken);
        var objects = await ReadObjectsAsync(gateways, services);
        var pods = (await podsTask)?.Select(pod => new ComponentPod(pod)).ToList();
        var componentNamespace = pods?.FirstOrDefault()?.Object.Metadata.Namespace
            ?? GatewayNamespace.FindByClassService(await services)
            ?? GatewayNamespace.Default;
        var allIngresses = new IngressObjects(ingressClasses, await ingresses, componentNamespace)
        {
            ParseCaBundle = CertificateReader.ReadCaCertificates,
            ParseCertificate = secret => CertificateReader.Read(
                secret.Entries!.GetValueOrDefault("tls.crt", ""), secret.Entries!.GetValueOrDefault("tls.key", "")),
        };
        var isIngressEnabled = hasIngressClass && FindControllerFlag(pods, "--ingress") != false;

        // During a rollout, the options of a new pod are not in effect before the old pods have ended.
        var controllers = (pods ?? []).Where(pod => pod.Component == "gateway-controller")
            .Where(pod => pod.Object.Status.Phase is not ("Failed" or "Succeeded"))
            .OrderBy(pod => pod.Object.Metadata.CreationTimestamp).ToList();
        var controller = controllers.FirstOrDefault();
        var trust = FindTrust(controller);
        objects = (trust ?? TrustOptions.Default).ApplyTo(objects) with
        {
            Ingress = isIngressEnabled ? allIngresses : IngressObjects.Empty,
            Budgets = FindBudgets(controller),
            AllowsExternalNames = ExternalNames.IsRecordedAsEnabled(objects.Classes)
                || trust is { AllowsExternalNames: true },
            DefaultLoadBalancerClass = pods
                ?.Select(pod => ComponentContainer.GetOption(pod.Object, "--default-lb-class"))
                .FirstOrDefault(value => value is { Length: > 0 }),
        };

        var contents = new ContentReader(session, cancellationToken);
        var view = await contents.CreateViewAsync(objects, pods, checksCertificates);
        return view with
        {
            Events = (await events).ToLookup(
                item => new ObjectKey(item.InvolvedObject.Namespace ?? "", item.InvolvedObject.Name)),
            AllIngresses = allIngresses,
            IsTenancyKnown = trust is not null
                && controllers.TrueForAll(pod => GetArguments(pod).SequenceEqual(GetArguments(controllers[0]))),
            IsIngressEnabled = isIngressEnabled,
            ReadErrors = [.. GetReadErrors(), .. view.ReadErrors],
            ErrorsByKind = errorsByKind,
        };
    }

    private async Task<GatewayObjects> ReadObjectsAsync(
        IReadOnlyList<Api.Gateways.Gateway> gateways, Task<IReadOnlyList<Service>> services)
    {
        var hasCrds = errorsByKind.GetValueOrDefault(Kinds.Gateway.Kind)?.Reason != ApiErrorReason.KindNotServed;
        var classes = ListIfAsync(hasCrds, Kinds.GatewayClass);
        var sets = ListIfAsync(hasCrds, Kinds.ListenerSet);
        var http = ListIfAsync(hasCrds, Kinds.HttpRoute);
        var grpc = ListIfAsync(hasCrds, Kinds.GrpcRoute);
        var tls = ListIfAsync(hasCrds, Kinds.TlsRoute);
        var tcp = ListIfAsync(hasCrds, Kinds.TcpRoute);
        var udp = ListIfAsync(hasCrds, Kinds.UdpRoute);
        var policies = ListIfAsync(hasCrds, Kinds.BackendTlsPolicy);
        var grants = ListIfAsync(hasCrds, Kinds.ReferenceGrant);
        var namespaces = ListIfAsync(gateways.Count > 0, Kinds.Namespace);
        var trafficPolicies = ListAsync(Kinds.TrafficPolicy);
        var foreignPolicies = gateways.Count > 0
            ? ForeignPolicyReader.ReadAsync(session, foreignPolicyErrors.Enqueue, cancellationToken)
            : null;
        var slices = ListAsync(Kinds.EndpointSlice);
        var labelsByNamespace = (await namespaces).ToDictionary(
            item => item.Metadata.Name, item => LabelSet.From(item.Metadata.Labels));
        var servicesByKey = (await services).ToDictionary(item => item.Metadata.Key);
        var slicesByService = (await slices).ToLookup(item => new ObjectKey(
            item.Metadata.Namespace ?? "",
            item.Metadata.Labels?.GetValueOrDefault(EndpointSlice.ServiceNameLabel) ?? ""));
        return new GatewayObjects
        {
            Classes = await classes,
            Gateways = gateways,
            ListenerSets = await sets,
            HttpRoutes = await http,
            GrpcRoutes = await grpc,
            TlsRoutes = await tls,
            TcpRoutes = await tcp,
            UdpRoutes = await udp,
            BackendTlsPolicies = await policies,
            TrafficPolicies = await trafficPolicies,
            ForeignPolicies = foreignPolicies is null ? [] : await foreignPolicies,
            ReferenceGrants = await grants,
            GetNamespaceLabels = name => labelsByNamespace.GetValueOrDefault(name),
            FindService = key => servicesByKey.GetValueOrDefault(key),
            GetEndpointSlices = key => slicesByService[key],
            FindCertificate = _ => ContentReader.PlaceholderCertificate,
            FindCaCertificates = _ => "",
            FindProxyPort = (_, port) => port,
            Now = session.Time.GetUtcNow(),
        };
    }

    private List<string> GetReadErrors() =>
    [
        .. errorsByKind.Values.Where(error => error.Reason != ApiErrorReason.KindNotServed)
            .Select(error => error.Message).Concat(foreignPolicyErrors).Order(StringComparer.Ordinal),
    ];

    private async Task<IReadOnlyList<T>> ListIfAsync<T>(bool isNeeded, ObjectKind<T> kind, string? fieldSelector = null)
        where T : class, IObject => isNeeded ? await ListAsync(kind, fieldSelector) : [];

    /// <summary>
    /// Lists all objects of a resource. Returns an empty list and records the cause if the resource is not installed or
    /// cannot be read.
    /// </summary>
    private async Task<IReadOnlyList<T>> ListAsync<T>(ObjectKind<T> kind, string? fieldSelector = null)
        where T : class, IObject
    {
        ApiError? lastError = null;
        foreach (var version in kind.Versions)
        {
            var result = await session.ListAsync(
                kind with { Version = version }, new ListQuery(FieldSelector: fieldSelector), cancellationToken);
            if (result.TryGet(out var list, out var error))
                return list.Items;
            lastError = error;
            if (error.Reason != ApiErrorReason.KindNotServed)
                break;
        }

        var lacksGatewayApi = kind.Kind == Kinds.Gateway.Kind
            && await session.IsNotInstalledAsync(lastError!, kind.Group, cancellationToken);
        errorsByKind[kind.Kind] =
            lacksGatewayApi ? lastError! with { Reason = ApiErrorReason.KindNotServed } : lastError!;
        return [];
    }
}
