namespace Clarion.Tests.Integration.Support;

/// <summary>
/// The everyday cluster with an identity provider in the default policy of its class. The sites www and cart have a
/// sign-in, and blog has none.
/// </summary>
internal static class SignInCluster
{
    /// <summary>A Secret whose client-secret is "pw42".</summary>
    public const string ClientSecret = """
        {kind: Secret, metadata: {name: client, namespace: shop}, data: {client-id: c2hvcA==, client-secret: cHc0Mg==}}
        """;

    public static Task<RecordedApiServer> StartAsync(Action<RecordedApiServer>? change = null) =>
        EverydayCluster.StartAsync(api =>
        {
            api.ServesAllProxyQueries = true;
            api.Add(ClientSecret)
                .Set("ProxyFailuresView/n2/contactedProviders", "[shop/defaults]")
                .Add("""
                    {kind: TrafficPolicy, metadata: {name: defaults, namespace: shop},
                     spec: {identityProvider: {issuer: "https://id.example", clientRef: {name: client}}}}
                    """)
                .Set(
                    "IngressClass/clarion/spec/parameters",
                    "{apiGroup: clarion-lb.dev, kind: TrafficPolicy, scope: Namespace, "
                        + "namespace: shop, name: defaults}")
                .Set("Ingress/www/metadata/annotations", "{clarion-lb.dev/signin: 'group:admins,claim:hd=a.example'}")
                .Add("""
                    {kind: TrafficPolicy, metadata: {name: cart, namespace: shop},
                     spec: {targetRefs: [{group: networking.k8s.io, kind: Ingress, name: cart}],
                            signIn: {allow: [{claim: roles, value: buyer}], skipSourceRanges: [192.168.1.0/24]},
                            rateLimit: {requests: 5, key: User},
                            headers: {request: {set: [{name: X-Key, value: pw42}]}}}}
                    """);
            change?.Invoke(api);
        });

    /// <summary>Makes the proxy report a problem of the provider, for one site or for all.</summary>
    public static void BreakProvider(RecordedApiServer api, string site = "null") => api.Set(
        "ProxyFailuresView/n2/providerProblems",
        $"[{{policy: shop/defaults, detail: It rejects the client. Correct client-id., site: {site}}}]");
}
