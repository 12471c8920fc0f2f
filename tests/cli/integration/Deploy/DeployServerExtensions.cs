using System.Text;
using System.Text.Json.Nodes;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>Provides extension methods that send raw JSON requests to an API server.</summary>
internal static class DeployServerExtensions
{
    public static async Task<JsonObject> GetAsync(this DeployServer server, string path)
    {
        using var response = await server.Api.GetAsync(path, TestContext.Current.CancellationToken);
        return await ReadAsync(response);
    }

    /// <summary>
    /// Sends a request and returns the response body, which is the object or a Status that describes the error.
    /// </summary>
    public static async Task<JsonObject> SendAsync(
        this DeployServer server, HttpMethod method, string path, string json, string mediaType = "application/json")
    {
        using var request = new HttpRequestMessage(method, path);
        request.Content = new StringContent(json, Encoding.UTF8, mediaType);
        using var response = await server.Api.SendAsync(request, TestContext.Current.CancellationToken);
        return await ReadAsync(response);
    }

    /// <summary>
    /// Returns the causes of a validation error as <c>FIELD: MESSAGE</c>, or an empty array if the object was accepted.
    /// </summary>
    public static string[] GetCauses(this JsonObject response) => response["details"]?["causes"]?.AsArray()
        .Select(cause => $"{cause!["field"]}: {cause["message"]}").ToArray() ?? [];

    /// <summary>Checks with a SubjectAccessReview whether a service account is allowed to perform an action.</summary>
    /// <param name="server">The API server to query.</param>
    /// <param name="accountNamespace">The namespace of the service account.</param>
    /// <param name="accountName">The name of the service account.</param>
    /// <param name="verb">The RBAC verb, such as <c>get</c>.</param>
    /// <param name="group">The API group, or an empty string for the core group.</param>
    /// <param name="resource">The resource as <c>PLURAL</c>, <c>PLURAL/SUBRESOURCE</c> or <c>PLURAL:NAME</c>.</param>
    /// <param name="ns">
    /// The namespace of the resource, or <c>null</c> for all namespaces or a cluster-scoped resource.
    /// </param>
    public static async Task<bool> IsAllowedAsync(
        this DeployServer server, string accountNamespace, string accountName, string verb, string group,
        string resource, string? ns)
    {
        var resourceAndName = resource.Split(':');
        var parts = resourceAndName[0].Split('/');
        var review = new JsonObject
        {
            ["apiVersion"] = "authorization.k8s.io/v1",
            ["kind"] = "SubjectAccessReview",
            ["spec"] = new JsonObject
            {
                ["user"] = $"system:serviceaccount:{accountNamespace}:{accountName}",
                ["resourceAttributes"] = new JsonObject
                {
                    ["verb"] = verb,
                    ["group"] = group,
                    ["resource"] = parts[0],
                    ["subresource"] = parts.ElementAtOrDefault(1),
                    ["namespace"] = ns,
                    ["name"] = resourceAndName.ElementAtOrDefault(1),
                },
            },
        };
        const string path = "/apis/authorization.k8s.io/v1/subjectaccessreviews";
        var response = await server.SendAsync(HttpMethod.Post, path, review.ToJsonString());
        return response["status"]!["allowed"]!.GetValue<bool>();
    }

    private static async Task<JsonObject> ReadAsync(HttpResponseMessage response) =>
        (await response.Content.ReadFromJsonAsync<JsonObject>(TestContext.Current.CancellationToken))!;
}
