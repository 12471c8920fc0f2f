using Clarion.Api;
using Clarion.Schemas;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;

/// <summary>
/// Provides values in the format of <see cref="Template.Text"/>. There are few names and hosts, so that objects often
/// refer to each other. A field without a hint gets any value that its schema allows.
/// </summary>
internal static class Vocabulary
{
    private static readonly string[] Names = ["app-0", "app-@", "app-@", "app-#", "big-@", "app-#<x>"];

    private static readonly string[] Hosts =
    [
        "h0.hostile.example", "h0.hostile.example", "h@.hostile.example", "h#.hostile.example", "*.hostile.example",
        "*.h#.hostile.example", "h#.<a.>hostile.example",
    ];

    private static readonly string[] VictimHosts =
        [TenantCluster.IngressHost, TenantCluster.RouteHost, "*.victim.example"];

    private static readonly string[] Paths =
        ["/", "/#", "/@/", "/#<a>", "/#</a>", "/#<%2F>", "/#<é>", "/.well-known/acme-challenge/#"];

    /// <summary>Expressions that are expensive to parse, to compile or to match, and invalid ones.</summary>
    private static readonly string[] Patterns =
    [
        "/#(/|$)(.*)", "/<(a*)*>#", "/<.*a>#", "/#<(a|b|)+>", "/#(<@|>a)", @"/#[<\W>]", @"/#<\pL>", "/#(?i)<[^k]>",
        "/#[<[:^punct:]>]", "/<(.*){100}>#", "/#(a{30}){30}", "/#<((){999}){999}>", "/#<(>", @"/#<\b>(a)\1",
    ];

    private static readonly string[] Urls =
    [
        "http://h0.hostile.example/<a>", "https://h#.hostile.example/0", "https://$host/<a>",
        "http://app-@.hostile.svc.cluster.local/<a>", "https://h@.hostile.example", "https://id.example/?<a@=b&>",
    ];

    private static readonly string[] Snippets =
    [
        "<proxy_set_header X-@ $request_uri;>", "proxy_set_header X-# <$host>;", "<add_header X-# a always;>",
        "more_set_headers< 'X-@: $scheme'>;", "<proxy_hide_header X-@;>", "more_set_input_headers 'X-#: <a>';",
        "proxy_read_timeout 1@s; client_max_body_size 0;", "proxy_buffering off<;>", "<proxy_buffering 1${>;",
        "<location ~ ^/@(a|b)*x { deny all; }>", "<rewrite ^/(.*)@ /$1$1;>", "location ^~ /# { return 200 <a>; }",
        "<allow 2001:db8:@::1;> deny ::/0;", "<rewrite (a|b)*@ https://h#.example/$1;>",
        "<if ($http_x_@ ~* (a|b)*@) { return 403; }>", "if ($uri !~ ^/<(a*)*>#) { return 302 /a; }",
        "<sub_filter a@ b;>", "sub_filter <a> <b>;", "<rewrite ^/(.*)@ /$1$1 break;>",
        "<location /@ { proxy_pass http://a; }>",
        "auth_request_set $a $upstream_http_a; <proxy_set_header X-@ $a;>", "proxy_ssl_name h#.example;",
    ];

    private static readonly string[] Numbers = ["0", "1", "2", "80", "1@", "301", "404", "50@"];

    /// <summary>The values for the paths that end with one of some suffixes. The first entry that fits wins.</summary>
    private static readonly (string Suffixes, string[] Values)[] Hints =
    [
        ("metadata.name", ["app-@", "app-@", "app-@", "app-@<x>"]),
        ("metadata.namespace", [.. Enumerable.Repeat("hostile", 7), "accomplice"]),
        ("creationTimestamp", ["2020-01-01T00:00:00Z", "2021-01-01T00:00:00Z"]),
        ("gatewayClassName", ["clarion"]),
        ("ingressClassName", ["clarion", "nginx", "nginx"]),
        ("pathType", ["Exact", "Prefix", "ImplementationSpecific"]),
        ("listeners.protocol", ["HTTP", "HTTP", "HTTPS", "HTTPS", "TLS", "TCP", "UDP"]),
        ("parentRef.name parentRefs.name", ["app-0", "app-@", "app-@", "private"]),
        ("parentRef.namespace parentRefs.namespace", ["victim", "victim", "hostile"]),
        ("parentRef.kind parentRefs.kind", ["Gateway", "ListenerSet"]),
        ("parentRef.group parentRefs.group from.group kinds.group", [Kinds.GatewayGroup]),
        ("from.kind kinds.kind", ["HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "Gateway"]),
        ("caCertificateRefs.kind", ["ConfigMap"]),
        (".kind", ["Service", "Service", "Secret"]),
        ("allow.group allow.claim allow.value", Names),
        ("allow.email", ["u@(at)h#.hostile.example"]),
        ("allow.emailDomain", ["h#.hostile.example"]),
        ("identityProvider.issuer", ["https://id.example/<a>", "https://h#.hostile.example"]),
        ("redirectURL", ["https://h0.hostile.example/<a>", "https://h#.hostile.example/@"]),
        ("sessionDuration", ["1h", "99999h"]),
        ("scopes", ["s@<a>"]),
        ("skipSourceRanges", ["2001:db8:@::/48", "0.0.0.0/0"]),
        ("caCertificateRef.key", ["ca.crt"]),
        (".group", [""]),
        (".namespace", ["hostile", "hostile", "accomplice", "victim", "n#"]),
        ("Ref.key", ["content"]),
        ("targetRefs.name sectionName", ["app-0", "app-@"]),
        ("port.name", ["app-0"]),
        (".name Name", Names),
        ("listeners.port perPort.port", ["80", "443", "1@"]),
        (".port .number", ["80", "80", "80", "1@"]),
        (".host .hosts .hostname .hostnames", [.. Hosts, .. Hosts, .. VictimHosts]),
        (".path .value .pattern blockedUserAgents", [.. Paths, .. Patterns]),
        ("headers.preserve", ["X-Original-@<a>"]),
        (".operator", ["In", "NotIn", "Exists"]),
        ("contentType contentTypes", ["text/x@<a>"]),
        ("cipherSuites", ["TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"]),
    ];

    /// <summary>The values for strings without a hint.</summary>
    public static IReadOnlyList<string> All { get; } =
    [
        .. Names.Concat(Hosts).Concat(Paths).Concat(Patterns).Concat(Urls).Concat(Numbers).Distinct(),
        "", "*", "true", "false", "2147483647", "1s", "5s", "1ms", "99999h", "8k", "System", "IPAddress", "TLSv1.3",
        "ECDHE-RSA-AES128-GCM-SHA256", "2001:db8:@::/48", "0.0.0.0/0", "/<$1>", "<$host>", "CN=<(a|b)*>", "<\"\n\0>",
        "victim/app-0", "accomplice/app-0", "<x-@,>x", $"<{new string('x', 200)}@,>x", "<2001:db8:@::/48,>10.0.0.0/8",
        "<a@.h#.hostile.example,>h1.hostile.example", "<https://h@.example,>null", .. VictimHosts,
        $"http://{TenantCluster.IngressHost}/", "accomplice", .. Snippets,
    ];

    /// <summary>Returns the candidates for a scalar. The schema may reject some of them.</summary>
    public static IReadOnlyList<string> GetValues(string path, SchemaNode schema)
    {
        if (path == "TrafficPolicy.spec.targetRefs.kind")
            return [.. schema.AllowedValues, .. Enumerable.Repeat("Ingress", 6), "Gateway", "HTTPRoute", "HTTPRoute"];
        if (schema.AllowedValues.Count > 0)
            return schema.AllowedValues;
        if (schema.Type == SchemaType.Boolean)
            return ["true", "false"];
        foreach (var (suffixes, values) in Hints)
        {
            if (EndsWithAny(path, suffixes))
                return values;
        }

        return schema.Type is SchemaType.Integer or SchemaType.Number
            ? [.. Numbers, $"{schema.Minimum ?? 0}", $"{schema.Maximum ?? int.MaxValue}"]
            : All;
    }

    /// <summary>Returns whether an optional field is one without which most objects have no effect.</summary>
    public static bool IsUsuallySet(string path) => EndsWithAny(
        path,
        ".parentRefs .parentRefs.namespace .parentRef.namespace .targetRefs .rules .matches .backendRefs .host "
            + "rules.http paths.path backend.service defaultBackend.service service.name service.port .number "
            + ".secretName");

    private static bool EndsWithAny(string path, string suffixes) =>
        suffixes.Split(' ').Any(suffix => path.EndsWith(suffix, StringComparison.Ordinal));
}
