using Clarion.Commands;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.CommandLine;

/// <summary>The options that select the cluster, the credentials and Clarion's namespace.</summary>
internal sealed class ClusterConnectionSettings
{
    /// <summary>The name of the option for Clarion's namespace.</summary>
    public const string NamespaceOptionName = "--clarion-namespace";

    private readonly Setting<string> kubeconfig = CreateKubeconfigSetting();
    private readonly Setting<string> context = CreateContextSetting();

    /// <summary>The namespace in which Clarion is installed.</summary>
    public Setting<string> Namespace { get; } = CreateNamespaceSetting(
        $"detected from Clarion's pods, otherwise {ClusterSession.DefaultNamespace}");

    public static Setting<string> CreateKubeconfigSetting() => new(
        "--kubeconfig", null,
        "Path of the kubeconfig file. Default: $KUBECONFIG, then the pod's service account, then ~/.kube/config.",
        "", OptionParsers.ParseText)
    {
        HelpName = "FILE",
    };

    public static Setting<string> CreateContextSetting() => new(
        "--context", null, "Name of the kubeconfig context to use. Default: the current context.", "",
        OptionParsers.ParseText)
    {
        HelpName = "NAME",
    };

    /// <summary>Creates the option for Clarion's namespace.</summary>
    /// <param name="defaultDescription">The description of the default value in the help text.</param>
    public static Setting<string> CreateNamespaceSetting(string defaultDescription) => new(
        NamespaceOptionName, "METALLB_NAMESPACE",
        $"Namespace in which Clarion is installed. Default: {defaultDescription}.",
        ClusterSession.DefaultNamespace, OptionParsers.ParseText)
    {
        HelpName = "NAMESPACE",
    };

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
