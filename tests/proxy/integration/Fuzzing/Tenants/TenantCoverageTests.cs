using System.Text.Json.Nodes;
using Clarion.Api.Meta;
using Clarion.Schemas;
using Clarion.Translation;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;

/// <summary>
/// Checks that the fuzzer reaches every field and annotation with values that get past validation. If a test fails for
/// a new field, add a valid value to <see cref="Vocabulary"/>.
/// </summary>
public sealed class TenantCoverageTests
{
    private const int MaxAttempts = 200;

    /// <summary>Objects for a generated policy to attach to.</summary>
    private static readonly JsonNode Targets = ExampleCluster.Parse("""
        Gateway:
        - metadata: {name: app-0, namespace: hostile}
          spec:
            gatewayClassName: clarion
            listeners: [{name: app-0, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: app-0}]}}]
        Ingress:
        - metadata: {name: app-0, namespace: hostile}
          spec: {ingressClassName: nginx, defaultBackend: {service: {name: app-0, port: {number: 80}}}}
        """);

    private static readonly TranslationResult TargetsAlone = Translate(Targets);

    private readonly TemplateGenerator generator = new(new Random(1));

    [Fact]
    [NeedsTools]
    public void Every_field_is_generated_in_an_object_that_conforms_to_its_schema()
    {
        foreach (var (kind, list) in TenantSchemas.Tenant.Fields)
        {
            Assert.Empty(FindUncoveredFields(
                kind, item => SchemaValidator.Validate(item.Render(), null, list.Items!).Count == 0));
        }
    }

    [Fact]
    [Slow]
    public void Every_field_of_a_TrafficPolicy_is_generated_in_a_policy_that_takes_effect()
    {
        Assert.Empty(FindUncoveredFields("TrafficPolicy", item =>
        {
            var policy = item.Render();
            policy["spec"]!["targetRefs"] =
                ExampleCluster.Parse("[{group: gateway.networking.k8s.io, kind: Gateway, name: app-0}]");
            return TakesEffect(item.Path, policy);
        }));
    }

    [Fact]
    public void Every_supported_annotation_is_generated_with_a_value_that_the_parser_uses()
    {
        var covered =
            from item in Generate("Ingress").Concat(Generate("Ingress"))
            let annotations = item.Render()["metadata"]!["annotations"]!.AsObject()
                .ToDictionary(entry => entry.Key, entry => (string)entry.Value!)
            let problems = NginxAnnotations.Read(new ObjectKey("hostile", "app-0"), annotations).Problems
            from key in annotations.Keys.Except(problems.Select(problem => problem.Annotation))
            where annotations[key].Length > 0
            select key;

        Assert.Empty(NginxAnnotationCatalog.All.Where(info => info.Support == AnnotationSupport.Supported)
            .Select(info => NginxAnnotations.Prefix + info.Name).Except(covered));
    }

    [Theory]
    [NeedsTools]
    [InlineData("Ingress")]
    [InlineData("Gateway")]
    [InlineData("ListenerSet")]
    [InlineData("HTTPRoute")]
    [InlineData("GRPCRoute")]
    [InlineData("TLSRoute")]
    [InlineData("TCPRoute")]
    [InlineData("UDPRoute")]
    [InlineData("TrafficPolicy")]
    public void Between_10_and_90_percent_of_the_generated_objects_are_served_without_errors(string kind) =>
        Assert.InRange(Generate(kind).Take(100).Count(item => TakesEffect(kind, item.Render())), 10, 90);

    /// <summary>Returns whether an object has no errors and changes the snapshot or a Gateway's Service.</summary>
    private static bool TakesEffect(string kind, JsonNode item)
    {
        var key = new ObjectKey((string)item["metadata"]!["namespace"]!, (string)item["metadata"]!["name"]!);
        var tenant = Targets.DeepClone();
        tenant[kind] = new JsonArray(item);
        var result = Translate(tenant);

        // No load balancer assigns addresses to the Gateways.
        var hasError = result.GetDiagnostics(kind, key)
            .Any(diagnostic => diagnostic is { IsError: true, Code: not "AddressNotAssigned" });
        var hasEffect = result.Parts.Version != TargetsAlone.Parts.Version
            || result.ServiceSettings.Values.Except(TargetsAlone.ServiceSettings.Values).Any();
        return hasEffect && !hasError;
    }

    private static TranslationResult Translate(JsonNode tenant) =>
        Translator.Translate(new TenantCluster(tenant, NamespaceLimits.None).Objects);

    private IEnumerable<Template> Generate(string kind, string? focus = null) =>
        Enumerable.Range(0, MaxAttempts).Select(_ => generator.GenerateObject(kind, focus)).OfType<Template>();

    /// <summary>Returns the fields that occur in no generated object that satisfies a condition.</summary>
    private List<string> FindUncoveredFields(string kind, Func<Template, bool> condition)
    {
        var fields = TenantSchemas.GetLeaves(kind, TenantSchemas.GetList(kind)).ToList();
        var covered = new HashSet<string>(StringComparer.Ordinal);
        foreach (var field in fields.Where(field => !covered.Contains(field)))
        {
            if (Generate(kind, field).FirstOrDefault(condition) is { } item)
                covered.UnionWith(item.Flatten().Where(node => node.Text is not null).Select(node => node.Path));
        }

        return [.. fields.Except(covered)];
    }
}
