using Clarion.Testing.Clusters;
using Clarion.Testing.Kubernetes;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Conformance.Kubectl;

/// <summary>Runs the real kubectl with a temporary kubeconfig file, which is deleted on disposal.</summary>
internal sealed class KubectlSession : IDisposable
{
    private readonly string searchPath = TestTools.GetSearchPath("kubectl");
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-kubectl-");
    private readonly Dictionary<string, string> environment;

    /// <summary>Writes the kubeconfig file.</summary>
    /// <param name="server">The server to connect to.</param>
    /// <param name="defaultNamespace">The default namespace of the kubeconfig context.</param>
    public KubectlSession(TestServer server, string defaultNamespace)
    {
        var kubeconfigPath = Path.Combine(folder.FullName, "config");
        File.WriteAllText(kubeconfigPath, $$$"""
            apiVersion: v1
            kind: Config
            current-context: test
            contexts:
            - {name: test, context: {cluster: test, user: test, namespace: {{{defaultNamespace}}} } }
            clusters:
            - name: test
              cluster:
                server: https://127.0.0.1:{{{server.Port}}}
                certificate-authority: {{{server.CaFile}}}
            users:
            - {name: test, user: {token: {{{server.Token}}} } }
            """);
        environment = new Dictionary<string, string>()
        {
            ["KUBECONFIG"] = kubeconfigPath,
            ["KUBECACHEDIR"] = Path.Combine(Path.GetDirectoryName(server.CaFile)!, "kubectl-cache"),
            ["PATH"] = searchPath,
        };
    }

    /// <summary>Gets the directory with the manifests that the tests apply.</summary>
    public static string ManifestDirectory { get; } =
        Path.Combine(LabFolder.Repository, "tests/tools/integration/Conformance/Kubectl/Scripts");

    /// <summary>Runs a shell command and returns its standard output.</summary>
    /// <exception cref="CommandFailedException">The command failed.</exception>
    public Task<string> RunAsync(string commandLine) =>
        CreateShellCommand(commandLine).RunOrThrowAsync(TestContext.Current.CancellationToken);

    /// <summary>Starts a long-running shell command.</summary>
    public RunningCommand Start(string commandLine) => CreateShellCommand($"exec {commandLine}").Start();

    public void Dispose() => folder.Delete(recursive: true);

    private Command CreateShellCommand(string commandLine) => Command.Bash(commandLine) with
    {
        Environment = environment,
        WorkingDirectory = ManifestDirectory,
    };
}
