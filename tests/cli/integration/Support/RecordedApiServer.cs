using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Api.Views;
using Clarion.Kubernetes.Yaml;
using Clarion.Translation.Views;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Clarion.Tests.Integration.Support;

/// <summary>
/// A fake API server on loopback that returns recorded objects unchanged, including their timestamps and names. It can
/// forbid resources as RBAC would.
/// </summary>
internal sealed class RecordedApiServer : IAsyncDisposable
{
    private static readonly Regex LabelTermPattern = new(@"([^,\s=]+)(?:=([^,]+)| in \(([^)]*)\))");

    private readonly ConcurrentQueue<string> requests = new();
    private readonly List<JsonObject> objects;
    private readonly HashSet<string> forbiddenResources = new(StringComparer.Ordinal);
    private readonly WebApplication server;
    private string? missingGroup;
    private string? forbiddenUnfilteredResource;

    private RecordedApiServer(List<JsonObject> objects)
    {
        this.objects = objects;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Logging.SetMinimumLevel(LogLevel.None);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(System.Net.IPAddress.Loopback, 0));
        server = builder.Build();
        server.Run(HandleRequestAsync);
    }

    /// <summary>The method, path and query string of each received request.</summary>
    public IReadOnlyList<string> Requests => [.. requests];

    /// <summary>The path of a kubeconfig file for this server.</summary>
    public string KubeconfigPath { get; } = Path.GetTempFileName();

    /// <summary>Called with the path of each request, before the response is sent.</summary>
    public Action<string>? OnRequest { get; set; }

    /// <summary>Whether the proxies also respond to queries for their traffic and for any object.</summary>
    public bool ServesAllProxyQueries { get; set; }

    /// <summary>The lines of each pod's log, by the name of the pod.</summary>
    public Dictionary<string, string[]> LogLines { get; } = [];

    /// <summary>Serves the logs of the pods, or null if they have none.</summary>
    public RecordedKubelet? Kubelet { get; set; }

    /// <summary>Starts a server with the items from <c>Recorded/NAME.yaml</c>.</summary>
    public static async Task<RecordedApiServer> StartAsync(string name)
    {
        var folder = Path.Combine(Testing.Sources.SourceTree.GetSourceFolder(GetSourcePath()), "Recorded");
        var text = await File.ReadAllTextAsync(
            Path.Combine(folder, $"{name}.yaml"), TestContext.Current.CancellationToken);
        if (!YamlText.TryParse(text, out var root, out var error))
            throw new InvalidDataException($"{name}.yaml: {error}");
        var api = new RecordedApiServer([.. root!["items"]!.AsArray().Select(item => item!.AsObject())]);
        await api.server.StartAsync(TestContext.Current.CancellationToken);
        var address = api.server.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!
            .Addresses.Single();
        await File.WriteAllTextAsync(api.KubeconfigPath, $$$"""
            {"current-context": "c", "contexts": [{"name": "c", "context": {"cluster": "c"}}],
             "clusters": [{"name": "c", "cluster": {"server": "{{{address}}}"}}]}
            """, TestContext.Current.CancellationToken);
        return api;
    }

    /// <summary>Forbids resources, for example <c>nodes</c> or <c>pods/proxy</c>.</summary>
    public RecordedApiServer Forbid(params string[] resources)
    {
        forbiddenResources.UnionWith(resources);
        return this;
    }

    /// <summary>Simulates a cluster without the CRDs of a group: all requests for its resources return 404.</summary>
    public RecordedApiServer RemoveCrds(string group = "metallb.io")
    {
        missingGroup = group;
        return this;
    }

    /// <summary>Forbids the requests for a resource that have no field selector.</summary>
    public RecordedApiServer ForbidUnfiltered(string resource)
    {
        forbiddenUnfilteredResource = resource;
        return this;
    }

    /// <summary>Modifies the object with the given kind and name.</summary>
    public RecordedApiServer Modify(string kind, string name, Action<JsonObject> modify)
    {
        modify(objects.Single(item => (string)item["kind"]! == kind && (string)item["metadata"]!["name"]! == name));
        return this;
    }

    /// <summary>Sets the field at a path such as <c>Service/web/spec/selector</c> to a YAML value.</summary>
    public RecordedApiServer Set(string path, string yaml)
    {
        Assert.True(YamlText.TryParse($"value: {yaml}", out var document, out var error), $"{error}");
        var parts = path.Split('/');
        return Modify(parts[0], parts[1], item =>
        {
            var parent = parts[2..^1].Aggregate((JsonNode)item, (node, name) => node[name] ??= new JsonObject());
            parent[parts[^1]] = document!["value"]?.DeepClone();
        });
    }

    /// <summary>Replaces one section of a node's SpeakerReport with a YAML document.</summary>
    public RecordedApiServer SetReport(string node, string section, string yaml)
    {
        Assert.True(YamlText.TryParse(yaml, out var value, out var error), $"{error}");
        return Modify("SpeakerReport", node, report => report[section] = value);
    }

    /// <summary>Moves all objects from one namespace to another.</summary>
    public RecordedApiServer MoveNamespace(string oldNamespace, string newNamespace)
    {
        foreach (var item in objects.Where(item => (string?)item["metadata"]?["namespace"] == oldNamespace))
            item["metadata"]!["namespace"] = newNamespace;
        return this;
    }

    /// <summary>Adds an object that is written in YAML.</summary>
    public RecordedApiServer Add(string yaml)
    {
        Assert.True(YamlText.TryParse(yaml, out var item, out var error), $"{error}");
        objects.Add(item!.AsObject());
        return this;
    }

    /// <summary>Adds a Ready gateway controller and the token for its queries.</summary>
    public RecordedApiServer AddGatewayController() => Add("""
        kind: Pod
        metadata: {name: gateway-controller, namespace: metallb-system,
          labels: {app: metallb, component: gateway-controller}}
        status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
        """).Add("""
        {kind: Secret, metadata: {name: clarion-gateway-viewer, namespace: metallb-system}, data: {token: YS10b2tlbg==}}
        """);

    /// <summary>Removes the named object, or all objects of the kind if no name is given.</summary>
    public RecordedApiServer Remove(string kind, string? name = null)
    {
        objects.RemoveAll(item => (string)item["kind"]! == kind
            && (name is null || (string)item["metadata"]!["name"]! == name));
        return this;
    }

    public async ValueTask DisposeAsync()
    {
        await server.DisposeAsync();
        File.Delete(KubeconfigPath);
    }

    private static string GetSourcePath([System.Runtime.CompilerServices.CallerFilePath] string path = "") => path;

    private Task HandleRequestAsync(HttpContext context)
    {
        requests.Enqueue($"{context.Request.Method} {context.Request.Path}{context.Request.QueryString}");
        OnRequest?.Invoke(context.Request.Path.Value!);
        if (HttpMethods.IsPatch(context.Request.Method))
            return FailAsync(context, 403, "Forbidden", "the recorded objects are read-only");
        if (context.Request.Path.Value == "/version" && !forbiddenResources.Contains("version"))
            return WriteAsync(context, new JsonObject { ["gitVersion"] = "v1.36.3" });
        if (context.Request.Path.Value!.Split('/') is ["", "apis", var group])
        {
            return group == missingGroup
                ? FailAsync(context, 404, "NotFound", "the server could not find the requested resource")
                : WriteAsync(context, new JsonObject { ["name"] = group });
        }

        if (!forbiddenResources.Contains("apis") && CreateDiscoveryDocument(context.Request.Path.Value) is { } document)
            return WriteAsync(context, document);

        var requestPath = RecordedRequestPath.Parse(context.Request.Path.Value!);
        var isUnfiltered = !context.Request.Query.ContainsKey("fieldSelector");
        if (forbiddenResources.Contains(requestPath.Resource)
            || (isUnfiltered && requestPath.Resource == forbiddenUnfilteredResource))
        {
            var detail = HttpMethods.IsPost(context.Request.Method) ? "cannot create resource" : "access denied";
            return FailAsync(context, 403, "Forbidden", $"{requestPath.Resource} is forbidden: {detail}");
        }

        if (context.Request.Path.StartsWithSegments($"/apis/{missingGroup ?? "none"}", StringComparison.Ordinal))
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return context.Response.WriteAsync("404 page not found\n", context.RequestAborted);
        }

        if (requestPath.Resource == "pods/log" && Kubelet is { } kubelet)
            return kubelet.HandleAsync(context, requestPath.Name!);
        if (requestPath.Resource == "serviceaccounts/token")
            return WriteAsync(context, new JsonObject { ["status"] = new JsonObject { ["token"] = "a-token" } });
        if (context.Request.Path.Value.EndsWith($"/proxy{ServedView.Path}", StringComparison.Ordinal))
            return HandleControllerRequestAsync(context, requestPath);
        if (requestPath.Resource == "pods/proxy")
            return HandleSpeakerRequestAsync(context, requestPath);
        if (requestPath.Resource == "pods/log" && LogLines.TryGetValue(requestPath.Name!, out var lines))
        {
            var count = int.TryParse(context.Request.Query["tailLines"], out var tail) ? tail : lines.Length;
            return context.Response.WriteAsync(string.Join('\n', lines.TakeLast(count)), context.RequestAborted);
        }

        var matchingObjects = objects.Where(item => requestPath.Matches(item)).ToList();
        if (requestPath.Name is null)
        {
            var selected = matchingObjects
                .Where(item => MatchesFieldSelector(item, context.Request.Query["fieldSelector"].ToString()))
                .Where(item => MatchesLabelSelector(item, context.Request.Query["labelSelector"].ToString()));
            var hasStatus = requestPath.Resource is "services" or "ipaddresspools";
            var controller = new RecordedController(hasStatus ? objects : []);
            return WriteAsync(context, new JsonObject
            {
                ["metadata"] = new JsonObject { ["resourceVersion"] = "1" },
                ["items"] = new JsonArray([.. selected.Select(controller.AddStatus)]),
            });
        }

        return matchingObjects is [var single]
            ? WriteAsync(context, single)
            : FailAsync(context, 404, "NotFound", $"{requestPath.Resource} \"{requestPath.Name}\" not found");
    }

    /// <summary>Describes the objects that have an <c>apiVersion</c>, or returns null for any other path.</summary>
    private JsonObject? CreateDiscoveryDocument(string path)
    {
        var kinds = objects.ToLookup(item => $"/apis/{item["apiVersion"]}", item => (string)item["kind"]!);
        var groups = kinds.Select(entry => entry.Key.Split('/')).Where(parts => parts.Length == 4).Select(
            parts => JsonNode.Parse($$"""{"name": "{{parts[2]}}", "versions": [{"version": "{{parts[3]}}"}]}"""));
        var resources = kinds[path].Distinct().Select(kind => JsonNode.Parse(
            $$"""{"kind": "{{kind}}", "name": "{{RecordedRequestPath.GetPlural(kind)}}", "verbs": ["list"]}"""));
        if (path == "/apis")
            return new JsonObject { ["groups"] = new JsonArray([.. groups]) };
        return kinds.Contains(path) ? new JsonObject { ["resources"] = new JsonArray([.. resources]) } : null;
    }

    private Task HandleControllerRequestAsync(HttpContext context, RecordedRequestPath requestPath)
    {
        var pod = objects.Single(item => (string)item["kind"]! == "Pod"
            && (string)item["metadata"]!["name"]! == requestPath.Name!.Split(':')[0]);
        var query = ServedQuery.Parse(name => context.Request.Query[name]);
        return context.Request.Headers["Clarion-Token"] == "a-token" && pod["isUnreachable"] is null
            ? WriteAsync(context, new RecordedGatewayController(objects).CreateView(pod, query))
            : FailAsync(context, 503, "ServiceUnavailable", "error trying to reach service: connection refused");
    }

    private Task HandleSpeakerRequestAsync(HttpContext context, RecordedRequestPath requestPath)
    {
        var node = objects.Where(item => (string)item["kind"]! == "Pod"
                && (string)item["metadata"]!["name"]! == requestPath.Name!.Split(':')[0])
            .Select(pod => (string?)pod["spec"]!["nodeName"]).Single();
        var kind = context.Request.Path.Value!.EndsWith(BgpView.Path, StringComparison.Ordinal)
            ? nameof(BgpView)
            : nameof(Layer2View);
        if (context.Request.Query[ProxyFailuresView.ObjectParameter]
                .Any(name => name is "HTTPRoute/shop/www" or "Ingress/shop/www (Ingress)"
                    or "Ingress/shop/sso (Ingress)")
            || (context.Request.Path.Value.EndsWith(ProxyFailuresView.Path, StringComparison.Ordinal)
                && (ServesAllProxyQueries
                    || context.Request.Query.Keys.All(key => key == ProxyFailuresView.ChecksParameter))))
            kind = nameof(ProxyFailuresView);
        var isVipQuery = context.Request.Path.Value.EndsWith(":7948/proxy/status", StringComparison.Ordinal);
        if (isVipQuery)
            kind = nameof(Clarion.Vip.VipReport);
        // The "node" field of a recorded view selects the speaker that serves the view. The optional "saidBy" field
        // selects another speaker, to simulate a speaker that reports the wrong node name.
        var view = objects.SingleOrDefault(item => (string)item["kind"]! == kind
            && ((string?)item["saidBy"] ?? (string?)item["node"]) == node);
        return view is not null && (isVipQuery || context.Request.Headers["Clarion-Token"] == "a-token")
            ? WriteAsync(context, view)
            : FailAsync(context, 503, "ServiceUnavailable", "error trying to reach service: connection refused");
    }

    private static bool MatchesFieldSelector(JsonObject item, string selector) =>
        selector.Split(',', StringSplitOptions.RemoveEmptyEntries).All(term =>
        {
            var path = term.Split('=')[0] == "source" ? "source.component" : term.Split('=')[0];
            var value = term.Split('=')[1];
            JsonNode? node = item;
            foreach (var part in path.TrimEnd('!').Split('.'))
                node = node?[part];
            return path.EndsWith('!') ? (string?)node != value : (string?)node == value;
        });

    /// <summary>
    /// Evaluates a label selector. Only <c>name=value</c> and <c>name in (value,value)</c> are supported.
    /// </summary>
    private static bool MatchesLabelSelector(JsonObject item, string selector) =>
        LabelTermPattern.Matches(selector).All(term =>
        {
            var allowedValues = (term.Groups[2].Value + term.Groups[3].Value).Split(',');
            return allowedValues.Contains((string?)item["metadata"]!["labels"]?[term.Groups[1].Value]);
        });

    private static Task FailAsync(HttpContext context, int code, string reason, string message)
    {
        context.Response.StatusCode = code;
        return WriteAsync(context, new JsonObject
        {
            ["kind"] = "Status",
            ["reason"] = reason,
            ["message"] = message,
            ["details"] = new JsonObject { ["kind"] = "x" },
        });
    }

    private static Task WriteAsync(HttpContext context, JsonObject body)
    {
        context.Response.ContentType = "application/json";
        return context.Response.WriteAsync(body.ToJsonString(JsonSerializerOptions.Default), context.RequestAborted);
    }
}
