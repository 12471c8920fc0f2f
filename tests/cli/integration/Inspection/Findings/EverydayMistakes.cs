namespace Clarion.Tests.Integration.Inspection.Findings;

/// <summary>A mistake in the cluster of <c>Recorded/everyday.yaml</c>.</summary>
/// <param name="Subject">The object that must be edited.</param>
/// <param name="Message">A pattern for the detail and the fix of the only finding.</param>
internal sealed record EverydayMistake(string Name, string Subject, string Message, Action<RecordedApiServer> Make)
{
    /// <summary>Whether the cluster may work despite the mistake.</summary>
    public bool IsNotice { get; init; }
}

/// <summary>Lists everyday mistakes. Many are from the issue trackers of MetalLB and ingress-nginx.</summary>
internal static class EverydayMistakes
{
    private const string AllServices = "4 Services";
    private const string AllIngresses = @"3 Ingresses \(shop/blog, shop/cart, shop/www\)";
    private const string Blog = "Ingress/shop/blog";
    private const string Pool = "IPAddressPool/first";
    private const string Advertisement = "L2Advertisement/all";
    private const string Wiki = "Service/shop/wiki";

    public static IEnumerable<EverydayMistake> All =>
        [.. InPools, .. InAdvertisements, .. InServices, .. InIngresses, .. InCluster];

    private static EverydayMistake[] InPools =>
    [
        new("no pool", "IPAddressPool", $"create an IPAddressPool.*{AllServices}", api => api.Remove("IPAddressPool")),
        new("pool in the wrong namespace", "IPAddressPool/default/first", AllServices, api => api
            .Set($"{Pool}/metadata/namespace", "default").Set($"{Advertisement}/spec/ipAddressPools", "[first]")),
        new("reversed range", Pool, $"is reversed.*{AllServices}",
            api => api.Set($"{Pool}/spec/addresses", "[192.0.2.9-192.0.2.1]")),
        new("pool too small", Pool, "full.*3 Services", api => api.Set($"{Pool}/spec/addresses", "[192.0.2.1/32]")),
        new("pool outside the nodes' subnet", Pool, AllServices,
            api => api.Set($"{Pool}/spec/addresses", "[198.51.100.1-198.51.100.9]"))
        {
            IsNotice = true,
        },
        new("only pool without autoAssign", Pool, $"autoAssign.*{AllServices}",
            api => api.Set($"{Pool}/spec/autoAssign", "false")),
        new("pool for a misspelled namespace", Pool, AllServices,
            api => api.Set($"{Pool}/spec/serviceAllocation/namespaces", "[shpo]")),
    ];

    private static EverydayMistake[] InAdvertisements =>
    [
        new("no advertisement", Pool, $"No advertisement.*{AllServices}.*{AllIngresses}",
            api => api.Remove("L2Advertisement")),
        new("advertisement in the wrong namespace", "L2Advertisement/default/all", AllServices,
            api => api.Set($"{Advertisement}/metadata/namespace", "default")),
        new("misspelled pool in the advertisement", Advertisement, $"frist.*{AllServices}",
            api => api.Set($"{Advertisement}/spec/ipAddressPools", "[frist]")),
        new("wrong interface", Advertisement, $@"ens18.*{AllServices}.*that the nodes have \(eth0\)",
            api => api.Set($"{Advertisement}/spec/interfaces", "[ens18]")),
        new("wrong second interface", Advertisement, $"eth9.*{AllServices}",
            api => api.Set($"{Advertisement}/spec/interfaces", "[eth0, eth9]"))
        {
            IsNotice = true,
        },
        new("node selector matches no node", Advertisement, $"nodeSelectors.*{AllServices}",
            api => api.Set($"{Advertisement}/spec/nodeSelectors", "[{matchLabels: {role: edge}}]")),
        new("BGP without a peer", "BGPAdvertisement/bgp", $"{AllServices}.*Create a BGPPeer", api => UseBgp(api, "{}")),
        new("misspelled BGP peer", "BGPAdvertisement/bgp", $"ruoter.*{AllServices}",
            api => AddPeer(UseBgp(api, "{peers: [ruoter]}"), "Established")),
        new("BGP peer without an advertisement", Pool, AllServices,
            api => AddPeer(api.Remove("L2Advertisement"), "Established")),
        new("router does not know the nodes", "BGPPeer/router", $"refused.*{AllServices}",
            api => AddPeer(UseBgp(api, "{}"), "Down, error: the peer refused the connection")),
    ];

    private static EverydayMistake[] InServices =>
    [
        new("wrong selector", "Service/shop/web", $"app=wbe matches no running pod.*{AllIngresses}", api => api
            .Set("Service/web/spec/selector/app", "wbe").Set("EndpointSlice/web/endpoints", "[]")),
        new("wrong selector of a stopped application", "Service/shop/web", "selector app=wbe", api => api
            .Set("Service/web/spec/selector/app", "wbe").Set("EndpointSlice/web/endpoints", "[]")
            .Set("Deployment/web/spec/replicas", "0")),
        new("pods cannot start", "Service/shop/web", "Deployment/shop/web has no running pod",
            api => api.Set("EndpointSlice/web/endpoints", "[]")),
        new("failing readiness probe", "Service/shop/web", "readiness probe",
            api => api.Set("EndpointSlice/web/endpoints", "[{addresses: [10.1.0.1], conditions: {ready: false}}]")),
        new("another loadBalancerClass", Wiki, "metallb.io/metallb",
            api => api.Set("Service/wiki/spec/loadBalancerClass", "metallb.io/metallb")),
        new("misspelled pool annotation", Wiki, "frist",
            api => api.Set("Service/wiki/metadata/annotations", "{metallb.io/address-pool: frist}")),
        new("requested IP outside the pools", Wiki, "192.0.2.50",
            api => api.Set("Service/wiki/spec/loadBalancerIP", "192.0.2.50")),
        new("sharing key in a label", Wiki, "metallb.io/allow-shared-ip", api => api
            .Set("Service/mail/spec/loadBalancerIP", "192.0.2.7").Set("Service/wiki/spec/loadBalancerIP", "192.0.2.7")
            .Set("Service/wiki/metadata/labels", "{metallb.io/allow-shared-ip: key}")),
        new("Local policy with pods on other nodes", Wiki, "externalTrafficPolicy is Local", api => api
            .Set("Service/wiki/spec/externalTrafficPolicy", "Local").Set("Node/n2/metadata/labels", "{role: edge}")
            .Set($"{Advertisement}/spec/nodeSelectors", "[{matchLabels: {role: edge}}]")),
    ];

    private static EverydayMistake[] InIngresses =>
    [
        new("class of a removed controller", Blog, "nginx.*ingress.nginx.enabled",
            api => api.Set("Ingress/blog/spec/ingressClassName", "nginx")),
        new("no class", Blog, "names no class", api => api.Set("Ingress/blog/spec/ingressClassName", "null")),
        new("Ingress support not installed", "IngressClass/clarion", $"{AllIngresses}.*ingress.enabled", api => api
            .Remove("IngressClass").Remove("Service", "ingress-clarion")),
        new("Ingress in another namespace than its Service", "Ingress/default/blog", "default/web",
            api => api.Set("Ingress/blog/metadata/namespace", "default")),
        new("container port instead of the Service port", Blog, "8080", api => api.Modify(
            "Ingress", "blog",
            item => item["spec"]!["rules"]![0]!["http"]!["paths"]![0]!["backend"]!["service"]!["port"]!["number"] =
                8080)),
        new("deleted backend", "Service/shop/web", AllIngresses,
            api => FailRequests(api.Remove("Service", "web"), "InvalidBackend")),
        new("misspelled name of a target port", "Service/shop/web", $"{AllIngresses}.*targetPort", api => api
            .Set("Service/web/spec/ports", "[{port: 80, targetPort: htpp}]").Set("EndpointSlice/web/ports", "[]")),
        new("wrong target port", "Service/shop/web", $"ConnectionRefused.*port 81.*{AllIngresses}.*targetPort",
            api => FailRequests(api, "ConnectionRefused", "The endpoint refused the connection to port 81.")),
        new("no endpoints while clients send requests", "Service/shop/web", AllIngresses,
            api => FailRequests(api.Set("EndpointSlice/web/endpoints", "[]"), "NoEndpoints")),
        new("missing TLS Secret", Blog, "shop/blog-tls",
            api => api.Set("Ingress/blog/spec/tls", "[{hosts: [blog.shop.example], secretName: blog-tls}]")),
        new("host and path already defined", Blog, "shop/www", api => api.Modify(
            "Ingress", "blog", item => item["spec"]!["rules"]![0]!["host"] = "www.shop.example")),
        new("invalid source range", Blog, "10.0.0/8", api => api.Set(
            "Ingress/blog/metadata/annotations", "{nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0/8}")),
        new("policy with a missing Secret", "TrafficPolicy/shop/login", "users", api => api.Add("""
            kind: TrafficPolicy
            metadata: {name: login, namespace: shop}
            spec:
              targetRefs: [{group: networking.k8s.io, kind: Ingress, name: blog}]
              basicAuth: {secretRef: {name: users}}
            """)),
        new("quota rejects the proxies", "DaemonSet/gateway-proxy", $"exceeded quota.*{AllIngresses}",
            api => RejectPods(
                api.Remove("Pod", "gateway-proxy-1").Set("EndpointSlice/ingress-clarion/endpoints", "[]"),
                "gateway-proxy", "exceeded quota", "clarion-gateway")),
        new("admission policy rejects the proxies' endpoints", "Deployment/gateway-controller",
            $"is restricted.*{AllIngresses}", api => api
                .Remove("EndpointSlice", "ingress-clarion")
                .Set("Pod/gateway-controller-7c/writeError", "The address is restricted.")),
        new("missing endpoints of the proxies", "Service/clarion-gateway/ingress-clarion", "gateway controller's log",
            api => api.Remove("EndpointSlice", "ingress-clarion")),
        new("gateway controller crashes", "Deployment/gateway-controller", "OOMKilled.*gateway.controller.resources",
            api => Crash(api, "gateway-controller-7c", "{exitCode: 137, reason: OOMKilled}")),
    ];

    private static EverydayMistake[] InCluster =>
    [
        new("only control-plane nodes", "Node/n1", $"{AllServices}.*clarion undrain", api => SetOnNodes(
            api, "Node/n#/metadata/labels", "{node.kubernetes.io/exclude-from-external-load-balancers: ''}")),
        new("Pod Security rejects the speakers", "DaemonSet/speaker", $"violates PodSecurity.*{AllServices}",
            api => RejectPods(
                api.Remove("Pod", "speaker-1").Remove("Pod", "speaker-2").Remove("SpeakerReport"), "speaker",
                "violates PodSecurity baseline:latest")),
        new("quota allows only one speaker", "DaemonSet/speaker", "1 of 2 nodes.*exceeded quota", api => RejectPods(
            api.Remove("Pod", "speaker-2").Remove("SpeakerReport", "n2"), "speaker", "exceeded quota")),
        new("missing ServiceAccount", "Deployment/controller", $"serviceaccount controller not found.*{AllServices}",
            api => RejectPods(
                api.Remove("Pod", "controller-5b"), "controller-5b", "serviceaccount controller not found")),
        new("misspelled image", "DaemonSet/speaker", $"pulling image clarion:0.1.O.*{AllServices}.*image.tag",
            api => SetOnNodes(api.Remove("SpeakerReport"), "Pod/speaker-#/status", """
                {phase: Pending, containerStatuses: [{state: {waiting:
                  {reason: ImagePullBackOff, message: "Back-off pulling image clarion:0.1.O"}}}]}
                """)),
        new("memory limit too low", "Deployment/controller", $@"137 \(OOMKilled\).*{AllServices}.*controller.resources",
            api => Crash(api, "controller-5b", "{exitCode: 137, reason: OOMKilled}")),
        new("admission policy rejects the pool of the Helm values", "Pod/controller-5b", "leading controller.*log",
            api => api.Set("Pod/controller-5b/status/conditions", "[{type: Ready, status: 'False'}]").Add("""
                kind: Pod
                metadata: {name: controller-6, namespace: metallb-system, labels: {app: metallb, component: controller}}
                spec: {nodeName: n2, containers: [{name: controller, image: "clarion:0.1.0", args: [controller]}]}
                status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
                """)),
        new("invalid addresses stop the rollout", "Pod/controller-6", "One of the controllers.*log", api => api.Add("""
            kind: Pod
            metadata: {name: controller-6, namespace: metallb-system, labels: {app: metallb, component: controller}}
            spec: {nodeName: n2, containers: [{name: controller, image: "clarion:0.1.0", args: [controller]}]}
            status:
              phase: Running
              conditions: [{type: Ready, status: "False", lastTransitionTime: "2025-12-31T23:58:00Z"}]
            """))
        {
            IsNotice = true,
        },
        new("unknown option", "Pod/speaker-2", @"code 2 \(Error\): Unknown option --fast\.",
            api => Crash(
                api, "speaker-2", """{exitCode: 2, reason: Error, message: "Unknown option --fast.\nSee --help."}""")),
    ];

    /// <summary>Makes the proxy report that the requests for all Ingresses fail.</summary>
    public static RecordedApiServer FailRequests(RecordedApiServer api, string cause, string detail = "Failed.")
    {
        var routes = ((string[])["www", "cart", "blog"]).Select(name =>
            $"{{route: Ingress/shop/{name} (Ingress), failures: 16, total: 16, cause: {cause}, detail: {detail}}}");
        return api.Set("ProxyFailuresView/n2/failingRoutes", $"[{string.Join(", ", routes)}]");
    }

    private static RecordedApiServer UseBgp(RecordedApiServer api, string spec) => api.Remove("L2Advertisement")
        .Set($"{Pool}/spec/addresses", "[198.51.100.1-198.51.100.9]")
        .Add($"{{kind: BGPAdvertisement, metadata: {{name: bgp, namespace: metallb-system}}, spec: {spec}}}");

    private static void AddPeer(RecordedApiServer api, string state)
    {
        api.Add("""
            kind: BGPPeer
            metadata: {name: router, namespace: metallb-system}
            spec: {myASN: 64500, peerASN: 64501, peerAddress: 192.0.2.254}
            """);
        SetOnNodes(
            api, "SpeakerReport/n#/bgp/sessions", $"[{{peer: router, address: '192.0.2.254:179', state: {state}}}]");
    }

    /// <summary>Sets a field for both nodes. The number of the node replaces <c>#</c> in the path.</summary>
    private static void SetOnNodes(RecordedApiServer api, string path, string yaml) =>
        api.Set(path.Replace('#', '1'), yaml).Set(path.Replace('#', '2'), yaml);

    public static void RejectPods(RecordedApiServer api, string owner, string error, string ns = "metallb-system") =>
        api.Add($$"""
            kind: Event
            metadata: {name: {{owner}}.1, namespace: {{ns}}}
            involvedObject: {namespace: {{ns}}, name: {{owner}}}
            source: {}
            type: Warning
            reason: FailedCreate
            message: "Error creating: pods is forbidden: {{error}}"
            lastTimestamp: "2025-12-31T23:58:00Z"
            """);

    private static void Crash(RecordedApiServer api, string pod, string terminated) => api.Set(
        $"Pod/{pod}/status",
        "{phase: Running, containerStatuses: [{state: {waiting: {reason: CrashLoopBackOff, message: back-off}}, "
            + $"lastState: {{terminated: {terminated}}}}}]}}");
}
