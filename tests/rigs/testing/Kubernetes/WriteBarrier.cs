using System.Text.Json.Nodes;
using Clarion.Testing.Waiting;

namespace Clarion.Testing.Kubernetes;

/// <summary>
/// Waits until kube-apiserver applies the CRDs, RBAC objects and webhook configurations that it has stored. The server
/// reads them from informers, so a request can overtake a write that has already returned.
/// </summary>
/// <remarks>
/// An informer receives changes in order. When a temporary marker object takes effect, all earlier changes to objects
/// of its kind are therefore in effect, including deletions.
/// </remarks>
internal sealed class WriteBarrier(TestServer server, CancellationToken cancellationToken)
{
    public const string CrdGroup = "apiextensions.k8s.io";
    public const string RbacGroup = "rbac.authorization.k8s.io";
    public const string AdmissionGroup = "admissionregistration.k8s.io";

    private const string MarkerNamespace = "kube-public";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private static int markerCount;

    /// <summary>Waits for the writes to each of the three API groups that a text mentions.</summary>
    public async Task WaitAsync(string text)
    {
        if (text.Contains(CrdGroup, StringComparison.Ordinal))
            await WaitForCrdsAsync();
        if (text.Contains(RbacGroup, StringComparison.Ordinal))
            await Task.WhenAll(WaitForRolesAsync(isClusterWide: true), WaitForRolesAsync(isClusterWide: false));
        if (text.Contains(AdmissionGroup, StringComparison.Ordinal))
            await WaitForWebhooksAsync();
    }

    private static string CreateMarkerName() => $"marker-{Interlocked.Increment(ref markerCount)}";

    /// <summary>Waits until discovery lists every CRD, which happens after the CRD is established.</summary>
    private async Task WaitForCrdsAsync()
    {
        var crds = await GetAsync($"/apis/{CrdGroup}/v1/customresourcedefinitions");
        var pluralsByPath =
            from crd in crds["items"]!.AsArray()
            where crd["metadata"]!["deletionTimestamp"] is null
            let spec = crd["spec"]!
            from version in spec["versions"]!.AsArray()
            where (bool)version["served"]!
            group (string)spec["names"]!["plural"]! by $"/apis/{spec["group"]}/{version["name"]}";
        foreach (var plurals in pluralsByPath)
        {
            await Eventually.WaitUntilAsync(
                $"{plurals.Key} serves {string.Join(", ", plurals)}", WaitTimeout, _ => GetAsync(plurals.Key),
                list => !plurals.Except(list["resources"]!.AsArray().Select(item => (string)item!["name"]!)).Any(),
                cancellationToken);
        }
    }

    private async Task WaitForRolesAsync(bool isClusterWide)
    {
        var name = CreateMarkerName();
        var kind = isClusterWide ? "ClusterRole" : "Role";
        var path = $"/apis/{RbacGroup}/v1/" + (isClusterWide ? "clusterrole" : $"namespaces/{MarkerNamespace}/role");
        await PostAsync($"{path}s", $$"""
            {"metadata": {"name": "{{name}}"},
             "rules": [{"apiGroups": [""], "resources": ["markers"], "verbs": ["get"]}]}
            """);
        await PostAsync($"{path}bindings", $$"""
            {"metadata": {"name": "{{name}}"}, "roleRef": {"kind": "{{kind}}", "name": "{{name}}"},
             "subjects": [{"kind": "User", "name": "{{name}}"}]}
            """);
        var review = $$"""
            {"spec": {"user": "{{name}}",
              "resourceAttributes": {"namespace": "{{MarkerNamespace}}", "resource": "markers", "verb": "get"} } }
            """;
        await Eventually.WaitUntilAsync(
            $"the {kind}s and their bindings are in effect", WaitTimeout,
            _ => PostAsync("/apis/authorization.k8s.io/v1/subjectaccessreviews", review),
            response => (bool)JsonNode.Parse(response)!["status"]!["allowed"]!, cancellationToken);
        await DeleteAsync($"{path}bindings/{name}");
        await DeleteAsync($"{path}s/{name}");
    }

    /// <summary>The marker is an unreachable webhook that applies only to ConfigMaps with a unique label.</summary>
    private async Task WaitForWebhooksAsync()
    {
        const string Path = $"/apis/{AdmissionGroup}/v1/validatingwebhookconfigurations";
        var name = CreateMarkerName();
        await PostAsync(Path, $$"""
            {"metadata": {"name": "{{name}}"},
             "webhooks": [{"name": "{{name}}.clarion.test", "clientConfig": {"url": "https://127.0.0.1:1"},
               "admissionReviewVersions": ["v1"], "sideEffects": "None", "failurePolicy": "Fail",
               "objectSelector": {"matchLabels": {"marker": "{{name}}"} },
               "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"],
                 "operations": ["CREATE"]}]}]}
            """);
        await Eventually.WaitUntilAsync(
            "the webhook configurations are in effect", WaitTimeout, _ => IsRejectedAsync(), cancellationToken);
        await DeleteAsync($"{Path}/{name}");

        async Task<bool> IsRejectedAsync()
        {
            try
            {
                await PostAsync(
                    $"/api/v1/namespaces/{MarkerNamespace}/configmaps?dryRun=All",
                    $$"""{"metadata": {"name": "{{name}}", "labels": {"marker": "{{name}}"} } }""");
                return false;
            }
            catch (HttpRequestException exception) when (exception.Message.Contains(name, StringComparison.Ordinal))
            {
                return true;
            }
        }
    }

    private async Task<JsonNode> GetAsync(string path) =>
        JsonNode.Parse(await server.SendWithoutWaitingAsync(HttpMethod.Get, path, null, cancellationToken))!;

    private Task<string> PostAsync(string path, string json) =>
        server.SendWithoutWaitingAsync(HttpMethod.Post, path, json, cancellationToken);

    private Task<string> DeleteAsync(string path) =>
        server.SendWithoutWaitingAsync(HttpMethod.Delete, path, null, cancellationToken);
}
