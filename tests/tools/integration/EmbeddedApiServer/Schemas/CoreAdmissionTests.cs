using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.Schemas;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Schemas;

/// <summary>
/// Tests defaulting and validation of built-in resources. The expected results follow kube-apiserver v1.36.
/// </summary>
public sealed class CoreAdmissionTests
{
    private const string InvalidDnsLabelMessage =
        "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or "
        + "'-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for "
        + "validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')";

    [Theory]
    [InlineData("", "namespaces", "{}",
        """
        {"metadata":{"name":"x","labels":{"kubernetes.io/metadata.name":"x"}},
         "spec":{"finalizers":["kubernetes"]},"status":{"phase":"Active"}}
        """)]
    [InlineData("", "secrets", """{"data":{"q":"eA=="},"stringData":{"r":"x","q":"y"}}""",
        """{"data":{"q":"eQ==","r":"eA=="},"metadata":{"name":"x"},"type":"Opaque"}""")]
    [InlineData("", "nodes", """{"spec":{"podCIDR":"10.244.1.0/24"},"status":{"phase":"x"}}""",
        """
        {"spec":{"podCIDR":"10.244.1.0/24","taints":[{"key":"node.kubernetes.io/not-ready","effect":"NoSchedule"}],
          "podCIDRs":["10.244.1.0/24"]},
         "status":{"phase":"x"},"metadata":{"name":"x"}}
        """)]
    [InlineData("coordination.k8s.io", "leases",
        """{"spec":{"holderIdentity":"","renewTime":"2026-11-21T09:00:01.123456+01:00"}}""",
        """{"spec":{"holderIdentity":"","renewTime":"2026-11-21T08:00:01.123456Z"},"metadata":{"name":"x"}}""")]
    [InlineData("discovery.k8s.io", "endpointslices",
        """{"addressType":"IPv4","endpoints":[{"addresses":["10.0.0.1"]}],"ports":[{"port":80}]}""",
        """
        {"addressType":"IPv4","endpoints":[{"addresses":["10.0.0.1"],"conditions":{}}],
         "ports":[{"port":80,"name":"","protocol":"TCP"}],"metadata":{"name":"x"}}
        """)]
    [InlineData("", "events",
        """
        {"involvedObject":{"kind":"Node"},"metadata":{"namespace":"default"},
         "firstTimestamp":"2026-11-21T09:00:01.5Z"}
        """,
        """
        {"involvedObject":{"kind":"Node"},"metadata":{"namespace":"default","name":"x"},
         "firstTimestamp":"2026-11-21T09:00:01Z","source":{},"eventTime":null,"lastTimestamp":null,
         "reportingComponent":"","reportingInstance":""}
        """)]
    [InlineData("", "pods",
        """{"spec":{"containers":[{"name":"a","image":"x:1"}],"nodeName":"n1"},"status":{"phase":"R"}}""",
        """
        {"spec":{"containers":[{"name":"a","image":"x:1","resources":{},
           "terminationMessagePath":"/dev/termination-log","terminationMessagePolicy":"File",
           "imagePullPolicy":"IfNotPresent"}],
          "nodeName":"n1","restartPolicy":"Always","terminationGracePeriodSeconds":30,"dnsPolicy":"ClusterFirst",
          "securityContext":{},"schedulerName":"default-scheduler","enableServiceLinks":true},
         "status":{"phase":"Pending","qosClass":"BestEffort"},"metadata":{"name":"x"}}
        """)]
    public void Create_applies_defaults(string group, string plural, string value, string expected)
    {
        var kind = ServedKinds.Find(group, "v1", plural)!;
        var result = ObjectAdmission.Create(kind, ParseWithName(value));
        Assert.Null(result.Failure?.Message);
        var stored = result.Object!;
        Assert.Equal((kind.ApiVersion, kind.Kind), ((string?)stored["apiVersion"], (string?)stored["kind"]));
        stored.Remove("apiVersion");
        stored.Remove("kind");
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(expected), stored), stored.ToJsonString());
    }

    [Theory]
    [InlineData("", "configmaps", """{"data":{"a b":"x","..":"y"}}""",
        "data: Invalid value: a valid config key must consist of alphanumeric characters, '-', '_' or '.'")]
    [InlineData("", "configmaps", """{"data":{"q":"x"},"binaryData":{"q":"eA=="}}""",
        "data: Invalid value: a key may not be in binaryData too")]
    [InlineData("", "secrets", """{"type":"kubernetes.io/tls"}""",
        "data: Required value: tls.crt and tls.key")]
    [InlineData("", "namespaces", """{"metadata":{"name":"n.1"}}""",
        "metadata.name: Invalid value: \"n.1\": must not contain dots")]
    [InlineData("", "services", """{"metadata":{"name":"A"},"spec":{"ports":[{"port":80}]}}""",
        "metadata.name: Invalid value: \"A\": " + InvalidDnsLabelMessage)]
    [InlineData("", "nodes", """{"spec":{"taints":[{"key":"a","effect":"X"}]}}""",
        "spec.taints[0].effect: Unsupported value: \"X\": supported values: \"NoSchedule\", \"PreferNoSchedule\", "
        + "\"NoExecute\"")]
    [InlineData("", "pods", """{"spec":{}}""", "spec.containers: Required value")]
    [InlineData("", "pods",
        """{"spec":{"containers":[{"name":"b","image":""},{"name":"b","image":"x"}],"restartPolicy":"X"}}""",
        "spec.containers[0].image: Required value",
        "spec.restartPolicy: Unsupported value: \"X\": supported values: \"Always\", \"OnFailure\", \"Never\"",
        "spec.containers[1].name: Duplicate value: \"b\"")]
    [InlineData("coordination.k8s.io", "leases", """{"spec":{"leaseDurationSeconds":0,"leaseTransitions":-1}}""",
        "spec.leaseDurationSeconds: Invalid value: 0: must be greater than or equal to 1",
        "spec.leaseTransitions: Invalid value: -1: must be greater than or equal to 0")]
    [InlineData("discovery.k8s.io", "endpointslices", """{"endpoints":[{"addresses":[]}],"ports":[{"protocol":"X"}]}""",
        "endpoints[0].addresses: Required value",
        "ports[0].protocol: Unsupported value: \"X\": supported values: \"SCTP\", \"TCP\", \"UDP\"",
        "addressType: Required value")]
    [InlineData("discovery.k8s.io", "endpointslices",
        """{"addressType":"IPv4","endpoints":[{"addresses":["fd00::1"]},{"addresses":["010.0.0.1"]}]}""",
        "endpoints: Invalid value: every address must be of the slice's `addressType`")]
    [InlineData("", "events", """{"involvedObject":{"namespace":"y"},"metadata":{"namespace":"t"}}""",
        "involvedObject.namespace: Invalid value: \"y\": does not match event.namespace")]
    [InlineData("events.k8s.io", "events", """{"regarding":{"namespace":"t"},"metadata":{"namespace":"t"}}""",
        "action: Required value", "eventTime: Required value", "reason: Required value",
        "reportingController: Required value", "reportingInstance: Required value", "type: Required value")]
    [InlineData("", "configmaps", """{"metadata":{"name":null}}""",
        "metadata.name: Required value: name or generateName is required")]
    public void Create_rejects_an_invalid_object_with_all_causes(
        string group, string plural, string value, params string[] causes) => Assert.Equal(
        causes,
        ObjectAdmission.Create(ServedKinds.Find(group, "v1", plural)!, ParseWithName(value)).Failure!.Causes
            .Select(cause => cause.ToString()));

    [Theory]
    [InlineData("""{"labels":{"a b":"x"}}""", "metadata.labels", "name part must consist of alphanumeric")]
    [InlineData("""{"labels":{"e/f/g":"x"}}""", "metadata.labels", "with an optional DNS subdomain prefix and '/'")]
    [InlineData("""{"labels":{"c":"y z"}}""", "metadata.labels", "a valid label must be an empty string or consist of")]
    [InlineData("""{"annotations":{"B_/y":"x"}}""", "metadata.annotations", "prefix part a lowercase RFC 1123")]
    [InlineData("""{"finalizers":["x"]}""", "metadata.finalizers[0]",
        "name is neither a standard finalizer name nor is it fully qualified")]
    [InlineData("""{"ownerReferences":[{"apiVersion":"v1","kind":"Pod","name":"x"}]}""",
        "metadata.ownerReferences[0].uid", "Required value")]
    public void Create_rejects_invalid_metadata(string metadata, string field, string expectedText)
    {
        var value = new JsonObject { ["metadata"] = JsonNode.Parse(metadata) };
        value["metadata"]!["name"] = "x";
        var cause = Assert.Single(ObjectAdmission.Create(CoreKinds.ConfigMap, value).Failure!.Causes);
        Assert.Equal(field, cause.Field);
        Assert.Contains(expectedText, cause.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(262_143, true)]
    [InlineData(262_144, false)]
    public void Create_limits_the_total_size_of_annotations(int bytes, bool isAccepted)
    {
        var value = ParseWithName("{}");
        value["metadata"]!["annotations"] = new JsonObject { ["a"] = new string('x', bytes) };
        var result = ObjectAdmission.Create(CoreKinds.ConfigMap, value);
        Assert.Equal(isAccepted, result.Failure is null);
        if (!isAccepted)
            Assert.Equal(
                "metadata.annotations: Too long: may not be more than 262144 bytes",
                result.Failure!.Causes.Single().ToString());
    }

    [Theory]
    [InlineData("secrets", """{"data":{"a":"*!"}}""", "illegal base64 data at input byte 0")]
    [InlineData("configmaps", """{"data":{"a":1}}""",
        "json: cannot unmarshal number into Go struct field ConfigMap.data of type string")]
    [InlineData("configmaps", """{"metadata":{"labels":{"a":1}}}""",
        "json: cannot unmarshal number into Go struct field ObjectMeta.metadata.labels of type string")]
    public void Decoding_error_has_the_same_message_as_Go(string plural, string value, string expectedError) =>
        Assert.Equal(
            expectedError,
            ObjectAdmission.Create(ServedKinds.Find("", "v1", plural)!, ParseWithName(value)).Failure!.DecodingError);

    [Fact]
    public void Update_rejects_data_changes_in_an_immutable_ConfigMap()
    {
        var stored = ParseWithName("""{"data":{"a":"1"},"immutable":true}""");
        var failure = ObjectAdmission.Update(
            CoreKinds.ConfigMap, stored, ParseWithName("""{"data":{"a":"2"},"immutable":true}"""), WriteScope.Main)
                .Failure!;
        Assert.Equal(
            "ConfigMap \"x\" is invalid: data: Forbidden: field is immutable when `immutable` is set", failure.Message);
    }

    [Theory]
    [InlineData("""{"uid":"z"}""", "metadata.uid: Invalid value: \"z\": field is immutable")]
    [InlineData("""{"deletionTimestamp":"2026-11-21T00:00:00Z"}""",
        "metadata.deletionTimestamp: Invalid value: \"2026-11-21T00:00:00Z\": field is immutable")]
    [InlineData("""{"uid":null,"creationTimestamp":"2020-01-01T00:00:00Z","generation":9}""", null)]
    public void Update_cannot_change_server_managed_metadata(string metadata, string? cause)
    {
        var stored = ParseWithName("""{"metadata":{"uid":"u","creationTimestamp":"2026-11-21T00:00:00Z"}}""");
        var proposed = new JsonObject { ["metadata"] = JsonNode.Parse(metadata) };
        proposed["metadata"]!["name"] = "x";
        var result = ObjectAdmission.Update(CoreKinds.ConfigMap, stored, proposed, WriteScope.Main);
        Assert.Equal(cause, result.Failure?.Causes.Single().ToString());
        if (result.Object is { } updated)
            Assert.True(JsonNode.DeepEquals(stored["metadata"], updated["metadata"]));
    }

    [Fact]
    public void Update_cannot_add_a_finalizer_to_a_terminating_object()
    {
        var stored = ParseWithName("""
            {"metadata":{"deletionTimestamp":"2026-11-21T00:00:00Z","finalizers":["a/b"]}}
            """);
        var proposed = ParseWithName("""{"metadata":{"finalizers":["a/b","d.e/f"]}}""");
        Assert.Equal(
            "metadata.finalizers: Forbidden: no new finalizers can be added if the object is being deleted, found new "
            + "finalizers []string{\"d.e/f\"}",
            ObjectAdmission.Update(CoreKinds.ConfigMap, stored, proposed, WriteScope.Main).Failure!.Causes.Single()
                .ToString());
    }

    [Fact]
    public void Only_the_finalize_subresource_changes_namespace_finalizers()
    {
        var stored = ObjectAdmission.Create(CoreKinds.Namespace, ParseWithName("{}")).Object!;
        var withoutFinalizers = ParseWithName("""{"spec":{"finalizers":[]}}""");
        var mainResult = ObjectAdmission.Update(
            CoreKinds.Namespace, stored, withoutFinalizers.DeepClone().AsObject(), WriteScope.Main);
        JsonAssert.Equal("""{"finalizers":["kubernetes"]}""", mainResult.Object!["spec"]);
        var finalizeResult = ObjectAdmission.Update(
            CoreKinds.Namespace, stored, withoutFinalizers, WriteScope.Finalize);
        JsonAssert.Equal("""{"finalizers":[]}""", finalizeResult.Object!["spec"]);
        Assert.Equal("Active", (string?)finalizeResult.Object["status"]!["phase"]);
    }

    [Fact]
    public void Label_change_increments_the_generation_of_an_EndpointSlice_but_not_of_a_Pod()
    {
        var before = ParseWithName("{}");
        var after = ParseWithName("""{"metadata":{"labels":{"a":"b"}}}""");
        Assert.True(ObjectAdmission.ChangesGeneration(CoreKinds.EndpointSlice, before, after));
        Assert.False(ObjectAdmission.ChangesGeneration(CoreKinds.Pod, before, after));
        Assert.True(ObjectAdmission.ChangesGeneration(CoreKinds.Pod, before, ParseWithName("""{"spec":{"a":1}}""")));
        Assert.False(
            ObjectAdmission.ChangesGeneration(CoreKinds.Service, before, ParseWithName("""{"spec":{"a":1}}""")));
    }

    private static JsonObject ParseWithName(string value)
    {
        var parsed = JsonNode.Parse(value)!.AsObject();
        parsed.GetOrAddObject("metadata").TryAdd("name", "x");
        return parsed;
    }
}
