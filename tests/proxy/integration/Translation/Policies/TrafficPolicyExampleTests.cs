using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Yaml;
using Clarion.Routing.Distribution;
using Clarion.Schemas;
using Clarion.Testing.Sources;
using Clarion.Translation;
using Clarion.Translation.Inputs;

namespace Clarion.Tests.Integration.Proxy.Translation.Policies;

/// <summary>Validates the examples of the reference against the CRD, and translates them.</summary>
public sealed class TrafficPolicyExampleTests
{
    private static readonly SchemaNode Schema = SchemaReader.Read(
        Parse(Read("deploy/chart/clarion-crds.yaml").Split("\n---\n").Where(text => text.Contains("trafficpolicies.")))
            .Single()["spec"]!["versions"]![0]!["schema"]!["openAPIV3Schema"]!.AsObject());

    private static readonly List<JsonNode> Examples =
    [
        .. Parse((Read("docs/reference/policies.md") + Read("docs/reference/sign-in.md")).Split("```yaml\n").Skip(1)
                .Select(text => text.Split("```")[0]))
            .Where(example => (string?)example["kind"] == "TrafficPolicy"),
    ];

    [Fact]
    public void Every_field_has_an_example() => Assert.Equal(
        Schema.Fields["spec"].Fields.Keys.Order(),
        Examples.SelectMany(example => example["spec"]!.AsObject().Select(entry => entry.Key)).Distinct().Order());

    /// <param name="expected">A part of the snapshot's JSON, without its quotation marks.</param>
    [Theory]
    [InlineData("source-ranges", "sourceRanges:{allow:[10.0.0.0/8],deny:[10.9.0.0/16]}")]
    [InlineData("user-agents", "blockedUserAgents:[(?i).*GPTBot.*]")]
    [InlineData("basic-auth", "basicAuth:{realm:Staff,users:{ann:$apr1$salt$0123456789012345678901}}")]
    [InlineData("jwt", "jwt:{issuer:https://id.example,audiences:[shop],jwksUrl:https://id.example/keys,"
        + "claimsToHeaders:[{claim:sub,header:X-User}],privateJwksRanges:",
        "allow:[{claim:scope,value:orders.read},{group:admins}]")]
    [InlineData("sign-in", "signIn:{allow:[{group:admins},{emailDomain:example.com}]}",
        "issuer:https://id.example.com,clientId:app,clientSecret:app,scope:openid email profile,")]
    [InlineData("identity-provider", "scope:openid email profile groups,sessionDuration:08:00:00,"
        + "redirectUrl:https://login.example.com/callback")]
    [InlineData("lan", "skip:{ranges:[192.168.1.128/25]")]
    [InlineData("external-auth", "http:{allowedHeaders:[Cookie],allowedResponseHeaders:[X-User],path:/oauth2/auth}},"
        + "usesHttp2:false,hasFixedPath:true,signInUrl:/oauth2/start}")]
    [InlineData("rate-limit", "rateLimits:[{requests:20,period:00:01:00,burst:40,key:{statusCode:429}}]")]
    [InlineData("connection-limit", "connectionLimit:{max:10,key:{header:X-Api-Key,")]
    [InlineData("compression", "compression:{contentTypes:[text/*],minBytes:2048}")]
    [InlineData("regex-rewrite", "regexRewrite:{pattern:^/pages/(.*),replacement:/index.php?page=$1}")]
    [InlineData("regex-redirect", "regexRedirect:{pattern:^/old/(.*),location:https://new.example/$1,statusCode:308}")]
    [InlineData("error-pages", "[404],content:{body:Gone,contentType:text/html,", "backend:a/web:80,path:/sorry")]
    [InlineData("direct-response", "directResponse:{statusCode:503,content:{body:Back soon,")]
    [InlineData("headers", "requestHeaders:{add:[{name:X-Edge,value:front}]}", "allowsUnderscores:true",
        "{name:Strict-Transport-Security,value:max-age=600; includeSubDomains; preload}],remove:[Server]")]
    [InlineData("limits", "maxBodyBytes:10485760", "maxHeaderBytes:131072")]
    [InlineData("client-ip", "trustedProxies:[10.0.5.0/24],clientIPHeader:CF-Connecting-IP,proxyProtocol:2")]
    [InlineData("tls", "defaultCertificate:a/other", "chain a/other",
        "minVersion:1.2,cipherSuites:[TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256],forwardsClientCertificate:false")]
    [InlineData("upstream", "connectTimeout:00:00:02,readTimeout:00:01:00,sendTimeout:00:00:30,",
        "allowedUpgrades:[websocket],reuseConnections:1", "hashBy:[{source:5,name:session}]", "buffersBody:true",
        "failoverAfter:1,failoverAttempts:2",
        "{path:/healthz,interval:00:00:05,timeout:00:00:02,unhealthyThreshold:2,healthyThreshold:4")]
    [InlineData("service", "ExternalTrafficPolicy = Cluster, LoadBalancerClass = example.com/internal")]
    public void Example_is_valid_and_accepted(string name, params string[] expected)
    {
        var example = GetExample(name);
        Assert.Empty(SchemaValidator.Validate(example, null, Schema));
        var secret = CreateData(".htpasswd", Encode("ann:$apr1$salt$0123456789012345678901\n"));
        secret["client-id"] = secret["client-secret"] = Encode("app");

        var result = Translator.Translate(new ExampleCluster().ToGatewayObjects() with
        {
            TrafficPolicies = [example.Deserialize(Kinds.TrafficPolicy.Json)!],
            FindSecretContent = _ => ObjectContent.FromSecret(new Secret { Data = secret }),
            FindConfigMapContent = _ =>
                ObjectContent.FromConfigMap(new ConfigMap { Data = CreateData("404.html", "Gone") }),
        });

        var conditions = result.TrafficPolicies[new ObjectKey("a", name)].Status.Ancestors!.Single().Conditions;
        Assert.Equal(["Accepted", "ResolvedRefs"], conditions.Select(condition => condition.Reason));
        ExampleCluster.AssertReadableByProxy(result);
        var json = JsonSerializer.Serialize(result.Snapshot, SnapshotJson.Default.RoutingSnapshot);
        var text = json.Replace("\"", "", StringComparison.Ordinal) + result.ServiceSettings.Values.Single();
        Assert.All(expected, part => Assert.Contains(part, text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("sourceRanges: {allow: [10.0.0/8]}")]
    [InlineData("rateLimit: {requests: 1, key: Header}")]
    [InlineData("jwt: {issuer: a, jwks: {url: 'http://a'}}")]
    [InlineData("headers: {request: {remove: ['a b']}}")]
    [InlineData("directResponse: {statusCode: 200, body: {}}")]
    [InlineData("targetRefs: [{group: networking.k8s.io, kind: Gateway, name: a}]")]
    public void CRD_rejects_an_invalid_spec(string spec) =>
        Assert.NotEmpty(SchemaValidator.Validate(ExampleCluster.Parse($"spec: {{{spec}}}"), null, Schema));

    /// <summary>Returns a copy of an example in the namespace of <see cref="ExampleCluster"/>.</summary>
    internal static JsonNode GetExample(string name)
    {
        var example = Examples.Single(candidate => (string?)candidate["metadata"]!["name"] == name).DeepClone();
        example["metadata"]!["namespace"] = "a";
        return example;
    }

    private static Dictionary<string, string> CreateData(string key, string value) => new() { [key] = value };

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private static string Read(string path) => File.ReadAllText(Path.Combine(SourceTree.Root, path));

    private static IEnumerable<JsonNode> Parse(IEnumerable<string> documents) =>
        documents.SelectMany(text => YamlText.ParseAll(text, out _)).Select(document => document.Root!);
}
