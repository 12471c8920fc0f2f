using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Tests.Integration.Processes;

/// <summary>Creates the Ingresses and TrafficPolicies of <see cref="NoisyNeighborTests"/>.</summary>
internal static class HostileIngresses
{
    /// <summary>The Service that the fuzzer's objects reference most often.</summary>
    public const string ServiceName = "app-0";

    /// <summary>Returns an Ingress for each supported annotation. Its host is the name of the annotation.</summary>
    public static IEnumerable<JsonNode> CreateForEveryAnnotation()
    {
        var generator = new TemplateGenerator(new Random(1));
        foreach (var annotation in AnnotationValues.All)
        {
            var name = annotation.Key[NginxAnnotations.Prefix.Length..];
            var ingress = Create(name, [name], ["/", "/(a*)*(.*a){20}"]);
            foreach (var entry in annotation.Chain)
                ingress["metadata"]!["annotations"]![entry.Key] = Template.Expand(generator.Pick(entry.Values), 50);
            yield return ingress;
        }
    }

    /// <summary>Returns policies that together set every field, each with an Ingress as its target.</summary>
    public static IEnumerable<(JsonNode Ingress, JsonNode Policy)> CreateForEveryPolicyField()
    {
        var generator = new TemplateGenerator(new Random(1));
        var kind = Kinds.TrafficPolicy.Kind;
        var remaining = TenantSchemas.GetLeaves(kind, TenantSchemas.GetList(kind)).ToList();
        while (remaining is [var field, ..])
        {
            var name = $"policy-{remaining.Count}";
            var template = Enumerable.Range(0, 100).Select(_ => generator.GenerateObject(kind, field))
                .OfType<Template>().First();
            remaining = [.. remaining.Except(template.Flatten().Select(node => node.Path))];
            var policy = template.Render();
            policy["apiVersion"] = Kinds.TrafficPolicy.ApiVersion;
            policy["kind"] = kind;
            policy["metadata"] = new JsonObject { ["name"] = name };
            policy["spec"]!["targetRefs"] =
                JsonNode.Parse($$"""[{"group": "networking.k8s.io", "kind": "Ingress", "name": "{{name}}"}]""");
            yield return (Create(name, [name], ["/"]), policy);
        }
    }

    /// <summary>
    /// Returns Ingresses that are cheap separately. Together, they require a search through many long expressions for
    /// the <c>auth-url</c> of each of many hosts.
    /// </summary>
    public static IEnumerable<JsonNode> CreateExpensiveCombination()
    {
        var paths = Enumerable.Range(0, 200).Select(i => Template.Expand(@"/@[<\D\S>]", 200, i));
        var login = Create("login", ["login.hostile.example"], paths);
        login["metadata"]!["annotations"]![$"{NginxAnnotations.Prefix}use-regex"] = "true";
        var sites = Create("sites", Enumerable.Range(0, 600).Select(i => $"site-{i}.hostile.example"), ["/"]);
        sites["metadata"]!["annotations"]![$"{NginxAnnotations.Prefix}auth-url"] = "http://login.hostile.example/auth";
        return [login, sites];
    }

    /// <summary>Creates an Ingress of the class <c>one</c> that has the same paths on each host.</summary>
    public static JsonNode Create(string name, IEnumerable<string> hosts, IEnumerable<string> paths)
    {
        var pathList = string.Join(',', paths.Select(path => $$"""
            {"path": {{JsonValue.Create(path).ToJsonString()}}, "pathType": "ImplementationSpecific",
             "backend": {"service": {"name": "{{ServiceName}}", "port": {"number": 80} } } }
            """));
        var rules = hosts.Select(host => $$"""{"host": "{{host}}", "http": {"paths": [{{pathList}}]} }""");
        return JsonNode.Parse($$"""
            {"metadata": {"name": "{{name}}", "annotations": {} },
             "spec": {"ingressClassName": "one", "rules": [{{string.Join(',', rules)}}]} }
            """)!;
    }
}
