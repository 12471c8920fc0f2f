using System.Text.Json.Nodes;
using Clarion.Testing.Kubernetes;
using Clarion.Tests.Integration.Kubernetes;

[assembly: AssemblyFixture(typeof(ControllerApiServerFixture))]

namespace Clarion.Tests.Integration.Controller.Support;

/// <summary>
/// The API server for the controller tests. It has the shipped CRDs without their validation rules, to simulate objects
/// that were stored under an older CRD. Objects that the current schema would reject can therefore reach the
/// controller.
/// </summary>
public sealed class ControllerApiServerFixture : ServerFixture
{
    private static readonly string[] ValidationKeywords =
        ["x-kubernetes-validations", "pattern", "minItems", "minimum", "maximum", "enum"];

    private readonly Lazy<Task<LocalApiServer>> server;

    public ControllerApiServerFixture() => server = new Lazy<Task<LocalApiServer>>(StartAsync);

    /// <inheritdoc/>
    public override async Task<TestServer> GetServerAsync() => await server.Value;

    /// <inheritdoc/>
    protected override async ValueTask StopAsync()
    {
        if (server is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
            await (await server.Value).DisposeAsync();
    }

    private async Task<LocalApiServer> StartAsync()
    {
        var apiServer = await LocalApiServer.StartAsync();
        await CustomResources.InstallAsync(apiServer, crd => RemoveValidations(crd["spec"]!["versions"]));
        await WaitForWatchCachesAsync(apiServer);
        apiServer.IsShared = IsShared;
        return apiServer;
    }

    /// <summary>
    /// Opens a watch for each custom resource. The server creates its cache on first use, and responds with 429 until
    /// the cache is ready, which the first test's controller would log as a warning. kubectl retries that status.
    /// </summary>
    private static async Task WaitForWatchCachesAsync(LocalApiServer apiServer)
    {
        const string Template = "{range .items[*]}/apis/{.spec.group}/{.status.storedVersions[0]}/"
            + "{.spec.names.plural} {end}";
        var paths = await apiServer.RunKubectlAsync($"get crds -o 'jsonpath={Template}'", null, CancellationToken.None);
        await Task.WhenAll(paths.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(path => apiServer.RunKubectlAsync(
                $"get --raw '{path}?watch=true&timeoutSeconds=1'", null, CancellationToken.None)));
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
