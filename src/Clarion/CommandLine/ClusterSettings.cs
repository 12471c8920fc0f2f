using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Verbs;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.CommandLine;

/// <summary>Which cluster a verb asks, and as whom.</summary>
internal sealed class ClusterSettings
{
    private readonly Setting<string> kubeconfig = new(
        "--kubeconfig", null,
        "Kubeconfig file; default: KUBECONFIG, then the pod's service account, then ~/.kube/config.",
        "", Parser.Text)
    {
        HelpName = "FILE",
    };

    private readonly Setting<string> context = new(
        "--context", null, "Kubeconfig context; default: the current context.", "", Parser.Text)
    {
        HelpName = "NAME",
    };

    /// <summary>Its short names are kubectl's; verbs about Services give them to the Services' namespace.</summary>
    public Setting<string> Namespace { get; } = new(
        "--system-namespace", "METALLB_NAMESPACE",
        "Namespace where Clarion is installed; default: detected from its pods.",
        ClusterSession.UsualNamespace, Parser.Text)
    {
        HelpName = "NAMESPACE",
        Aliases = { "-n", "--namespace" },
    };

    public void AddTo(Command verb)
    {
        verb.Add(Namespace);
        verb.Add(kubeconfig);
        verb.Add(context);
    }

    /// <summary>Creates a session with the API server, passes it to a callback and then disposes of it.</summary>
    public async Task<int> UseAsync(ParseResult parsed, Invocation invocation, Func<ClusterSession, Task<int>> use)
    {
        if (!ClientConfiguration.TryFind(
                parsed.GetValue(kubeconfig), parsed.GetValue(context), out var found, out var problem))
            return invocation.Fail(problem, ExitCode.WrongUsage);
        var configuration = found with
        {
            Proxy = found.Proxy ?? EnvironmentProxy.For(found.Server, Environment.GetEnvironmentVariable),
            UserAgent = $"clarion-{parsed.CommandResult.Command.Name}/{Logging.Version}",
            Exec = invocation.Terminal.CanAsk ? found.Exec?.AtTerminal() : found.Exec,
        };
        await using var session = new ClusterSession(
            KubernetesClient.Connect(configuration, invocation.Time, NullLoggerFactory.Instance),
            Namespace.IsSetIn(parsed.CommandResult) ? parsed.GetRequiredValue(Namespace) : null,
            configuration.Namespace,
            invocation.Time,
            new(invocation.Terminal, invocation.Time, $"connecting to {configuration.Server.Authority}"));
        return await use(session);
    }
}
