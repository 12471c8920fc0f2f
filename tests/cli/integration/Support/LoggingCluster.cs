using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Support;

/// <summary>A cluster with two proxies and their logs, and the sites www.example.com and api.example.com.</summary>
internal sealed class LoggingCluster(RecordedApiServer api) : IAsyncDisposable
{
    public const string First = "gateway-proxy-1";
    public const string Second = "gateway-proxy-2";

    /// <summary>The time at which the tests run their commands.</summary>
    public static readonly DateTimeOffset Now = ManualTime.Start.AddHours(12);

    public RecordedApiServer Api => api;

    public RecordedKubelet Kubelet { get; } = api.Kubelet = new RecordedKubelet();

    public static async Task<LoggingCluster> StartAsync()
    {
        var cluster = new LoggingCluster(await RecordedApiServer.StartAsync("everyday"));
        cluster.Api.Remove("Ingress");
        cluster.AddSite("www", "www.example.com", "web");
        cluster.AddSite("api", "api.example.com", "api");
        cluster.AddProxy(Second, "n1");
        return cluster;
    }

    public static ManualTime CreateTime()
    {
        var time = new ManualTime();
        time.Advance(Now - ManualTime.Start);
        return time;
    }

    public void AddProxy(string name, string node) => api.Add($$"""
        kind: Pod
        metadata: {name: {{name}}, namespace: clarion-gateway, labels: {app: metallb, component: gateway-proxy} }
        spec: {nodeName: {{node}}, containers: [{name: proxy, args: [gateway-proxy]}]}
        status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
        """);

    public void AddSite(string name, string host, string service, string annotations = "") => api.Add($$"""
        kind: Ingress
        metadata: {name: {{name}}, namespace: store, uid: {{name}}, annotations: { {{annotations}} } }
        spec:
          ingressClassName: clarion
          rules:
          - host: "{{host}}"
            http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: {{service}}, port: {number: 80} } } }]}
        """).Remove("Service", service).Add($$"""
        kind: Service
        metadata: {name: {{service}}, namespace: store, uid: {{service}} }
        spec: {type: ClusterIP, ports: [{port: 80, protocol: TCP}]}
        """);

    public void SetArgument(string pod, string argument) =>
        api.Set($"Pod/{pod}/spec/containers", $"[{{name: proxy, args: [gateway-proxy, {argument}]}}]");

    /// <summary>Logs a request in the JSON format.</summary>
    /// <param name="fields">JSON properties that replace or extend those of a successful request.</param>
    public void Log(string pod, double secondsAgo, string target, string fields = "")
    {
        var time = Now.AddSeconds(-secondsAgo);
        var line = JsonNode.Parse($$"""
            {"ts":"{{time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture)}}",
             "level":"info","msg":"Request","id":1520,"method":"GET","host":"www.example.com","target":"{{target}}",
             "status":200,"micros":1234,"client":"192.0.2.1","backend":"store/web:80","userAgent":"curl/8.14.1"}
            """)!.AsObject();
        foreach (var (name, value) in JsonNode.Parse($"{{{fields}}}")!.AsObject())
        {
            if (value is null)
                line.Remove(name);
            else
                line[name] = value.DeepClone();
        }

        Kubelet.Write(pod, time, line.ToJsonString());
    }

    public void LogText(string pod, double secondsAgo, string text) =>
        Kubelet.Write(pod, Now.AddSeconds(-secondsAgo), text);

    public ValueTask DisposeAsync() => api.DisposeAsync();
}
