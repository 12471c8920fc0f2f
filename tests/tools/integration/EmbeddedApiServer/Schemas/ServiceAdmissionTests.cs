using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.Schemas;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Schemas;

/// <summary>
/// Tests defaulting and validation of Services. Cases whose message is identical in kube-apiserver are covered by the
/// conformance tests.
/// </summary>
public sealed class ServiceAdmissionTests
{
    private const string PortRangeMessage = "must be between 1 and 65535, inclusive";
    private const string LoadBalancerOnlyMessage = "Forbidden: may only be used when `type` is 'LoadBalancer'";

    [Theory]
    [InlineData("{}", """
        {"ports":[{"port":80,"protocol":"TCP","targetPort":80}],"sessionAffinity":"None","type":"ClusterIP",
         "internalTrafficPolicy":"Cluster"}
        """)]
    [InlineData("""{"type":"LoadBalancer"}""", """
        {"type":"LoadBalancer","ports":[{"port":80,"protocol":"TCP","targetPort":80}],"sessionAffinity":"None",
         "externalTrafficPolicy":"Cluster","internalTrafficPolicy":"Cluster","allocateLoadBalancerNodePorts":true}
        """)]
    [InlineData("""{"type":"ExternalName","externalName":"a.b","ports":null}""", """
        {"type":"ExternalName","externalName":"a.b","sessionAffinity":"None"}
        """)]
    [InlineData("""{"sessionAffinity":"ClientIP","externalIPs":["192.0.2.1"]}""", """
        {"sessionAffinity":"ClientIP","externalIPs":["192.0.2.1"],
         "ports":[{"port":80,"protocol":"TCP","targetPort":80}],"type":"ClusterIP",
         "sessionAffinityConfig":{"clientIP":{"timeoutSeconds":10800}},
         "externalTrafficPolicy":"Cluster","internalTrafficPolicy":"Cluster"}
        """)]
    public void Create_applies_Service_defaults(string spec, string expected) =>
        JsonAssert.Equal(expected, AdmitService(spec)["spec"]);

    [Theory]
    [InlineData("""{"ports":[]}""", "spec.ports: Required value")]
    [InlineData("""{"ports":[{"port":80},{"port":81}]}""",
        "spec.ports[0].name: Required value", "spec.ports[1].name: Required value")]
    [InlineData("""{"ports":[{"port":80,"name":"a"},{"port":81,"name":"a"}]}""",
        "spec.ports[1].name: Duplicate value: \"a\"")]
    [InlineData("""{"ports":[{"port":70000}]}""",
        "spec.ports[0].port: Invalid value: 70000: " + PortRangeMessage,
        "spec.ports[0].targetPort: Invalid value: 70000: " + PortRangeMessage)]
    [InlineData("""{"ports":[{"port":80,"targetPort":"A_b"}]}""",
        "spec.ports[0].targetPort: Invalid value: \"A_b\": must contain only alpha-numeric characters (a-z, 0-9), and "
        + "hyphens (-)")]
    [InlineData("""{"ports":[{"port":80,"protocol":"XXP"}]}""",
        "spec.ports[0].protocol: Unsupported value: \"XXP\": supported values: \"SCTP\", \"TCP\", \"UDP\"")]
    [InlineData("""{"ports":[{"port":80,"nodePort":30001}]}""",
        "spec.ports: Forbidden: `nodePort` may not be used when `type` is 'ClusterIP' or 'ExternalName'")]
    [InlineData("""{"externalTrafficPolicy":"Local"}""",
        "spec.externalTrafficPolicy: Invalid value: \"Local\": may only be set for externally-accessible services")]
    [InlineData("""{"type":"LoadBalancer","externalTrafficPolicy":"X"}""",
        "spec.externalTrafficPolicy: Unsupported value: \"X\": supported values: \"Cluster\", \"Local\"")]
    [InlineData("""{"loadBalancerClass":"a/b"}""", "spec.loadBalancerClass: " + LoadBalancerOnlyMessage)]
    [InlineData("""{"allocateLoadBalancerNodePorts":true}""",
        "spec.allocateLoadBalancerNodePorts: " + LoadBalancerOnlyMessage)]
    [InlineData("""{"loadBalancerSourceRanges":["10.0.0.0/8"]}""",
        "spec.loadBalancerSourceRanges: " + LoadBalancerOnlyMessage)]
    [InlineData("""{"type":"LoadBalancer","loadBalancerSourceRanges":["10.0.0.1/8","x"]}""",
        "spec.loadBalancerSourceRanges[0]: Invalid value: \"10.0.0.1/8\": must not have bits set beyond the prefix "
        + "length",
        "spec.loadBalancerSourceRanges[1]: Invalid value: \"x\": must be a valid CIDR value, (e.g. 10.9.8.0/24 or "
        + "2001:db8::/64)")]
    [InlineData("""{"type":"LoadBalancer","healthCheckNodePort":30005}""",
        "spec.healthCheckNodePort: Invalid value: 30005: may only be set when `type` is 'LoadBalancer' and "
        + "`externalTrafficPolicy` is 'Local'")]
    public void Create_rejects_an_invalid_Service_with_all_causes(string spec, params string[] causes) =>
        Assert.Equal(causes, GetCauses(spec));

    [Theory]
    [InlineData("""{"type":"ExternalName"}""", "spec.externalName: Required value")]
    [InlineData("""{"type":"ExternalName","externalName":"a.b","clusterIP":"10.0.0.5"}""",
        "spec.clusterIPs: Forbidden: may not be set for ExternalName services")]
    [InlineData("""{"clusterIP":"x"}""",
        "spec.clusterIPs: Invalid value: must be valid IP addresses, or 'None' alone")]
    [InlineData("""{"clusterIP":"10.0.0.5","clusterIPs":["10.0.0.6"]}""",
        "spec.clusterIPs: Invalid value: first value must match `clusterIP`")]
    [InlineData("""{"clusterIPs":["10.0.0.6"]}""",
        "spec.clusterIPs: Invalid value: first value must match `clusterIP`")]
    [InlineData("""{"clusterIP":"None","type":"LoadBalancer"}""",
        "spec.clusterIPs: Invalid value: may be 'None' for ClusterIP services only")]
    [InlineData("""{"ipFamilies":["IPv5","IPv4","IPv4"]}""",
        "spec.ipFamilies[0]: Unsupported value: \"IPv5\": supported values: \"IPv4\", \"IPv6\"")]
    [InlineData("""{"ipFamilies":["IPv6"],"clusterIP":"10.0.0.6"}""",
        "spec.clusterIPs: Invalid value: must be of the families that `ipFamilies` names")]
    [InlineData("""{"externalIPs":["127.0.0.1","010.0.0.1"]}""",
        "spec.externalIPs[1]: Invalid value: \"010.0.0.1\": must not have leading 0s")]
    [InlineData("""{"sessionAffinity":"ClientIP","sessionAffinityConfig":{"clientIP":{"timeoutSeconds":0}}}""",
        "spec.sessionAffinityConfig.clientIP.timeoutSeconds: Invalid value: 0: must be between 1 and 86400, "
        + "inclusive")]
    public void Create_rejects_invalid_addresses_with_all_causes(string spec, params string[] causes) =>
        Assert.Equal(causes, GetCauses(spec));

    [Theory]
    [InlineData("""{"ports":[{"port":"x"}]}""",
        "string into Go struct field ServicePort.spec.ports.port of type int32")]
    [InlineData("""{"ports":{"a":1}}""",
        "object into Go struct field ServiceSpec.spec.ports of type []v1.ServicePort")]
    [InlineData("""{"selector":{"a":1}}""", "number into Go struct field ServiceSpec.spec.selector of type string")]
    [InlineData("""{"ports":[{"port":80.5}]}""",
        "number 80.5 into Go struct field ServicePort.spec.ports.port of type int32")]
    [InlineData("\"x\"", "string into Go struct field Service.spec of type v1.ServiceSpec")]
    public void Type_error_has_the_same_message_as_Go(string spec, string expectedError)
    {
        var failure = ObjectAdmission.Create(CoreKinds.Service, BuildService(spec)).Failure!;
        Assert.Equal((400, "BadRequest"), (failure.Code, failure.Reason));
        Assert.Equal($"json: cannot unmarshal {expectedError}", failure.DecodingError);
        Assert.Equal(
            $"Service in version \"v1\" cannot be handled as a Service: json: cannot unmarshal {expectedError}",
            failure.Message);
    }

    [Theory]
    [InlineData("""{"type":"ClusterIP"}""", """["type","ports","sessionAffinity","internalTrafficPolicy"]""")]
    [InlineData("""{"type":"NodePort"}""",
        """["type","ports","sessionAffinity","externalTrafficPolicy","internalTrafficPolicy"]""")]
    public void Changing_the_Service_type_drops_fields_that_no_longer_apply(string change, string fields)
    {
        var stored = AdmitService("""{"type":"LoadBalancer","loadBalancerClass":"a/b"}""");
        stored["status"] = JsonNode.Parse("""{"loadBalancer":{"ingress":[{"ip":"192.0.2.1","ipMode":"VIP"}]}}""");
        var updated = AssertAccepted(
            ObjectAdmission.Update(CoreKinds.Service, stored, WithSpecChanges(stored, change), WriteScope.Main));
        Assert.Equal(
            JsonNode.Parse(fields)!.AsArray().Select(name => (string)name!).Order(),
            updated["spec"]!.AsObject().Select(field => field.Key).Order());
        JsonAssert.Equal("""{"loadBalancer":{}}""", updated["status"]);
    }

    [Theory]
    [InlineData("""{"loadBalancerClass":"a/c"}""",
        "spec.loadBalancerClass: Invalid value: \"a/c\": may not change once set")]
    [InlineData("""{"loadBalancerClass":null}""",
        "spec.loadBalancerClass: Invalid value: null: may not change once set")]
    [InlineData("""{"clusterIP":"10.0.0.99"}""",
        "spec.clusterIPs: Invalid value: may not change once set")]
    [InlineData("""{"clusterIPs":["10.0.0.99"]}""",
        "spec.clusterIPs: Invalid value: first value must match `clusterIP`")]
    [InlineData("""{"healthCheckNodePort":30999}""", "spec.healthCheckNodePort: Forbidden: field is immutable")]
    public void Update_rejects_a_change_to_an_immutable_field(string change, string cause)
    {
        var stored = AdmitService("""
            {"type":"LoadBalancer","loadBalancerClass":"a/b","clusterIP":"10.0.0.1","externalTrafficPolicy":"Local",
             "healthCheckNodePort":30001}
            """);
        var failure = ObjectAdmission.Update(
            CoreKinds.Service, stored, WithSpecChanges(stored, change), WriteScope.Main).Failure!;
        Assert.Equal([cause], failure.Causes.Select(actualCause => actualCause.ToString()));
    }

    [Fact]
    public void Update_keeps_the_allocated_cluster_IP_and_node_port_when_they_are_omitted()
    {
        var stored = AdmitService(
            """{"type":"NodePort","clusterIP":"10.0.0.1","ports":[{"port":80,"nodePort":30001}]}""");
        var updated = AssertAccepted(ObjectAdmission.Update(
            CoreKinds.Service, stored, BuildService("""{"type":"NodePort","ports":[{"port":80}]}"""), WriteScope.Main));
        Assert.Equal("10.0.0.1", (string?)updated["spec"]!["clusterIP"]);
        Assert.Equal(30001, (int)updated["spec"]!["ports"]![0]!["nodePort"]!);
    }

    [Fact]
    public void Status_update_writes_the_status_and_labels_and_defaults_ipMode()
    {
        var stored = AdmitService("""{"type":"LoadBalancer"}""");
        var body = WithSpecChanges(stored, """{"sessionAffinity":"ClientIP"}""");
        body.GetOrAddObject("metadata")["labels"] = new JsonObject { ["a"] = "b" };
        body["status"] = JsonNode.Parse("""{"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]}}""");
        var updated = AssertAccepted(ObjectAdmission.Update(CoreKinds.Service, stored, body, WriteScope.Status));
        Assert.Equal("None", (string?)updated["spec"]!["sessionAffinity"]);
        Assert.Equal("b", (string?)updated["metadata"]!["labels"]!["a"]);
        JsonAssert.Equal("""{"loadBalancer":{"ingress":[{"ip":"192.0.2.1","ipMode":"VIP"}]}}""", updated["status"]);
    }

    [Theory]
    [InlineData("LoadBalancer", """[{"ip":"banana"}]""",
        "status.loadBalancer.ingress[0].ip: Invalid value: \"banana\": must be a valid IP address, (e.g. 10.9.8.7 or "
        + "2001:db8::ffff)")]
    [InlineData("LoadBalancer", """[{"hostname":"a","ipMode":"VIP"}]""",
        "status.loadBalancer.ingress[0].ipMode: Forbidden: may not be specified when `ip` is not set")]
    [InlineData("LoadBalancer", """[{"hostname":"1.2.3.4"}]""",
        "status.loadBalancer.ingress[0].hostname: Invalid value: \"1.2.3.4\": must be a DNS name, not an IP address")]
    [InlineData("ClusterIP", """[{"ip":"192.0.2.1"}]""",
        "status.loadBalancer.ingress: Forbidden: may only be used when `spec.type` is 'LoadBalancer'")]
    public void Status_update_rejects_an_invalid_ingress(string type, string ingress, string cause)
    {
        var stored = AdmitService($$"""{"type":"{{type}}"}""");
        var body = stored.DeepClone().AsObject();
        body["status"] = JsonNode.Parse($$$"""{"loadBalancer":{"ingress":{{{ingress}}}}}""");
        var failure = ObjectAdmission.Update(CoreKinds.Service, stored, body, WriteScope.Status).Failure!;
        Assert.Equal([cause], failure.Causes.Select(actualCause => actualCause.ToString()));
    }

    [Fact]
    public void Create_warns_about_deprecated_externalIPs() => Assert.Equal(
        ["spec.externalIPs is deprecated and may no longer be implemented in some clusters"],
        ObjectAdmission.Create(CoreKinds.Service, BuildService("""{"externalIPs":["192.0.2.1"]}""")).Warnings);

    private static IEnumerable<string> GetCauses(string spec) =>
        ObjectAdmission.Create(CoreKinds.Service, BuildService(spec)).Failure!.Causes.Select(cause => cause.ToString());

    private static JsonObject BuildService(string spec)
    {
        var service = new JsonObject
        {
            ["metadata"] = new JsonObject { ["name"] = "s" },
            ["spec"] = JsonNode.Parse(spec),
        };
        service.GetObject("spec")?.TryAdd("ports", new JsonArray(new JsonObject { ["port"] = 80 }));
        return service;
    }

    private static JsonObject WithSpecChanges(JsonObject stored, string changes)
    {
        var updated = stored.DeepClone().AsObject();
        foreach (var (name, value) in JsonNode.Parse(changes)!.AsObject())
            updated.GetOrAddObject("spec")[name] = value?.DeepClone();
        return updated;
    }

    private static JsonObject AdmitService(string spec) =>
        AssertAccepted(ObjectAdmission.Create(CoreKinds.Service, BuildService(spec)));

    private static JsonObject AssertAccepted(ObjectAdmissionResult result)
    {
        Assert.Null(result.Failure?.Message);
        return result.Object!;
    }
}
