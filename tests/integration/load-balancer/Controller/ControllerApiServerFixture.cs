using System.Text.Json.Nodes;
using Clarion.Kubernetes.Yaml;
using Clarion.Testing.Clusters;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Controller;
using Clarion.Tests.Integration.Kubernetes;

[assembly: AssemblyFixture(typeof(ControllerApiServerFixture))]

namespace Clarion.Tests.Integration.Controller;

/// <summary>
/// The API server for the controller tests. It has the shipped CRDs without their validation rules, to simulate objects
/// that were stored under an older CRD. Objects that the current schema would reject can therefore reach the
/// controller.
/// </summary>
public sealed class ControllerApiServerFixture : ServerFixture
{
    private static readonly string[] ValidationKeywords =
        ["x-kubernetes-validations", "pattern", "minItems", "minimum", "maximum", "enum"];

    private readonly Lazy<Task<LocalApiServer>> server = new(StartAsync);

    /// <inheritdoc/>
    public override async Task<TestServer> GetServerAsync() => await server.Value;

    /// <inheritdoc/>
    protected override async ValueTask StopAsync()
    {
        if (server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
            await (await server.Value).DisposeAsync();
    }

    private static async Task<LocalApiServer> StartAsync()
    {
        if (!TestTools.TryFindKubernetes(out var binariesFolder))
            Assert.Skip(TestTools.KubernetesSkipReason);
        var apiServer = await LocalApiServer.StartAsync(binariesFolder);
        var text = await File.ReadAllTextAsync(
            Path.Combine(LabFolder.Repository, "deploy", "chart", "clarion-crds.yaml"), CancellationToken.None);
        foreach (var document in text.Split("\n---"))
            await InstallCrdAsync(apiServer, document);
        return apiServer;
    }

    private static async Task InstallCrdAsync(LocalApiServer apiServer, string document)
    {
        Assert.True(YamlText.TryParse(document, out var node, out var error), error?.ToString());
        if (node is not JsonObject definition)
            return;
        const string Path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
        RemoveValidations(definition["spec"]!["versions"]);
        await apiServer.SendAsync(HttpMethod.Post, Path, definition.ToJsonString(), CancellationToken.None);
        var group = (string)definition["spec"]!["group"]!;
        var plural = (string)definition["spec"]!["names"]!["plural"]!;
        await Eventually.WaitUntilAsync($"{plural} are served", TimeSpan.FromSeconds(30), async cancellation =>
        {
            var version = (string)definition["spec"]!["versions"]![0]!["name"]!;
            await apiServer.SendAsync(HttpMethod.Get, $"/apis/{group}/{version}/{plural}", null, cancellation);
            return true;
        }, CancellationToken.None);
    }

    private static void RemoveValidations(JsonNode? node)
    {
        if (node is JsonArray items)
        {
            foreach (var item in items)
                RemoveValidations(item);
        }
        else if (node is JsonObject fields)
        {
            var keywords = ValidationKeywords.Where(name => fields[name] is not null and not JsonObject { Count: > 1 });
            foreach (var keyword in keywords)
                fields.Remove(keyword);
            foreach (var (_, value) in fields)
                RemoveValidations(value);
        }
    }
}
