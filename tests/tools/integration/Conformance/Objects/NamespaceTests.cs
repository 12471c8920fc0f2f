using System.Text;
using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Objects;

public abstract class NamespaceTests(ServerFixture server) : ConformanceTest(server)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : NamespaceTests(server);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : NamespaceTests(server);

    [Fact]
    public async Task New_namespace_has_the_name_label_a_finalizer_and_the_Active_phase()
    {
        var response = (await Api.PostAsync("/api/v1/namespaces", """{"metadata":{"generateName":"test-"}}"""))
            .AssertStatus(201);
        Assert.Equal(
            $$"""{"kubernetes.io/metadata.name":"{{response.GetText("metadata", "name")}}"}""",
            response.GetText("metadata", "labels"));
        Assert.Equal("""{"finalizers":["kubernetes"]}""", response.GetText("spec"));
        Assert.Equal("""{"phase":"Active"}""", response.GetText("status"));
    }

    [Fact]
    public async Task Namespace_can_be_created_with_a_protobuf_body()
    {
        var name = $"{Namespace}-pb";
        var response = await Api.PostAsync(
            "/api/v1/namespaces", EncodeNamespace(name), "application/vnd.kubernetes.protobuf");
        Assert.True(response.Code == 201, $"{response.Code} {response.Text}");
        var fetched = (await Api.GetAsync($"/api/v1/namespaces/{name}")).AssertStatus(200);
        Assert.Equal($$"""{"a":"b","kubernetes.io/metadata.name":"{{name}}"}""", fetched.GetText("metadata", "labels"));
        Assert.Equal("Active", fetched.GetText("status", "phase"));
    }

    [Fact]
    public async Task Terminating_namespace_rejects_new_objects()
    {
        await CreateConfigMapAsync("a", extraMetadata: ""","finalizers":["test.io/hold"]""");
        var deleted = (await Api.DeleteAsync($"/api/v1/namespaces/{Namespace}")).AssertStatus(200);
        Assert.Equal(("Namespace", "Terminating"), (deleted.GetText("kind"), deleted.GetText("status", "phase")));
        Assert.NotNull(deleted.GetText("metadata", "deletionTimestamp"));
        var response = (await Api.PostAsync(ConfigMaps, """{"metadata":{"name":"b"}}"""))
            .AssertFailure(403, "Forbidden");
        Assert.Equal(
            $"configmaps \"b\" is forbidden: unable to create new content in namespace {Namespace} "
            + "because it is being terminated",
            response.GetText("message"));
        Assert.Equal("NamespaceTerminating", response.GetText("details", "causes", "0", "reason"));
        (await Api.PatchAsync($"{ConfigMaps}/a", RawApi.MergePatch, """{"data":{"k":"2"}}""")).AssertStatus(200);
    }

    [Fact]
    public async Task Terminating_namespace_is_removed_when_its_finalizers_are_cleared()
    {
        (await Api.DeleteAsync($"/api/v1/namespaces/{Namespace}")).AssertStatus(200);
        (await Api.PutAsync(
            $"/api/v1/namespaces/{Namespace}/finalize",
            $$$"""
            {"apiVersion":"v1","kind":"Namespace","metadata":{"name":"{{{Namespace}}}"},"spec":{"finalizers":[]}}
            """)).AssertStatus(200);
        (await Api.GetAsync($"/api/v1/namespaces/{Namespace}")).AssertFailure(404, "NotFound");
    }

    [Theory]
    [InlineData("default")]
    [InlineData("kube-system")]
    public async Task System_namespaces_cannot_be_deleted(string name)
    {
        var response = (await Api.DeleteAsync($"/api/v1/namespaces/{name}")).AssertFailure(403, "Forbidden");
        Assert.Equal(
            $"namespaces \"{name}\" is forbidden: this namespace may not be deleted", response.GetText("message"));
    }

    /// <summary>Encodes the protobuf body that <c>kubectl create namespace</c> sends, with one label added.</summary>
    private static byte[] EncodeNamespace(string name)
    {
        byte[] label = [.. EncodeField(1, "a"u8), .. EncodeField(2, "b"u8)];
        byte[] metadata =
            [.. EncodeField(1, Encoding.UTF8.GetBytes(name)), .. EncodeField(2, ""u8), .. EncodeField(11, label)];
        byte[] ns = [.. EncodeField(1, metadata), .. EncodeField(2, []), .. EncodeField(3, [])];
        byte[] typeMeta = [.. EncodeField(1, "v1"u8), .. EncodeField(2, "Namespace"u8)];
        byte[] envelope =
            [.. EncodeField(1, typeMeta), .. EncodeField(2, ns), .. EncodeField(3, ""u8), .. EncodeField(4, ""u8)];

        // Kubernetes protobuf bodies start with the magic number "k8s\0".
        return [0x6b, 0x38, 0x73, 0, .. envelope];
    }

    private static byte[] EncodeField(int fieldNumber, ReadOnlySpan<byte> value) =>
        [(byte)(fieldNumber << 3 | 2), (byte)value.Length, .. value];
}
