using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Objects;

/// <summary>Tests schema handling: unknown fields, defaults and validation errors.</summary>
public abstract class FieldValidationTests(ServerFixture server) : ConformanceTest(server)
{
    private const string SpecWithUnknownField = """{"addresses":["192.0.2.0/24"],"x":1}""";

    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : FieldValidationTests(server);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : FieldValidationTests(server);

    [Fact]
    public async Task Strict_validation_rejects_an_unknown_field()
    {
        var response =
            (await Api.PostAsync($"{Pools}?fieldValidation=Strict", CreatePoolJson("p", SpecWithUnknownField)))
            .AssertFailure(400, "BadRequest");
        Assert.EndsWith(
            "strict decoding error: unknown field \"spec.x\"", response.GetText("message"), StringComparison.Ordinal);
        var configMapResponse = (await Api.PostAsync(
            $"{ConfigMaps}?fieldValidation=Strict", """{"metadata":{"name":"a"},"bogus":1}"""))
            .AssertFailure(400, "BadRequest");
        Assert.EndsWith(
            "strict decoding error: unknown field \"bogus\"", configMapResponse.GetText("message"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Default_validation_drops_an_unknown_field_with_a_warning()
    {
        var response = (await Api.PostAsync(Pools, CreatePoolJson("p", SpecWithUnknownField))).AssertStatus(201);
        Assert.Null(response.GetText("spec", "x"));
        Assert.Equal("299 - \"unknown field \\\"spec.x\\\"\"", response.GetHeader("Warning"));
        var configMapResponse = (await Api.PostAsync(ConfigMaps, """{"metadata":{"name":"a"},"bogus":1}"""))
            .AssertStatus(201);
        Assert.Null(configMapResponse.GetText("bogus"));
        Assert.Equal("299 - \"unknown field \\\"bogus\\\"\"", configMapResponse.GetHeader("Warning"));
    }

    [Fact]
    public async Task Unknown_field_warnings_are_limited_to_100()
    {
        var fields = string.Join(',', Enumerable.Range(0, 20_000).Select(i => $"\"x{i}\":1"));
        var response = (await Api.PostAsync(ConfigMaps, $$$"""{"metadata":{"name":"a"},{{{fields}}}}"""))
            .AssertStatus(201);
        Assert.Equal(100, response.Headers.GetValues("Warning").Count());
        Assert.Null(response.GetText("x0"));
    }

    [Fact]
    public async Task Ignore_validation_drops_an_unknown_field_without_a_warning()
    {
        var response = (await Api.PostAsync(
            $"{Pools}?fieldValidation=Ignore", CreatePoolJson("p", SpecWithUnknownField))).AssertStatus(201);
        Assert.Null(response.GetText("spec", "x"));
        Assert.Null(response.GetHeader("Warning"));
    }

    [Fact]
    public async Task Schema_defaults_are_applied()
    {
        var response = await CreatePoolAsync("p");
        Assert.Equal(
            """{"addresses":["192.0.2.0/24"],"autoAssign":true,"avoidBuggyIPs":false}""", response.GetText("spec"));
        Assert.Equal("1", response.GetText("metadata", "generation"));
    }

    [Fact]
    public async Task Schema_violation_reports_the_field()
    {
        var response = (await Api.PostAsync(Pools, CreatePoolJson("p", """{"addresses":"192.0.2.0/24"}""")))
            .AssertFailure(422, "Invalid");
        Assert.Equal("IPAddressPool", response.GetText("details", "kind"));
        Assert.Equal("metallb.io", response.GetText("details", "group"));
        Assert.Equal("spec.addresses", response.GetText("details", "causes", "0", "field"));
        Assert.Equal("FieldValueTypeInvalid", response.GetText("details", "causes", "0", "reason"));
        Assert.StartsWith(
            "IPAddressPool.metallb.io \"p\" is invalid: ", response.GetText("message"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Missing_required_field_is_rejected()
    {
        var response = (await Api.PostAsync(Pools, """
            {"apiVersion":"metallb.io/v1beta1","kind":"IPAddressPool","metadata":{"name":"p"},"spec":{"addresses":
             ["192.0.2.0/24"],"serviceAllocation":{"serviceSelectors":[{"matchExpressions":[{"key":"a"}]}]}}}
            """)).AssertFailure(422, "Invalid");
        Assert.Contains(
            "spec.serviceAllocation.serviceSelectors[0].matchExpressions[0].operator: Required value",
            response.GetText("message"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task CEL_rule_violation_reports_the_message_of_the_rule()
    {
        var response = (await Api.PostAsync(Pools, CreatePoolJson("p", """{"addresses":["nonsense"]}""")))
            .AssertFailure(422, "Invalid");
        Assert.Equal(
            "IPAddressPool.metallb.io \"p\" is invalid: spec.addresses[0]: Invalid value: "
            + "must be a prefix such as 192.0.2.0/24 or a range such as 192.0.2.10-192.0.2.20",
            ValidationMessage.RemoveValue(response.GetText("message")));
    }

    [Fact]
    public async Task Body_is_rejected_when_its_kind_is_missing_or_differs_from_the_path()
    {
        (await Api.PostAsync(Pools, """{"metadata":{"name":"p"},"spec":{}}""")).AssertFailure(400, "BadRequest");
        (await Api.PostAsync(ConfigMaps, """{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a"}}"""))
            .AssertFailure(400, "BadRequest");
    }

    [Fact]
    public async Task Object_created_in_one_API_version_is_readable_in_another()
    {
        const string PathFormat = "/apis/metallb.io/{0}/namespaces/{1}/bgppeers";
        string GetPath(string version) => string.Format(null, PathFormat, version, Namespace);
        (await Api.PostAsync(GetPath("v1beta2"), """
            {"apiVersion":"metallb.io/v1beta2","kind":"BGPPeer","metadata":{"name":"r"},
             "spec":{"myASN":64512,"peerASN":64513,"peerAddress":"192.0.2.1"}}
            """)).AssertStatus(201);
        var fetched = (await Api.GetAsync($"{GetPath("v1beta1")}/r")).AssertStatus(200);
        Assert.Equal("metallb.io/v1beta1", fetched.GetText("apiVersion"));
        Assert.Equal("192.0.2.1", fetched.GetText("spec", "peerAddress"));
    }

    [Fact]
    public async Task Watch_reports_a_deletion_when_the_finalizer_is_removed_through_another_API_version()
    {
        var path = $"/apis/metallb.io/v1beta1/namespaces/{Namespace}/bgppeers";
        var created = (await Api.PostAsync(path, """
            {"apiVersion":"metallb.io/v1beta1","kind":"BGPPeer","metadata":{"name":"r","finalizers":["test.io/hold"]},
             "spec":{"myASN":64512,"peerASN":64513,"peerAddress":"192.0.2.1"}}
            """)).AssertStatus(201);
        (await Api.DeleteAsync($"{path}/r")).AssertStatus(200);
        using var watch = await Api.WatchAsync(
            $"{path}?watch=true&resourceVersion={created.GetText("metadata", "resourceVersion")}");
        (await Api.PatchAsync(
            $"/apis/metallb.io/v1beta2/namespaces/{Namespace}/bgppeers/r", RawApi.MergePatch,
            """{"metadata":{"finalizers":null}}""")).AssertStatus(200);
        var events = await watch.NextAsync(2);
        Assert.Equal(["MODIFIED r", "DELETED r"], events.Select(item => item.ToString()));
        Assert.Equal("metallb.io/v1beta1", events[1].GetText("apiVersion"));
    }
}
