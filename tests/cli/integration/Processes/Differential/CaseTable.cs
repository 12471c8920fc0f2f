using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Clarion.Kubernetes.Yaml;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Processes.Differential;

/// <summary>An Ingress of the class <c>nginx</c> with one rule.</summary>
internal sealed record CaseIngress(string Host)
{
    public string Namespace { get; init; } = ClusterObjects.Namespace;

    /// <summary>Each path as "TYPE PATH SERVICE".</summary>
    public string[] Paths { get; init; } = ["Prefix / web"];

    /// <summary>Whether the Ingress has a TLS section for its host.</summary>
    public bool Tls { get; init; }

    /// <summary>The annotations of ingress-nginx, without their prefix.</summary>
    public Dictionary<string, JsonNode> Annotations { get; init; } = [];
}

/// <summary>A request and its expected results. <see cref="ProbeClient"/> describes the aspects of a result.</summary>
/// <param name="Send">The method and the URL.</param>
/// <param name="Expect">
/// The values of some aspects with Clarion. They prevent a comparison from passing because both proxies fail.
/// </param>
internal sealed record Probe(string Send, Dictionary<string, JsonNode> Expect)
{
    public Dictionary<string, JsonNode> Headers { get; init; } = [];

    public int BodyBytes { get; init; }

    public bool Http2 { get; init; }

    /// <summary>The client's IP address.</summary>
    public string From { get; init; } = "192.0.2.100";

    /// <summary>The name of the client certificate in <see cref="CertificateChains"/>, or null.</summary>
    public string? Certificate { get; init; }

    /// <summary>How often to send the request. The client returns the cookies that it receives.</summary>
    public int Times { get; init; } = 1;

    /// <summary>Whether another response to the same client is in progress.</summary>
    public bool Concurrent { get; init; }

    /// <summary>The aspects that have another value with Traefik. <see cref="Expect"/> must list them too.</summary>
    public Dictionary<string, JsonNode> Traefik { get; init; } = [];

    /// <summary>The names of the differences that explain <see cref="Traefik"/>.</summary>
    public string[] Because { get; init; } = [];

    /// <summary>The file, the case and the position, for messages.</summary>
    public string Name { get; init; } = "";
}

/// <summary>A known difference between Clarion and Traefik.</summary>
/// <param name="Nginx">What ingress-nginx does, and where its source code shows that.</param>
/// <param name="Explanation">What Clarion and Traefik do.</param>
internal sealed record Difference(string Name, string Nginx, string Explanation)
{
    /// <summary>
    /// Regular expressions for a difference that can occur in any request. Each must match at least one line of the
    /// form "ASPECT: CLARION | TRAEFIK".
    /// </summary>
    public string[] Anywhere { get; init; } = [];
}

/// <summary>The contents of the YAML files of the differential test.</summary>
internal sealed record CaseTable(List<CaseIngress> Ingresses, List<Probe> Probes, List<Difference> Differences)
{
    public static JsonSerializerOptions JsonOptions { get; } = new(JsonSerializerDefaults.Web)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectRequiredConstructorParameters = true,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
    };

    public static CaseTable Load()
    {
        var folder = Path.Combine(SourceTree.Root, "tests/cli/integration/Processes/Differential");
        var table = new CaseTable([], [], Read<Difference>(Path.Combine(folder, "differences.yaml")));
        foreach (var file in Directory.GetFiles(Path.Combine(folder, "Cases")).Order(StringComparer.Ordinal))
        {
            foreach (var entry in Read<Case>(file))
            {
                table.Ingresses.AddRange(entry.Ingresses);
                table.Probes.AddRange(entry.Requests.Select((probe, index) =>
                    probe with { Name = $"{Path.GetFileName(file)}, {entry.Name}, request {index + 1}" }));
            }
        }

        return table;
    }

    private static List<T> Read<T>(string file)
    {
        Assert.True(YamlText.TryParse(File.ReadAllText(file), out var node, out var error), $"{file}: {error}");
        return node.Deserialize<List<T>>(JsonOptions)!;
    }

    internal sealed record Case(string Name, CaseIngress[] Ingresses, Probe[] Requests);
}
