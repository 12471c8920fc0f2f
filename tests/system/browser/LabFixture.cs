using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Kubernetes.Yaml;
using Clarion.Lab.Networks;
using Clarion.Lab.Objects;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Browser;

/// <summary>The tests that share one lab.</summary>
[CollectionDefinition(nameof(LabTests))]
public sealed class LabTests : ICollectionFixture<LabFixture>;

/// <summary>Provides a lab with a real controller and real speakers, and a dashboard for that lab.</summary>
public sealed class LabFixture : IAsyncLifetime
{
    private readonly string name = $"t{Environment.ProcessId}x0";
    private readonly Stack<IAsyncDisposable> resources = [];
    private readonly Stack<Func<Task>> deletions = [];
    private KubernetesClient client = null!;

    public string Kubeconfig => $"/run/clarion-lab/{name}/kubeconfig";

    public string DashboardUrl { get; private set; } = "";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var lab = RegisterForDisposal(CreateLabCommand("--stay").Start());
        await Eventually.WaitUntilAsync(
            "the lab has started", TimeSpan.FromMinutes(2), _ => Task.FromResult(lab.Output + lab.Error),
            output => output.Contains("stop it:", StringComparison.Ordinal), Cancellation);
        Assert.True(ClientConfiguration.TryLoad(Kubeconfig, null, out var configuration, out var error), error);
        client = RegisterForDisposal(
            KubernetesClient.Connect(configuration, TimeProvider.System, NullLoggerFactory.Instance));
        DashboardUrl = RegisterForDisposal(await DashboardProcess.StartAsync(Kubeconfig, Cancellation)).Link;
    }

    /// <summary>Creates a lab command that targets the lab of this fixture.</summary>
    /// <param name="arguments">The arguments that follow <c>clarion-lab lab</c>.</param>
    public Command CreateLabCommand(params string[] arguments) =>
        new(SourceTree.LabProgram, ["lab", .. arguments, "--name", name]);

    /// <summary>Returns the lab's router, in whose network namespace a test can open sockets.</summary>
    public Machine CreateRouter() => new($"{LabNetwork.GetNamespacePrefix(name)}router");

    internal Task CreateAsync(ObjectKind<UntypedObject> kind, string yaml)
    {
        var manifest = $"apiVersion: {kind.ApiVersion}\nkind: {kind.Kind}\n{yaml}";
        Assert.True(YamlText.TryParse(manifest, out var parsed, out _));
        return CreateAsync(kind, LabKinds.ParseObject(parsed!.ToJsonString()));
    }

    internal async Task CreateAsync(ObjectKind<UntypedObject> kind, UntypedObject item)
    {
        var created = (await client.CreateAsync(kind, item, Cancellation)).ValueOrThrow;
        deletions.Push(() => client.DeleteAsync(kind, created.Metadata.Key, null, Cancellation));
    }

    /// <summary>Deletes all objects that the tests created.</summary>
    public async Task CleanUpAsync()
    {
        while (deletions.TryPop(out var delete))
            await delete();
    }

    public async ValueTask DisposeAsync()
    {
        await CreateLabCommand("down").RunAsync(CancellationToken.None);
        foreach (var resource in resources)
            await resource.DisposeAsync();
    }

    private T RegisterForDisposal<T>(T resource)
        where T : IAsyncDisposable
    {
        resources.Push(resource);
        return resource;
    }
}
