using Clarion.EmbeddedApiServer.Schemas;
using Clarion.Schemas;
using Clarion.Tests.Integration.Deploy;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Schemas;

[NeedsTools]
public sealed class GatewaySchemaTests
{
    private static readonly Lazy<Dictionary<(string ApiVersion, string Plural), SchemaNode>> ExperimentalSchemas =
        new(() => GatewayCrds.Read("experimental"));

    [Theory]
    [InlineData("standard", 80)]
    [InlineData("experimental", 116)]
    public void Schema_reader_supports_every_keyword_and_CEL_rule_in_the_CRDs(string channel, int expectedRuleCount) =>
        Assert.Equal(expectedRuleCount, GatewayCrds.Read(channel).Values.SelectMany(GetRules).Distinct().Count());

    [Theory]
    [MemberData(nameof(GatewayExample.Names), MemberType = typeof(GatewayExample))]
    public void Schema_checker_returns_the_same_errors_as_kube_apiserver(string name)
    {
        var example = GatewayExample.Get(name);
        var schema = ExperimentalSchemas.Value[(example.ApiVersion, example.Plural)];
        var value = example.Object.DeepClone();
        SchemaDefaults.Apply(value, schema);
        var causes = new FieldFailureList();
        foreach (var violation in SchemaValidator.Validate(value, null, schema))
            causes.Add(violation);
        Assert.Equal(example.Causes, causes.All.Select(cause => cause.ToString()).Order(StringComparer.Ordinal));
    }

    /// <summary>Verifies the expected errors of the examples against a real kube-apiserver.</summary>
    [NeedsApiServer]
    [Trait("needs", "gateway-api-experimental")]
    public sealed class OnApiServer(GatewayServer gateway) : IClassFixture<GatewayServer>
    {
        [Theory]
        [MemberData(nameof(GatewayExample.Names), MemberType = typeof(GatewayExample))]
        public async Task Kube_apiserver_returns_the_errors_that_the_example_expects(string name)
        {
            var example = GatewayExample.Get(name);
            var response = await gateway.Server.SendAsync(
                HttpMethod.Post, $"/apis/{example.ApiVersion}/namespaces/default/{example.Plural}?dryRun=All",
                example.Object.ToJsonString());
            Assert.Equal(
                example.Causes.Select(ValidationMessage.RemoveValue).Order(StringComparer.Ordinal),
                response.GetCauses().Select(ValidationMessage.RemoveValue).Order(StringComparer.Ordinal));
        }
    }

    private static IEnumerable<string> GetRules(SchemaNode schema) => schema.Rules.Select(rule => rule.Text)
        .Concat(schema.Fields.Values.SelectMany(GetRules)).Concat(schema.Items is null ? [] : GetRules(schema.Items));
}
