using System.Text.Json.Nodes;
using Clarion.Output;
using Clarion.Testing.Clusters;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>Tests that the CRD schemas and validation rules reject invalid objects.</summary>
[NeedsApiServer]
[Collection(nameof(InstalledCrds))]
public sealed class RejectedObjectTests(InstalledCrdsFixture fixture)
{
    /// <summary>
    /// Returns the request path, the invalid object and the single expected validation error of each test case.
    /// </summary>
    public static TheoryData<string, string, string> GetInvalidObjects()
    {
        var rows = new TheoryData<string, string, string>();
        var file = Path.Combine(LabFolder.Repository, "tests/rigs/integration/Kubernetes/rejected.json");
        foreach (var row in JsonNode.Parse(File.ReadAllText(file))!.AsArray())
        {
            var path = $"/apis/{row!["apiVersion"]}/namespaces/metallb-system/{row["plural"]}?dryRun=All";
            var body = new JsonObject
            {
                ["apiVersion"] = row["apiVersion"]!.DeepClone(),
                ["kind"] = row["kind"]!.DeepClone(),
                ["metadata"] = new JsonObject { ["name"] = "wrong" },
                ["spec"] = row["spec"]!.DeepClone(),
            };
            rows.Add(path, body.ToJsonString(), row["cause"]!.GetValue<string>());
        }

        return rows;
    }

    [Theory]
    [MemberData(nameof(GetInvalidObjects))]
    public async Task Invalid_object_is_rejected_with_the_field_and_the_cause(string path, string body, string cause)
    {
        var response = await fixture.Server.SendAsync(HttpMethod.Post, path, body);
        Assert.Equal([ValidationMessage.RemoveValue(cause)], GetErrorMessages(response));
    }

    [Fact]
    public async Task BgpPeer_enableGracefulRestart_is_immutable()
    {
        const string path = "/apis/metallb.io/v1beta2/namespaces/metallb-system/bgppeers";
        await fixture.Server.SendAsync(HttpMethod.Post, path, """
            {"apiVersion": "metallb.io/v1beta2", "kind": "BGPPeer", "metadata": {"name": "graceful"},
             "spec": {"myASN": 1, "peerASN": 2, "peerAddress": "10.0.0.1", "enableGracefulRestart": true}}
            """);
        var response = await MergePatchAsync($"{path}/graceful", """{"spec": {"enableGracefulRestart": false}}""");
        Assert.Equal(
            ["spec.enableGracefulRestart: Invalid value: cannot be changed once set"], GetErrorMessages(response));
    }

    [Fact]
    public async Task ServiceL2Status_node_is_immutable()
    {
        const string path = "/apis/metallb.io/v1beta1/namespaces/metallb-system/servicel2statuses";
        await fixture.Server.SendAsync(HttpMethod.Post, path, """
            {"apiVersion": "metallb.io/v1beta1", "kind": "ServiceL2Status", "metadata": {"name": "l2-a"}}
            """);
        await MergePatchAsync($"{path}/l2-a/status", """{"status": {"node": "a", "serviceName": "web"}}""");
        var response = await MergePatchAsync($"{path}/l2-a/status", """{"status": {"node": "b"}}""");
        Assert.Equal(["status.node: Invalid value: cannot be changed once set"], GetErrorMessages(response));
    }

    private Task<JsonObject> MergePatchAsync(string path, string patch) =>
        fixture.Server.SendAsync(HttpMethod.Patch, path, patch, "application/merge-patch+json");

    // If a field has the wrong type or is out of range, the API server adds an extra cause: the validation rules were
    // skipped. Ignore that cause.
    private static IEnumerable<string> GetErrorMessages(JsonObject response) =>
        response.GetCauses().Where(cause => !cause.Contains("rules were not checked", StringComparison.Ordinal))
            .Select(ValidationMessage.RemoveValue);
}
