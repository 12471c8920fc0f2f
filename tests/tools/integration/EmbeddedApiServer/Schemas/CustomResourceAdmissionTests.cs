using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.Testing.Clusters;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Schemas;

public sealed class CustomResourceAdmissionTests
{
    private const string RulesSkippedMessage = "rules were not checked";

    private static readonly ServedKind PoolKind = ServedKinds.Find("metallb.io", "v1beta1", "ipaddresspools")!;

    /// <summary>Returns the invalid objects. The deployment tests send the same objects to kube-apiserver.</summary>
    public static TheoryData<string, string, string, string> GetInvalidObjects()
    {
        var rows = new TheoryData<string, string, string, string>();
        var file = Path.Combine(LabFolder.Repository, "tests/rigs/integration/Kubernetes/rejected.json");
        foreach (var row in JsonNode.Parse(File.ReadAllText(file))!.AsArray())
            rows.Add(
                (string)row!["apiVersion"]!,
                (string)row["plural"]!,
                row["spec"]!.ToJsonString(),
                (string)row["cause"]!);
        return rows;
    }

    [Theory]
    [MemberData(nameof(GetInvalidObjects))]
    public void Create_rejects_an_invalid_object_as_kube_apiserver_does(
        string apiVersion, string plural, string spec, string cause)
    {
        var kind = ServedKinds.Find("metallb.io", apiVersion.Split('/')[1], plural)!;
        var result = ObjectAdmission.Create(kind, CreateObject(kind, "wrong", spec));
        Assert.Equal((422, "Invalid"), (result.Failure!.Code, result.Failure.Reason));
        Assert.Equal([cause], GetCauses(result));
    }

    [Fact]
    public void Create_applies_defaults_and_drops_the_status()
    {
        var body = CreateObject(PoolKind, "p", """{"addresses":["10.0.0.0/24"],"serviceAllocation":{"priority":3}}""");
        body["status"] = new JsonObject { ["assignedIPv4"] = 1 };
        JsonAssert.Equal(
            """
            {"addresses":["10.0.0.0/24"],"serviceAllocation":{"priority":3},"autoAssign":true,"avoidBuggyIPs":false}
            """,
            AssertAccepted(ObjectAdmission.Create(PoolKind, body))["spec"]);
        Assert.False(body.ContainsKey("status"));
    }

    [Fact]
    public void Create_drops_and_reports_unknown_fields()
    {
        var body = CreateObject(PoolKind, "p", """{"addresses":["10.0.0.0/24"],"x":1,"serviceAllocation":{"q":1}}""");
        body["metadata"]!["foo"] = 1;
        var result = ObjectAdmission.Create(PoolKind, body);
        Assert.Equal(["metadata.foo", "spec.x", "spec.serviceAllocation.q"], result.UnknownFields);
        Assert.False(AssertAccepted(result)["spec"]!.AsObject().ContainsKey("x"));
    }

    [Fact]
    public void Create_reports_all_type_errors_and_skips_CEL_rules()
    {
        var result = ObjectAdmission.Create(PoolKind, CreateObject(PoolKind, "p", """
            {"addresses":"x","autoAssign":"y","serviceAllocation":{"priority":"a","namespaces":[1]}}
            """));
        Assert.Equal(
            [
                "spec.addresses: " + FormatTypeError("spec.addresses", "array", "string"),
                "spec.autoAssign: " + FormatTypeError("spec.autoAssign", "boolean", "string"),
                "spec.serviceAllocation.namespaces[0]: "
                    + FormatTypeError("spec.serviceAllocation.namespaces[0]", "string", "integer"),
                "spec.serviceAllocation.priority: "
                    + FormatTypeError("spec.serviceAllocation.priority", "integer", "string"),
            ],
            GetCauses(result).Order(StringComparer.Ordinal));
        Assert.Contains(RulesSkippedMessage, result.Failure!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("null", "spec: Required value")]
    [InlineData("\"x\"", "spec: Invalid value: \"string\": spec in body must be of type object: \"string\"")]
    public void Create_requires_the_spec_to_be_an_object(string spec, string cause) =>
        Assert.Equal([cause], GetCauses(ObjectAdmission.Create(PoolKind, CreateObject(PoolKind, "p", spec))));

    [Fact]
    public void Create_requires_the_correct_kind_and_apiVersion()
    {
        var result = ObjectAdmission.Create(PoolKind, JsonNode.Parse("""{"metadata":{"name":"p"}}""")!.AsObject());
        Assert.Equal(400, result.Failure!.Code);
        Assert.StartsWith(
            "the object provided is unrecognized (must be of type IPAddressPool): Object 'Kind' is missing in",
            result.Failure.Message, StringComparison.Ordinal);
        var mismatched = CreateObject(PoolKind, "p", "{}");
        mismatched["kind"] = "Xx";
        var failure = ObjectAdmission.Create(PoolKind, mismatched).Failure!;
        Assert.Equal(
            "Xx.metallb.io \"p\" is invalid: kind: Invalid value: \"Xx\": must be IPAddressPool", failure.Message);
        mismatched["kind"] = "IPAddressPool";
        mismatched["apiVersion"] = "metallb.io/v1";
        Assert.Equal(
            "the API version in the data (metallb.io/v1) does not match the expected API version (metallb.io/v1beta1)",
            ObjectAdmission.Create(PoolKind, mismatched).Failure!.Message);
    }

    [Fact]
    public void Failure_details_include_the_object_and_all_causes()
    {
        var failure = ObjectAdmission.Create(PoolKind, CreateObject(PoolKind, "p", """{"addresses":[]}""")).Failure!;
        const string cause = "Invalid value: 0: spec.addresses in body should have at least 1 items";
        JsonAssert.Equal(
            $$"""
            {"name":"p","group":"metallb.io","kind":"IPAddressPool",
             "causes":[{"reason":"FieldValueInvalid","message":"{{cause}}","field":"spec.addresses"}]}
            """,
            failure.ToJson()["details"]);
        Assert.Equal($"IPAddressPool.metallb.io \"p\" is invalid: spec.addresses: {cause}", failure.Message);
    }

    [Fact]
    public void Resource_update_ignores_status_and_status_update_changes_only_status()
    {
        var stored = CreateObject(PoolKind, "p", """{"addresses":["10.0.0.0/24"]}""");
        stored["metadata"]!["uid"] = "u";
        stored["status"] = JsonNode.Parse("""{"assignedIPv4":1}""");
        var proposed = CreateObject(PoolKind, "p", """{"addresses":["10.0.1.0/24"]}""");
        proposed["metadata"]!["labels"] = new JsonObject { ["a"] = "b" };
        proposed["metadata"]!["resourceVersion"] = "7";
        proposed["status"] = JsonNode.Parse("""{"assignedIPv4":2}""");

        var afterResourceUpdate = AssertAccepted(
            ObjectAdmission.Update(PoolKind, stored, Copy(proposed), WriteScope.Main));
        Assert.Equal("""["10.0.1.0/24"]""", afterResourceUpdate["spec"]!["addresses"]!.ToJsonString());
        Assert.Equal(1, (int)afterResourceUpdate["status"]!["assignedIPv4"]!);
        Assert.Equal(("u", "7"), ((string?)afterResourceUpdate["metadata"]!["uid"],
            (string?)afterResourceUpdate["metadata"]!["resourceVersion"]));
        Assert.True(ObjectAdmission.ChangesGeneration(PoolKind, stored, afterResourceUpdate));

        var afterStatusUpdate = AssertAccepted(
            ObjectAdmission.Update(PoolKind, stored, Copy(proposed), WriteScope.Status));
        Assert.Equal("""["10.0.0.0/24"]""", afterStatusUpdate["spec"]!["addresses"]!.ToJsonString());
        Assert.Equal(2, (int)afterStatusUpdate["status"]!["assignedIPv4"]!);
        Assert.Null(afterStatusUpdate["metadata"]!["labels"]);
    }

    [Fact]
    public void Update_rejects_a_change_to_an_immutable_field()
    {
        var kind = ServedKinds.Find("metallb.io", "v1beta1", "servicel2statuses")!;
        var stored = CreateObject(kind, "l2", null);
        stored["status"] = JsonNode.Parse("""{"node":"a"}""");
        var next = Copy(stored);
        next["status"]!["node"] = "b";
        Assert.Equal(
            ["status.node: Invalid value: \"b\": cannot be changed once set"],
            GetCauses(ObjectAdmission.Update(kind, stored, next, WriteScope.Status)));
    }

    [Fact]
    public void Older_API_version_preserves_fields_of_the_newer_version()
    {
        var oldVersion = ServedKinds.Find("metallb.io", "v1beta1", "bgppeers")!;
        var result = ObjectAdmission.Create(oldVersion, CreateObject(
            oldVersion, "p", """{"myASN":1,"peerASN":2,"peerAddress":"10.0.0.1","enableGracefulRestart":true}"""));
        Assert.True((bool)AssertAccepted(result)["spec"]!["enableGracefulRestart"]!);
    }

    private static string FormatTypeError(string field, string expected, string actual) =>
        $"Invalid value: \"{actual}\": {field} in body must be of type {expected}: \"{actual}\"";

    private static JsonObject CreateObject(ServedKind kind, string name, string? spec)
    {
        var value = new JsonObject
        {
            ["apiVersion"] = kind.ApiVersion,
            ["kind"] = kind.Kind,
            ["metadata"] = new JsonObject { ["name"] = name },
        };
        if (spec is not null)
            value["spec"] = JsonNode.Parse(spec);
        return value;
    }

    private static JsonObject Copy(JsonObject value) => value.DeepClone().AsObject();

    private static JsonObject AssertAccepted(ObjectAdmissionResult result)
    {
        Assert.Null(result.Failure?.Message);
        return result.Object!;
    }

    private static IEnumerable<string> GetCauses(ObjectAdmissionResult result) => result.Failure!.Causes
        .Select(cause => cause.ToString()).Where(
            cause => !cause.Contains(RulesSkippedMessage, StringComparison.Ordinal));
}
