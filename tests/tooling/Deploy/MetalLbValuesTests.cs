using System.Text.Json.Nodes;
using Clarion.Kubernetes.Yaml;

namespace Clarion.Tests.Tooling.Deploy;

/// <summary>Checks that the chart works with values that were written for MetalLB's chart.</summary>
public sealed class MetalLbValuesTests
{
    private static readonly string[] ValueFiles =
    [
        "-f", Repository.GetPath("tests/tooling/Deploy/metallb-values.yaml"),
        "-f", Repository.GetPath("tests/tooling/Deploy/metallb-obsolete-values.yaml"),
    ];

    [Fact]
    public void Chart_accepts_the_keys_of_all_versions_and_uses_only_its_own_image()
    {
        var images = Render(ValueFiles).SelectMany(GetContainers).Select(container => (string)container["image"]!);
        Assert.StartsWith("ghcr.io/clarion-lb/clarion:", Assert.Single(images.Distinct()), StringComparison.Ordinal);
    }

    [Fact]
    public void Installation_notes_name_the_obsolete_keys()
    {
        var output = Chart.Helm.Run(
            ["install", "clarion", Repository.GetPath("deploy/chart"), "--dry-run=client", .. ValueFiles]);
        var notes = output[output.LastIndexOf("NOTES:", StringComparison.Ordinal)..];
        string[] keys = ["psp", "controller.tlsMinVersion", "prometheus.speakerMetricsTLSSecret", "speaker.frr"];
        Assert.All(keys, key => Assert.Contains(key, notes, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("speaker.secretName=memberlist", null)]
    [InlineData("speaker.labels=null,controller.podAnnotations=null", null)]
    [InlineData("controller.strategy.rollingUpdate=null", null)]
    [InlineData("image.registry=mirror", "image.registry is unknown")]
    [InlineData("speaker.secretName=key", "speaker.secretName=\"key\" has no effect")]
    [InlineData("speaker.command=/wrapper", "speaker.extraArgs")]
    [InlineData("controller.image.repository=mirror/controller", "set image.repository")]
    [InlineData("rbac.create=false", "rbac.create=false has no effect")]
    [InlineData("x-resources.cpu=1", null)]
    [InlineData("global.registry=mirror,enabled=true", null)]
    [InlineData("addresses={10.0.0.9-10.0.0.10,10.0.1.1 - 10.0.1.1,fd00::ff-FD00::1:0,::1-1::,fd00:1::/64}", null)]
    [InlineData("prometheus.serviceMonitor.enable=true", "prometheus.serviceMonitor.enable is unknown")]
    [InlineData("prometheus.serviceMonitor.speaker.tlsConfig.insecureSkipVerify=false", "skip verification")]
    public void Chart_accepts_what_MetalLB_accepts_and_warns_if_it_has_no_effect(string value, string? expected)
    {
        var warnings = Chart.Render($"--set={value}").Split('\n')
            .Where(line => line.StartsWith("# WARNING: ", StringComparison.Ordinal));
        if (expected is null)
            Assert.Empty(warnings);
        else
            Assert.Contains(expected, Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("speaker", "Deployment")]
    [InlineData("controller", "DaemonSet")]
    public void Disabled_component_has_no_pods(string component, string remainingKind)
    {
        var workload = Assert.Single(Render($"--set={component}.enabled=false"), item => GetContainers(item).Any());
        Assert.Equal(remainingKind, (string?)workload["kind"]);
    }

    [Theory]
    [InlineData("1", 0)]
    [InlineData("25%", 0)]
    [InlineData("0", 1)]
    [InlineData("0%", 1)]
    [InlineData("null", 1)]
    public void Unavailable_speakers_replace_the_default_surge(string maxUnavailable, int maxSurge)
    {
        var speaker = Render($"--set=speaker.updateStrategy.rollingUpdate.maxUnavailable={maxUnavailable}")
            .Single(item => (string?)item["kind"] == "DaemonSet");
        Assert.Equal($"{maxSurge}", $"{speaker["spec"]!["updateStrategy"]!["rollingUpdate"]!["maxSurge"]}");
    }

    [Fact]
    public void Every_section_of_the_schema_rejects_unknown_keys_or_warns_about_them()
    {
        var schema = JsonNode.Parse(File.ReadAllText(Repository.GetPath("deploy/chart/values.schema.json")))!;
        var text = File.ReadAllText(Repository.GetPath("deploy/chart/metallb.yaml"));
        Assert.True(YamlText.TryParse(text, out var metalLb, out _));
        var known = metalLb!["known"]!.AsObject()
            .SelectMany(section => section.Value!.AsArray(), (section, key) => $"{section.Key}.{key}");
        var open = schema["properties"]!.AsObject().SelectMany(entry => GetOpenKeys(entry.Value!, $"{entry.Key}."));

        Assert.Equal(open.Order(StringComparer.Ordinal), known.Order(StringComparer.Ordinal));

        IEnumerable<string> GetOpenKeys(JsonNode section, string prefix)
        {
            if ((string?)section["$ref"] is { } reference)
                section = schema["definitions"]![reference.Split('/')[^1]]!;
            if (section["additionalProperties"] is not null || section["properties"] is not JsonObject keys)
                return [];
            return keys.SelectMany(entry => GetOpenKeys(entry.Value!, $"{prefix}{entry.Key}.")
                .Append(prefix + entry.Key));
        }
    }

    [Theory]
    [InlineData("configInline.peers[0].password=hidden", "clarion migrate values.yaml")]
    [InlineData("prometheus.serviceMonitor.enabled=true,prometheus.podMonitor.enabled=true", "twice")]
    [InlineData("address={192.0.2.0/28}", "address")]
    [InlineData("controler.replicas=2", "controler")]
    [InlineData("addresses={192.0.2.100-192.0.2.20}", "reversed. Write 192.0.2.20-192.0.2.100.")]
    [InlineData("addresses={fd00::1:0 - fd00::FF}", "reversed. Write fd00::FF-fd00::1:0.")]
    [InlineData("speaker.resources.limits.memory=32MB", "is not a quantity")]
    public void Chart_rejects_a_setting_that_would_not_work(string value, string expected)
    {
        var exception = Chart.AssertRejects($"--set={value}");
        Assert.Contains(expected, exception.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", exception.Message, StringComparison.Ordinal);
    }

    /// <summary>The expected requests are those of the controllers, the speaker and the proxy.</summary>
    [Theory]
    [InlineData("{}", "none 64Mi", "100m 48Mi", "100m 64Mi")]
    [InlineData("""{"limits": {"memory": "32Mi"}}""", "none 32Mi", "100m 32Mi", "100m 32Mi")]
    [InlineData("""{"limits": {"cpu": "50m", "memory": "32Mi"}}""", "0 32Mi", "50m 32Mi", "50m 32Mi")]
    [InlineData("""{"limits": {"cpu": 0.05, "memory": "50M"}}""", "0 50M", "0.05 50M", "0.05 50M")]
    [InlineData("""{"limits": {"cpu": 1, "memory": "0.1Gi"}}""", "0 64Mi", "100m 48Mi", "100m 64Mi")]
    [InlineData("""{"limits": {"cpu": "2000m", "memory": "1e8"}}""", "0 64Mi", "100m 48Mi", "100m 64Mi")]
    [InlineData(
        """{"limits": {"cpu": "50m", "memory": 50000000}, "requests": {"cpu": "10m"}}""",
        "10m 50000000", "10m 50000000", "10m 50000000")]
    public void Only_the_speaker_and_the_proxy_request_CPU_time_and_a_limit_never_raises_a_request(
        string resources, string controllers, string speaker, string proxy)
    {
        string[] components = ["controller", "speaker", "gateway.controller", "gateway.proxy"];
        var objects = Render(
            ["--set=gateway.enabled=true", .. components.Select(name => $"--set-json={name}.resources={resources}")]);

        var requests = objects.SelectMany(GetContainers).ToDictionary(
            container => (string)container["name"]!, container => container["resources"]!["requests"]!);
        Assert.Equal(
            [controllers, speaker, controllers, proxy],
            components.Select(name => requests[name.Replace('.', '-')])
                .Select(item => $"{item["cpu"] ?? "none"} {item["memory"]}"));
    }

    [Fact]
    public void Each_ServiceMonitor_selects_one_Service_and_authenticates_only_over_HTTPS()
    {
        var objects = Render(
            "--set=gateway.enabled=true,prometheus.serviceAccount=prometheus,prometheus.namespace=monitoring",
            """
            --set-json=prometheus.serviceMonitor={"enabled": true, "relabelings": [{"targetLabel": "site"}],
            "speaker": {"additionalLabels": {"release": "stack"}}}
            """).ToLookup(item => (string)item["kind"]!);

        Assert.Equal(4, objects["ServiceMonitor"].Count());
        Assert.Contains(objects["Secret"], secret => (string?)secret["metadata"]!["name"] == "metrics-scraper");
        Assert.Contains(objects["Role"], role => (string?)role["metadata"]!["name"] == "prometheus"
            && role.ToJsonString().Contains("\"endpoints\"", StringComparison.Ordinal));
        foreach (var monitor in objects["ServiceMonitor"])
        {
            var spec = monitor["spec"]!;
            var service = Assert.Single(objects["Service"], item => (string?)item["metadata"]!["labels"]?["component"]
                == (string?)spec["selector"]!["matchLabels"]!["component"]);
            var component = (string?)service["spec"]!["selector"]!["component"];
            var endpoint = spec["endpoints"]![0]!;
            Assert.Equal(
                (string?)service["metadata"]!["namespace"], (string?)spec["namespaceSelector"]!["matchNames"]![0]);
            Assert.Equal((string?)service["spec"]!["ports"]![0]!["name"], (string?)endpoint["port"]);
            Assert.Equal(component == "gateway-proxy" ? "http" : "https", (string?)endpoint["scheme"]);
            Assert.Equal(component == "gateway-proxy", endpoint["authorization"] is null);
            Assert.Equal("site", (string?)endpoint["relabelings"]![0]!["targetLabel"]);
            Assert.Equal(component == "speaker", monitor["metadata"]!["labels"]!["release"] is not null);
        }
    }

    private static IEnumerable<JsonNode> GetContainers(JsonNode workload) =>
        workload["spec"]?["template"]?["spec"]?["containers"]?.AsArray().OfType<JsonNode>() ?? [];

    private static List<JsonNode> Render(params string[] options)
    {
        var manifest = Chart.Render([.. options, "--set=crds.enabled=false"]);
        var objects = new List<JsonNode>();
        var documents = manifest.Split("---\n").Where(text => text.Contains("\nkind: ", StringComparison.Ordinal));
        foreach (var document in documents)
        {
            Assert.True(YamlText.TryParse(document, out var root, out var error), $"{error}");
            objects.Add(root!);
        }

        return objects;
    }
}
