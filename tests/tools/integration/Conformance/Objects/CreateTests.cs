using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Objects;

public abstract class CreateTests(ServerFixture server) : ConformanceTest(server)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : CreateTests(server);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : CreateTests(server);

    [Fact]
    public async Task Create_sets_uid_resourceVersion_and_creationTimestamp()
    {
        var response = await CreateConfigMapAsync("a");
        Assert.Equal(("ConfigMap", "v1"), (response.GetText("kind"), response.GetText("apiVersion")));
        Assert.Equal(
            ("a", Namespace), (response.GetText("metadata", "name"), response.GetText("metadata", "namespace")));
        Assert.Matches(
            "^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}$", response.GetText("metadata", "uid"));
        Assert.Matches(@"^[1-9]\d*$", response.GetText("metadata", "resourceVersion"));
        Assert.Matches(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$", response.GetText("metadata", "creationTimestamp"));
        Assert.Null(response.GetText("metadata", "generation"));
        Assert.Equal("""{"k":"1"}""", response.GetText("data"));
    }

    [Fact]
    public async Task Create_overwrites_server_managed_metadata()
    {
        var response = (await Api.PostAsync(ConfigMaps, """
            {"metadata":{"name":"a","uid":"client-uid","creationTimestamp":"2001-01-01T00:00:00Z",
             "deletionTimestamp":"2001-01-01T00:00:00Z"}}
            """)).AssertStatus(201);
        Assert.NotEqual("client-uid", response.GetText("metadata", "uid"));
        Assert.NotEqual("2001-01-01T00:00:00Z", response.GetText("metadata", "creationTimestamp"));
        Assert.Null(response.GetText("metadata", "deletionTimestamp"));
    }

    [Fact]
    public async Task Create_returns_AlreadyExists_for_a_duplicate_name()
    {
        await CreateConfigMapAsync("a");
        var response = (await Api.PostAsync(ConfigMaps, """{"metadata":{"name":"a"}}"""))
            .AssertFailure(409, "AlreadyExists");
        Assert.Equal("configmaps \"a\" already exists", response.GetText("message"));
        Assert.Equal("""{"kind":"configmaps","name":"a"}""", response.GetText("details"));
        await CreatePoolAsync("p");
        var poolResponse = (await Api.PostAsync(Pools, CreatePoolJson("p", """{"addresses":["192.0.2.0/24"]}""")))
            .AssertFailure(409, "AlreadyExists");
        Assert.Equal("ipaddresspools.metallb.io \"p\" already exists", poolResponse.GetText("message"));
        Assert.Equal("""{"group":"metallb.io","kind":"ipaddresspools","name":"p"}""", poolResponse.GetText("details"));
    }

    [Fact]
    public async Task Create_generates_a_name_from_generateName()
    {
        var response = (await Api.PostAsync(ConfigMaps, """{"metadata":{"generateName":"g-"}}""")).AssertStatus(201);
        Assert.Matches("^g-[bcdfghjklmnpqrstvwxz2456789]{5}$", response.GetText("metadata", "name"));
        Assert.Equal("g-", response.GetText("metadata", "generateName"));
    }

    [Fact]
    public async Task Create_requires_a_name()
    {
        var response = (await Api.PostAsync(ConfigMaps, """{"metadata":{}}""")).AssertFailure(422, "Invalid");
        Assert.Equal(
            "ConfigMap \"\" is invalid: metadata.name: Required value: name or generateName is required",
            response.GetText("message"));
        Assert.Equal("FieldValueRequired", response.GetText("details", "causes", "0", "reason"));
        Assert.Equal("metadata.name", response.GetText("details", "causes", "0", "field"));
    }

    [Theory]
    [InlineData("Bad")]
    [InlineData("-a")]
    [InlineData("a_b")]
    public async Task Create_rejects_an_invalid_name(string name)
    {
        var response = (await Api.PostAsync(ConfigMaps, $$$"""{"metadata":{"name":"{{{name}}}"}}"""))
            .AssertFailure(422, "Invalid");
        Assert.StartsWith(
            $"ConfigMap \"{name}\" is invalid: metadata.name: Invalid value: \"{name}\": a lowercase RFC 1123 ",
            response.GetText("message"),
            StringComparison.Ordinal);
        Assert.Equal("ConfigMap", response.GetText("details", "kind"));
    }

    [Fact]
    public async Task Create_returns_NotFound_when_the_namespace_does_not_exist()
    {
        var response = (await Api.PostAsync("/api/v1/namespaces/absent/configmaps", """{"metadata":{"name":"a"}}"""))
            .AssertFailure(404, "NotFound");
        Assert.Equal("namespaces \"absent\" not found", response.GetText("message"));
        Assert.Equal("""{"kind":"namespaces","name":"absent"}""", response.GetText("details"));
    }

    [Fact]
    public async Task Create_rejects_a_namespace_that_differs_from_the_path()
    {
        var response = (await Api.PostAsync(ConfigMaps, """{"metadata":{"name":"a","namespace":"other"}}"""))
            .AssertFailure(400, "BadRequest");
        Assert.Equal(
            "the namespace of the provided object does not match the namespace sent on the request",
            response.GetText("message"));
    }

    [Fact]
    public async Task Dry_run_create_returns_the_object_without_storing_it()
    {
        var response = (await Api.PostAsync($"{ConfigMaps}?dryRun=All", """{"metadata":{"name":"a"}}"""))
            .AssertStatus(201);
        Assert.NotNull(response.GetText("metadata", "uid"));
        Assert.Null(response.GetText("metadata", "resourceVersion"));
        (await Api.GetAsync($"{ConfigMaps}/a")).AssertFailure(404, "NotFound");
    }

    [Fact]
    public async Task Create_rejects_a_body_that_is_not_a_valid_JSON_object()
    {
        (await Api.PostAsync(ConfigMaps, "{")).AssertFailure(400, "BadRequest");
        (await Api.PostAsync(ConfigMaps, "[]")).AssertFailure(400, "BadRequest");
        var deeplyNestedJson = new string('[', 20_000) + new string(']', 20_000);
        (await Api.PostAsync(ConfigMaps, $$$"""{"metadata":{"name":"a"},"x":{{{deeplyNestedJson}}}}"""))
            .AssertFailure(400, "BadRequest");
    }

    [Fact]
    public async Task Create_rejects_a_number_that_overflows_float64() =>
        (await Api.PostAsync(Leases, """{"metadata":{"name":"a"},"spec":{"leaseDurationSeconds":1e999}}"""))
            .AssertFailure(400, "BadRequest");

    [Fact]
    public async Task Create_rejects_a_value_of_the_wrong_type() =>
        (await Api.PostAsync(ConfigMaps, """{"metadata":{"name":"a"},"data":{"k":1}}"""))
            .AssertFailure(400, "BadRequest");

    [Fact]
    public async Task Create_rejects_a_4_MB_body_as_too_large()
    {
        var body = $$$"""{"metadata":{"name":"a"},"data":{"k":"{{{new string('x', 4 << 20)}}}"}}""";
        var response = (await Api.PostAsync(ConfigMaps, body)).AssertFailure(413, "RequestEntityTooLarge");
        Assert.Equal("Request entity too large: limit is 3145728", response.GetText("message"));
    }

    [Fact]
    public async Task Create_rejects_oversized_labels_and_annotations()
    {
        var labelResponse = (await Api.PostAsync(
            ConfigMaps, $$$$"""{"metadata":{"name":"a","labels":{"k":"{{{{new string('x', 64)}}}}"}}}"""))
            .AssertFailure(422, "Invalid");
        Assert.Equal("metadata.labels", labelResponse.GetText("details", "causes", "0", "field"));
        var annotationResponse = (await Api.PostAsync(
            ConfigMaps, $$$$"""{"metadata":{"name":"a","annotations":{"k":"{{{{new string('x', 262_144)}}}}"}}}"""))
            .AssertFailure(422, "Invalid");
        Assert.Equal("metadata.annotations", annotationResponse.GetText("details", "causes", "0", "field"));
    }

    [Fact]
    public async Task Get_returns_a_created_object_and_NotFound_for_a_missing_one()
    {
        var created = await CreateConfigMapAsync("a");
        var fetched = (await Api.GetAsync($"{ConfigMaps}/a")).AssertStatus(200);
        Assert.Equal(created.GetText(), fetched.GetText());
        var notFound = (await Api.GetAsync($"{ConfigMaps}/b")).AssertFailure(404, "NotFound");
        Assert.Equal("configmaps \"b\" not found", notFound.GetText("message"));
        Assert.Equal("""{"kind":"configmaps","name":"b"}""", notFound.GetText("details"));
    }
}
