using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Proxy;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport;
using Clarion.Testing.Clocks;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>A proxy that serves a batch of trials from translated Ingresses and routes.</summary>
internal sealed class ClarionFront : IAsyncDisposable
{
    private const string GatewayGroup = "gateway.networking.k8s.io";
    private const string CertificateRefs = "certificateRefs: [{name: site}]";

    private readonly IngressCluster cluster = new();
    private readonly RequestStatistics statistics = new(TimeProvider.System);
    private readonly FrontPorts routePorts;
    private readonly ProxyServer proxy;

    public ClarionFront(Site site, FrontPorts ingressPorts, FrontPorts routePorts)
    {
        this.routePorts = routePorts;
        // Clients on different loops never share a connection to a backend.
        var limits = ProxyLimits.CreateForProcess() with { Loop = EventLoop.Next() };
        proxy = new ProxyServer(NullLogger.Instance, statistics, PatientTime.ForProxy, limits: limits);
        cluster.FindProxyPort = (_, port) => port switch
        {
            80 => ingressPorts.Http,
            443 => ingressPorts.Https,
            _ => port,
        };
        cluster.PutSecret("a/site", site.Pem);
        cluster.Put(cluster.Informers.CaConfigMaps, new CaConfigMap
        {
            Metadata = new ObjectMeta { Namespace = "a", Name = "ca" },
            Data = new CaConfigMapData(site.CaPem),
        });
        cluster.Put(
            cluster.Informers.Classes, "metadata: {name: clarion}\nspec: {controllerName: clarion-lb.dev/gateway}");
        PutGateway(
            "web",
            $"{{name: http, port: {routePorts.Http}, protocol: HTTP}}, "
                + $"{{name: https, port: {routePorts.Https}, protocol: HTTPS, tls: {{{CertificateRefs}}}}}");
    }

    public void AddIngress(int index, Trial trial)
    {
        var name = $"ingress-{index}";
        var protocol = $"{trial.Combination.Backend}".ToUpperInvariant();
        cluster.PutService($"a/{name}", [.. trial.EndpointPorts]);
        cluster.PutIngress(
            $"a/{name}",
            $"tls: [{{hosts: [{Site.Host}], secretName: site}}], "
                + $"rules: [{IngressCluster.Rule(Site.Host, $"Prefix {FrontPorts.GetPath(index)} {name}")}]",
            IngressCluster.Nginx("ssl-redirect=false", $"backend-protocol={protocol}"));
        PutPolicy(name, "networking.k8s.io", "Ingress", trial.Combination);
    }

    public void AddRoute(int index, Trial trial)
    {
        var name = $"route-{index}";
        var combination = trial.Combination;
        var port = new ServicePort("http", combination.Route == RouteKind.Udp ? "UDP" : "TCP", 80)
        {
            AppProtocol = combination.Backend == BackendProtocol.Grpc ? "kubernetes.io/h2c" : null,
        };
        cluster.PutService($"a/{name}", port, trial.EndpointPorts);
        if (!combination.UsesHttpPorts)
        {
            AddStreamRoute(name, combination.Route, routePorts.GetStreamPort(index));
            return;
        }

        cluster.Put(cluster.Informers.HttpRoutes, FormatObject(name, $$$"""
            parentRefs: [{name: web}]
            rules:
            - matches: [{path: {type: PathPrefix, value: {{{FrontPorts.GetPath(index)}}}}}]
              backendRefs: [{name: {{{name}}}, port: 80}]
            """));
        PutPolicy(name, GatewayGroup, "HTTPRoute", combination);
        if (combination.Backend != BackendProtocol.Https)
            return;
        cluster.Put(cluster.Informers.BackendTlsPolicies, FormatObject(name, $$"""
            targetRefs: [{group: "", kind: Service, name: {{name}}}]
            validation: {hostname: {{Site.Host}}, caCertificateRefs: [{group: "", kind: ConfigMap, name: ca}]}
            """));
    }

    public async Task StartAsync()
    {
        await proxy.ApplySnapshotAsync(cluster.Translate().Snapshot);
        Assert.Empty(proxy.Errors);
    }

    public async ValueTask DisposeAsync()
    {
        await proxy.DisposeAsync();
        await cluster.DisposeAsync();
        statistics.Dispose();
    }

    private static string FormatObject(string name, string spec) =>
        $"metadata: {{namespace: a, name: {name}}}\nspec:\n  {spec.ReplaceLineEndings("\n  ")}";

    private void AddStreamRoute(string name, RouteKind kind, int port)
    {
        var informers = cluster.Informers;
        var (routes, protocol) = kind switch
        {
            RouteKind.Tcp => (informers.TcpRoutes, "TCP"),
            RouteKind.Udp => (informers.UdpRoutes, "UDP"),
            RouteKind.TlsPassthrough => (informers.TlsRoutes, "TLS, tls: {mode: Passthrough}"),
            _ => (informers.TlsRoutes, $"TLS, tls: {{mode: Terminate, {CertificateRefs}}}"),
        };
        PutGateway(name, $"{{name: stream, port: {port}, protocol: {protocol}}}");
        var hostnames = routes == informers.TlsRoutes ? $"\nhostnames: [{Site.Host}]" : "";
        var rules = $"rules: [{{backendRefs: [{{name: {name}, port: 80}}]}}]";
        cluster.Put(routes, FormatObject(name, $"parentRefs: [{{name: {name}}}]\n{rules}{hostnames}"));
    }

    private void PutGateway(string name, string listeners) => cluster.Put(
        cluster.Informers.Gateways, FormatObject(name, $"gatewayClassName: clarion\nlisteners: [{listeners}]"));

    /// <summary>Changes only the defaults that a combination is about.</summary>
    private void PutPolicy(string name, string group, string kind, Combination combination)
    {
        List<string> limits = [];
        var upstream = "";
        if (combination.ExceedsBodyLimit)
            limits.Add("bodySize: 1Mi");
        if (combination.HasShortTimeouts)
        {
            var timeout = $"{Combination.ShortTimeout.Seconds}s";
            limits.Add($"bodyTimeout: {timeout}");
            upstream = $"\nupstream: {{readTimeout: {timeout}, sendTimeout: {timeout}}}";
        }

        if (limits.Count == 0)
            return;
        var target = $"targetRefs: [{{group: {group}, kind: {kind}, name: {name}}}]";
        cluster.Put(
            cluster.Informers.TrafficPolicies,
            FormatObject(name, $"{target}\nlimits: {{{string.Join(", ", limits)}}}{upstream}"));
    }
}
