using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Schemas;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Proxy.Translation.Validation;

/// <summary>
/// Walks the schemas of all Gateway API CRDs and proves by mutation that no field is silently ignored. A field that a
/// later Gateway API version adds fails the test until Clarion implements or reports it.
/// </summary>
[NeedsTools]
public sealed partial class FieldAuditTests
{
    private const string Backend = "backendRef: {name: web, port: 80}";
    private const string Validation = "{caCertificateRefs: [{name: web}]}";

    /// <summary>
    /// The resources that Clarion does not implement. <see cref="IgnoredSettingsTests"/> checks how the first three are
    /// reported. An XMesh configures a service mesh and does not concern Gateways.
    /// </summary>
    private static readonly string[] UnsupportedResources =
        ["xbackends", "xbackendtrafficpolicies", "xtelemetrypolicies", "xmeshes"];

    private static readonly string[] Strings = ["other", "a", "1s", "System", "not valid"];

    /// <summary>The initial content of an object or list entry that must be created on the way to a field.</summary>
    private static readonly Dictionary<string, string> Seeds = new()
    {
        ["externalAuth"] = $"{{protocol: HTTP, {Backend}}}",
        ["requestMirror"] = $"{{{Backend}}}",
        ["filters"] = "{type: ExtensionRef}",
        ["requests"] = "{type: ExtensionRef}",
        ["fraction"] = "{numerator: 1}",
        ["set"] = "{name: b, value: b}",
        ["add"] = "{name: b, value: b}",
        ["headers"] = "{name: b, value: b}",
        ["queryParams"] = "{name: b, value: b}",
        ["header"] = "{name: b}",
        ["method"] = "{service: b}",
        ["clientCertificateRef"] = "{name: web}",
        ["validation"] = Validation,
        ["perPort"] = $"{{port: 443, tls: {{validation: {Validation}}}}}",
        ["subjectAltNames"] = "{type: Hostname, hostname: b}",
        ["kinds"] = "{kind: HTTPRoute}",
        ["addresses"] = "{value: 192.0.2.1}",
        ["matchExpressions"] = "{key: name, operator: NotIn, values: [b]}",
    };

    /// <summary>The value that a sibling field must have for a field to be valid.</summary>
    private static readonly Dictionary<string, (string Field, string Value)> Discriminators = new()
    {
        ["requestHeaderModifier"] = ("type", "RequestHeaderModifier"),
        ["responseHeaderModifier"] = ("type", "ResponseHeaderModifier"),
        ["requestMirror"] = ("type", "RequestMirror"),
        ["requestRedirect"] = ("type", "RequestRedirect"),
        ["urlRewrite"] = ("type", "URLRewrite"),
        ["cors"] = ("type", "CORS"),
        ["externalAuth"] = ("type", "ExternalAuth"),
        ["header"] = ("type", "Header"),
        ["uri"] = ("type", "URI"),
        ["selector"] = ("from", "Selector"),
        ["wellKnownCACertificates"] = ("caCertificateRefs", "[]"),
    };

    [Fact]
    public void Every_field_and_every_second_list_entry_changes_the_snapshot_or_a_condition()
    {
        var fields = GatewayCrds.Read("experimental").Concat(GatewayCrds.Read("standard"))
            .Where(entry => !UnsupportedResources.Contains(entry.Key.Plural))
            .SelectMany(entry => GetFields([entry.Key.Plural, "spec"], entry.Value.Fields["spec"]))
            .DistinctBy(field => field.Name)
            .Where(field => !Informational().IsMatch(field.Name))
            .ToList();
        Assert.True(fields.Count > 300, $"Only {fields.Count} fields were found.");
        Assert.DoesNotMatch(Rejection(), new ExampleCluster().Describe());

        var ignored = new List<string>();
        var usesSecondEntry = new Dictionary<string, bool>();
        foreach (var field in fields)
        {
            var cluster = CreateParents(field.Path);
            var before = cluster.Describe();
            if (RejectedAsAWhole().IsMatch(field.Name))
            {
                Assert.Matches(Rejection(), before);
                continue;
            }

            var mutant = GetValues(field.Schema).Select(value => cluster.Clone().Set(field.Path, value))
                .FirstOrDefault(candidate => candidate.Describe() != before);
            if (mutant is null)
                ignored.Add(field.Name);
            else
                CheckLists(field.Path, cluster, mutant, usesSecondEntry);
        }

        ignored.AddRange(usesSecondEntry.Where(list => !list.Value).Select(list => $"{list.Key}.1"));
        Assert.True(ignored.Count == 0, $"These fields are silently ignored:\n{string.Join('\n', ignored)}");
    }

    /// <summary>Checks each list on a path, by combining the original and the mutated entry in both orders.</summary>
    private static void CheckLists(
        string[] path, ExampleCluster original, ExampleCluster mutant, Dictionary<string, bool> usesSecondEntry)
    {
        foreach (var (index, _) in path.Index().Where(step => step.Item == "0"))
        {
            var listPath = path[..index];
            var name = string.Join('.', listPath);
            var first = original.Get(path[..(index + 1)]);
            var second = mutant.Get(path[..(index + 1)]);
            usesSecondEntry[name] = usesSecondEntry.GetValueOrDefault(name)
                || DescribeWith(first) != DescribeWith(first, second)
                || DescribeWith(second) != DescribeWith(second, first);

            string DescribeWith(params JsonNode[] entries) => original.Clone()
                .Set(listPath, new JsonArray([.. entries.Select(entry => entry.DeepClone())]))
                .Describe();
        }
    }

    /// <summary>Returns the example cluster with all objects and lists that contain a field.</summary>
    private static ExampleCluster CreateParents(string[] path)
    {
        var cluster = new ExampleCluster();
        Assert.True(cluster.Objects.ContainsKey(path[0]), $"The resource {path[0]} is not accounted for.");
        JsonNode parent = cluster.Objects;
        foreach (var (index, step) in path.Index())
        {
            if (parent is JsonArray list)
            {
                parent = list[0]!;
                continue;
            }

            if (Discriminators.TryGetValue(step, out var sibling))
                parent[sibling.Field] = ExampleCluster.Parse(sibling.Value);
            if (index == path.Length - 1)
                break;
            var isList = path[index + 1] == "0";
            var isScalarList = isList && index == path.Length - 2;
            var seed = ExampleCluster.Parse(Seeds.GetValueOrDefault(step, "{}"));
            if (isScalarList)
                seed = ExampleCluster.Parse(step == "codes" ? "500" : "b");
            parent[step] ??= isList ? new JsonArray(seed) : seed;
            parent = parent[step]!;
        }

        return cluster;
    }

    private static IEnumerable<JsonNode> GetValues(SchemaNode schema)
    {
        IEnumerable<string> values = schema.Type switch
        {
            SchemaType.Integer => ["2", "307"],
            SchemaType.Boolean => ["true"],
            SchemaType.Map => ["{example.com/key: value}"],
            _ => (schema.AllowedValues.Count > 0 ? schema.AllowedValues : Strings).Select(text => $"'{text}'"),
        };
        return values.Select(ExampleCluster.Parse);
    }

    private static IEnumerable<Field> GetFields(string[] path, SchemaNode schema) => schema.Type switch
    {
        SchemaType.Object => schema.Fields.SelectMany(field => GetFields([.. path, field.Key], field.Value)),
        SchemaType.Array => GetFields([.. path, "0"], schema.Items!),
        _ => [new Field(path, schema)],
    };

    /// <summary>Matches the fields that only label an object for people and tools.</summary>
    [GeneratedRegex(@"^gatewayclasses\.spec\.description$|\.rules\.0\.name$")]
    private static partial Regex Informational();

    /// <summary>Matches the fields of the settings that a condition rejects whatever their content.</summary>
    [GeneratedRegex(@"\.(extensionRef|parametersRef|backendRefs\.0\.filters\.0\.(cors|requestRedirect))\.")]
    private static partial Regex RejectedAsAWhole();

    [GeneratedRegex("UnsupportedValue|InvalidParameters")]
    private static partial Regex Rejection();

    private sealed record Field(string[] Path, SchemaNode Schema)
    {
        public string Name { get; } = string.Join('.', Path);
    }
}
