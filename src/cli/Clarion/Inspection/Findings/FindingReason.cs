namespace Clarion.Inspection.Findings;

/// <summary>The reasons for findings that only the CLI detects. The components do not report them.</summary>
internal enum FindingReason
{
    NotInstalled,
    ControllerNotReady,
    NoSpeakers,
    NoNodeCanAnnounce,
    SpeakerNotReady,
    NodeDown,
    VersionMismatch,
    CiliumPoolExists,
    PoolExhausted,
    NoNodeSelected,
    KubeProxyUnhealthy,
    VipProblem,
    VipDiverted,
    VipNotReserved,
    GatewayPodsNotReady,
    GatewayNotReconciled,
    UnknownCondition,
    ParentNotFound,
    BackendUnavailable,
    AuthServerUnresolved,
    GatewayNamespaceMismatch,
    IngressDisabled,
    ServiceClassMismatch,
    IngressNotServed,
    ClassNotFound,
    RolloutStuck,
    RequestsFailing,
    RequestsRecovered,
    SlowBackend,
    SlowLogin,
    SlowClients,
    AuthFailing,
    OpenLogin,
    LoginSkipOff,
    SignInFailing,
    SignInLoop,
    SignInCookieRejected,
    RedirectLoop,
    EndpointRedirectLoop,
    RedirectUnreachable,
    CertificateRejected,
    CertificatePending,
    BackendUsesTls,
    BackendOnLocalhost,
    NameLeadsElsewhere,
    SiteUnverified,
    InputNotChecked,
}

/// <summary>The catalog of messages and remedies for <see cref="FindingReason"/>.</summary>
internal static class FindingReasons
{
    public static readonly ReasonCatalog<FindingReason> Catalog = new(GetText);

    private static (string Sentence, string Remedy) GetText(FindingReason reason) => reason switch
    {
        FindingReason.NotInstalled => (
            "No controller or speaker was found in this namespace, or Clarion's CRDs are missing.",
            "Install Clarion with its CRDs (https://clarion-lb.dev/getting-started/installation/), or pass "
            + "--clarion-namespace if it runs in another namespace."),
        FindingReason.ControllerNotReady => (
            "A controller is not Ready or does not renew its Lease, so Services may get no addresses.",
            "Run kubectl -n metallb-system describe deploy,pod -l component=controller, and check the controller log."),
        FindingReason.NoSpeakers => (
            "There are no speakers, so nothing is announced.",
            "Check why the DaemonSet has no pods: kubectl -n metallb-system describe daemonset speaker. If another "
            + "program announces the IPs, create pools with the annotation clarion-lb.dev/acknowledge=UnannouncedPool "
            + "and no advertisements."),
        FindingReason.NoNodeCanAnnounce => (
            "Every node with a speaker is excluded, drained, not Ready or not selected by any advertisement.",
            "Run clarion nodes to see the state of each node, and make at least one node available."),
        FindingReason.SpeakerNotReady => (
            "A speaker is not Ready. Other nodes take over its addresses within 15s.",
            "Run kubectl -n metallb-system describe pod, and check the speaker's log and /readyz endpoint."),
        FindingReason.VersionMismatch => (
            "Clarion's pods run different versions.",
            "Wait for the rollout to finish. If it hangs, run kubectl -n metallb-system rollout status ds/speaker."),
        FindingReason.CiliumPoolExists => (
            "Cilium has an IP pool, so it handles the Services without a class and removes the IPs that Clarion "
            + "assigns to them. Clarion leaves Cilium's IPs unchanged.",
            "Set Clarion's Helm value loadBalancerClass and the same spec.loadBalancerClass on its Services, or delete "
            + "Cilium's pools (https://clarion-lb.dev/guides/migrate-from-cilium/)."),
        FindingReason.PoolExhausted => (
            "All addresses in the pool are in use, so the next Service that needs one will stay pending.",
            "Add addresses to the pool."),
        _ => GetEnvironmentText(reason),
    };

    private static (string Sentence, string Remedy) GetEnvironmentText(FindingReason reason) => reason switch
    {
        FindingReason.NodeDown => (
            "A node with Clarion's pods does not respond to the other speakers, or its kubelet has stopped reporting.",
            "Check the power and the network connection of the node."),
        FindingReason.NoNodeSelected => (
            "The advertisement's nodeSelectors match no node, so it has no effect.",
            "Correct spec.nodeSelectors or the node labels (kubectl get nodes --show-labels)."),
        FindingReason.KubeProxyUnhealthy => (
            "kube-proxy is not Ready on the announcing node, so traffic that arrives there may be dropped.",
            "Run kubectl -n kube-system get pods -l k8s-app=kube-proxy -o wide."),
        FindingReason.VipProblem => (
            "The API server's virtual IP has no owner or several owners, or one of its agents has a problem.",
            "Run clarion vip status on the control-plane nodes."),
        FindingReason.VipDiverted => (
            "A Service has the API server's virtual IP and port, so kube-proxy sends the API traffic to its pods.",
            "Remove the address from spec.externalIPs, and enable the admission plugin DenyServiceExternalIPs."),
        FindingReason.VipNotReserved => (
            "A pool contains the API server's virtual IP, and the controller cannot list the agents' pods.",
            "Remove the address from the pool, apply the manifest clarion-vip-rbac.yaml, or add the address to the "
            + "Helm value vip.addresses (controller option --vips)."),
        FindingReason.RolloutStuck => (
            "A pod with the new version or settings is rejected or not Ready, so the old pods keep running.",
            "Correct the Helm value that the pod's error names and upgrade again, or run helm rollback."),
        FindingReason.InputNotChecked => (
            "A part of the input of clarion migrate could not be read or has an unknown kind.",
            "Review that part by hand, or make it readable and run the command again."),
        _ => GetGatewayText(reason),
    };

    private static (string Sentence, string Remedy) GetGatewayText(FindingReason reason) => reason switch
    {
        FindingReason.GatewayPodsNotReady => (
            "Pods of the gateway controller or the proxy are missing or not Ready. Gateways need the controller to "
                + "apply changes and to steer traffic away from a lost proxy, and at least one proxy to serve traffic.",
            "Run kubectl -n clarion-gateway describe pods. If there are none, scale the workload up or reinstall it "
                + "(https://clarion-lb.dev/getting-started/installation/)."),
        FindingReason.GatewayNotReconciled => (
            "The gateway controller has not processed the current generation of the Gateway.",
            "Wait a few seconds. If this persists, run kubectl -n clarion-gateway logs deploy/gateway-controller."),
        FindingReason.UnknownCondition => (
            "A condition of a Gateway API object reports a problem that this version of the CLI does not know.",
            "Run kubectl describe on the object for details."),
        FindingReason.ParentNotFound => (
            "The route or ListenerSet refers to a Gateway that does not exist.",
            "Correct the name and namespace in spec.parentRefs. The namespace defaults to that of the route."),
        FindingReason.BackendUnavailable => (
            "A backend has no ready endpoints, so its share of the requests fails with 503.",
            "Check the Service's selector and pods with kubectl get endpointslices."),
        FindingReason.AuthServerUnresolved => (
            "The DNS name of an authorization server has no address or only blocked ones, so the requests fail.",
            "Correct the name or its DNS record, or name the server's Service instead."),
        FindingReason.GatewayNamespaceMismatch => (
            "Dead endpoint removal does not cover the Gateway proxies and their backends.",
            "Set the Helm value gateway.external=true, and set gateway.namespace to the namespace of the proxies."),
        FindingReason.IngressNotServed => (
            "The Ingress does not belong to an IngressClass that Clarion serves, and has no address or one that no "
            + "Service has.",
            "Set spec.ingressClassName to one of Clarion's classes, or restore the controller of its class."),
        FindingReason.ClassNotFound => (
            "The class of a Gateway or an Ingress does not exist, so no controller serves the object.",
            "Correct the class name in the spec, or install the class clarion with the Helm value "
            + "gateway.enabled=true or ingress.enabled=true."),
        FindingReason.IngressDisabled => (
            "The IngressClass names Clarion's controller, but the gateway controller runs without --ingress.",
            "Set the Helm value ingress.enabled=true, or delete the IngressClass."),
        FindingReason.ServiceClassMismatch => (
            "A Service has a loadBalancerClass that Clarion does not handle. It has had no IP for five minutes, or it "
                + "belongs to a Gateway or IngressClass and has its IP from Clarion.",
            "Recreate the Service with Clarion's class. If a Gateway or IngressClass owns it, remove the old class "
                + "from the TrafficPolicies and delete the Service. The IP can change."),
        _ => GetLoginText(reason),
    };

    private static (string Sentence, string Remedy) GetLoginText(FindingReason reason) => reason switch
    {
        FindingReason.LoginSkipOff => (
            "No client skips a login, because the proxies cannot trust the client's IP.",
            "Use externalTrafficPolicy Local and list only your proxies in clientIP.trustedProxies, or remove the "
                + "skipped ranges."),
        FindingReason.SignInFailing => (
            "Users cannot sign in, because the identity provider is unreachable or rejects its settings. Existing "
                + "sessions keep working.",
            "Compare identityProvider with the client at the provider, and see the provider's log."),
        _ => GetSiteText(reason),
    };

    private static (string Sentence, string Remedy) GetSiteText(FindingReason reason) => reason switch
    {
        FindingReason.RequestsFailing => (
            "On at least one proxy, an eighth or more of the latest requests got a 5xx status or no response, or as "
                + "many TCP connections reached no endpoint. If all of them failed, the finding lasts until a "
                + "request succeeds or the site changes. Otherwise, it ends 70 seconds after the last failure.",
            "Check the backend's targetPort, protocol and log."),
        FindingReason.RequestsRecovered => (
            "The recent requests succeeded, after earlier ones had failed.",
            "This notice ends about a minute after the last failure."),
        FindingReason.SlowBackend => (
            "A quarter or more of a backend's recent requests took over 1 s, mostly because of the backend.",
            "Check the load and the CPU limits of its pods, and what they wait for, such as a database."),
        FindingReason.SlowLogin => (
            "A quarter or more of a backend's recent requests took over 1 s, mostly because of the login server.",
            "Check the load of the external authorization server, which every request waits for."),
        FindingReason.SlowClients => (
            "A quarter or more of a backend's recent requests took over 1 s, mostly because of their clients.",
            "This is normal for large uploads and downloads. Otherwise, check the clients' connections."),
        FindingReason.AuthFailing => (
            "Requests fail before they reach the application, because its login cannot be verified.",
            "Check the host, port and path in auth-url or externalAuth, or the JWKS URL, and that server's log."),
        FindingReason.OpenLogin => (
            "An anonymous request has reached an application that has a login.",
            "Set auth-url or externalAuth.path to the server's authorization endpoint, because a start page admits "
                + "everyone. If this network needs no login, annotate the object with "
                + "clarion-lb.dev/acknowledge=OpenLogin."),
        FindingReason.SignInLoop => (
            "The sign-in page requires the login that it provides, so the redirects never end.",
            "Serve the path of auth-signin, such as /oauth2, with a separate Ingress or route that has no login."),
        FindingReason.SignInCookieRejected => (
            "Browsers discard a cookie that the sign-in sets, so the sign-in cannot complete.",
            "Redirect HTTP to HTTPS before the login, and set the login server's cookie domain to the site's domain."),
        FindingReason.RedirectLoop => (
            "A rule redirects to a URL that it also matches, so the redirects never end.",
            "Correct the redirect's target. Attach a redirect to HTTPS only to the HTTP listener, with sectionName. "
            + "Behind a tunnel or a CDN, set clientIP.trustedProxies in a TrafficPolicy."),
        FindingReason.EndpointRedirectLoop => (
            "The application redirects endlessly, often because it receives HTTP from the proxy and requires HTTPS.",
            "Make the application trust X-Forwarded-Proto from the proxy, or turn off its redirect to HTTPS."),
        FindingReason.RedirectUnreachable => (
            "A redirect leads to a name or port that exists only inside the cluster or the pod.",
            "Set the public URL in the settings of the application or the login server, or in auth-signin."),
        FindingReason.CertificateRejected => (
            "Clients reject the certificate chain that the site serves.",
            "Put a valid certificate for the hostname in the site's TLS Secret, followed by its intermediates."),
        FindingReason.CertificatePending => (
            "A site's TLS Secret has no usable certificate, because cert-manager has not issued it yet.",
            "Run kubectl describe certificates,challenges in the Secret's namespace."),
        FindingReason.BackendUsesTls => (
            "The pods expect TLS on the Service's targetPort, but the proxy sends cleartext HTTP.",
            "Use the pods' HTTP port. Otherwise, annotate the Ingress with "
                + "nginx.ingress.kubernetes.io/backend-protocol=HTTPS, or add a BackendTLSPolicy for a route."),
        FindingReason.BackendOnLocalhost => (
            "A pod accepts connections to its port from localhost, but rejects those from the proxy.",
            "Make the application listen on 0.0.0.0 or ::. If it does, allow the proxies in its NetworkPolicy."),
        FindingReason.NameLeadsElsewhere => (
            "The site's name resolves to another Service or to a node of the cluster.",
            "Point the DNS record to the site's IP."),
        FindingReason.SiteUnverified => (
            "The request of clarion check does not show whether visitors can use the site.",
            "Open the site in a browser, or pass the URL of a page to clarion check."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
