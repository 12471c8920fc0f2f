using Clarion.Components;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Sessions;

/// <summary>The options that select the cluster, the credentials and Clarion's namespace.</summary>
internal sealed class ClusterConnectionSettings
{
    private readonly Setting<string> kubeconfig = ClusterOptions.CreateKubeconfigSetting();
    private readonly Setting<string> context = ClusterOptions.CreateContextSetting();

    /// <summary>The namespace in which Clarion is installed.</summary>
    public Setting<string> Namespace { get; } = ClusterOptions.CreateNamespaceSetting(
        $"detected from Clarion's pods, otherwise {ClusterOptions.DefaultNamespace}");

    public void AddTo(Command command)
    {
        command.Add(Namespace);
        command.Add(kubeconfig);
        command.Add(context);
    }

    /// <summary>Runs a callback in a new session for the selected cluster, and then disposes of the session.</summary>
    /// <returns>The exit code of the callback, or 2 if the kubeconfig is invalid.</returns>
    public async Task<int> RunInSessionAsync(
        ParseResult parsed, Invocation invocation, Func<ClusterSession, Task<int>> run)
    {
        if (!ClientConfiguration.TryLoad(
                parsed.GetValue(kubeconfig), parsed.GetValue(context), out var loadedConfiguration, out var error))
            return invocation.Fail(error, ExitCode.UsageError);

        var configuration = loadedConfiguration with
        {
            Proxy = loadedConfiguration.Proxy
                ?? EnvironmentProxy.GetProxy(loadedConfiguration.Server, Environment.GetEnvironmentVariable),
            UserAgent = $"clarion-{parsed.CommandResult.Command.Name}/{Logging.Version}",
            Exec = invocation.Terminal.CanPrompt ? loadedConfiguration.Exec?.AsInteractive() : loadedConfiguration.Exec,
        };
        await using var session = new ClusterSession(
            KubernetesClient.Connect(configuration, invocation.Time, NullLoggerFactory.Instance),
            Namespace.IsSetIn(parsed.CommandResult) ? parsed.GetRequiredValue(Namespace) : null,
            configuration.Namespace,
            invocation.Time,
            new ProgressLine(invocation.Terminal, invocation.Time, $"connecting to {configuration.Server.Authority}"));
        var exitCode = await run(session);
        if (configuration.IsInCluster
            && await session.Denied.DescribeForPodAsync(session.Client, CancellationToken.None) is { } note)
            await invocation.Terminal.Error.WriteLineAsync($"{Invocation.ExecutableName}: {note}");
        return exitCode;
    }
}
