using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.Kubernetes.Client;

namespace Clarion.Kubernetes.Credentials;

/// <summary>
/// Obtains credentials from an exec credential plugin, as kubectl does. The plugin runs when credentials are first
/// needed, when they expire and when the API server rejects them. Concurrent callers share one run. This class is
/// thread-safe.
/// </summary>
public sealed class ExecPlugin
{
    private readonly ExecCommand command;
    private readonly bool isInteractive;
    private readonly Lock gate = new();
    private Credential? credential;
    private Task<Credential>? currentRun;

    internal ExecPlugin(ExecCommand command, bool isInteractive = false)
    {
        this.command = command;
        this.isInteractive = isInteractive;
    }

    /// <summary>Returns a copy that allows the plugin to prompt the user on the terminal.</summary>
    public ExecPlugin AsInteractive() => new(command, isInteractive: true);

    /// <summary>Gets the latest credentials, or null if the plugin has returned none yet.</summary>
    internal Credential? LatestCredential => Volatile.Read(ref credential);

    /// <summary>Returns the cached credentials, or runs the plugin if they are missing, expired or rejected.</summary>
    /// <param name="rejected">The credentials that the API server rejected, or null.</param>
    /// <param name="cancellationToken">
    /// Cancels the wait. The plugin keeps running, so that a later call can use its result.
    /// </param>
    /// <exception cref="CredentialException">The plugin returned no credentials.</exception>
    internal async Task<Credential> GetAsync(
        Credential? rejected, TimeProvider time, CancellationToken cancellationToken)
    {
        Task<Credential> run;
        lock (gate)
        {
            if (credential is { } cached && !ReferenceEquals(cached, rejected)
                && (cached.ExpiresAt is not { } expiresAt || time.GetUtcNow() < expiresAt))
                return cached;
            if (currentRun is not { IsCompleted: false })
                currentRun = RunAsync(time);
            run = currentRun;
        }

        return await run.WaitAsync(cancellationToken);
    }

    private async Task<Credential> RunAsync(TimeProvider time)
    {
        await Task.Yield(); // Continue outside of the caller's lock.
        using var timeoutSource = new CancellationTokenSource(ClientLimits.PluginTimeout, time);
        var output = await RunProcessAsync(timeoutSource.Token);
        try
        {
            var parsed = Credential.Parse(output, command.Version);
            Volatile.Write(ref credential, parsed);
            return parsed;
        }
        catch (FormatException exception)
        {
            throw CreateException($"it printed {exception.Message}");
        }
    }

    private async Task<string> RunProcessAsync(CancellationToken cancellationToken)
    {
        if (command.Mode == InteractiveMode.Always && !isInteractive)
            throw CreateException("it needs user input (interactiveMode: Always), but there is no terminal");
        using var process = Start();
        try
        {
            var output = await ReadOutputAsync(process, cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            return process.ExitCode == 0 ? output : throw CreateException($"it exited with code {process.ExitCode}");
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw CreateException($"it did not finish within {ClientLimits.PluginTimeout.TotalMinutes} minutes");
        }
    }

    private async Task<string> ReadOutputAsync(Process process, CancellationToken cancellationToken)
    {
        var text = new StringBuilder();
        var buffer = new char[4096];
        while (await process.StandardOutput.ReadAsync(buffer, cancellationToken) is > 0 and var count)
        {
            if (text.Append(buffer, 0, count).Length <= ClientLimits.MaxPluginOutputChars)
                continue;
            process.Kill(entireProcessTree: true);
            throw CreateException($"it printed more than {ClientLimits.MaxPluginOutputChars} characters");
        }

        return text.ToString();
    }

    private Process Start()
    {
        var canPrompt = isInteractive && command.Mode != InteractiveMode.Never;
        var startInfo = new ProcessStartInfo(ResolveExecutable(), command.Arguments)
        {
            RedirectStandardInput = !canPrompt,
            RedirectStandardOutput = true,
        };
        foreach (var (name, value) in command.Environment)
            startInfo.Environment[name] = value;
        startInfo.Environment["KUBERNETES_EXEC_INFO"] = CreateExecInfo(canPrompt).ToJsonString();
        try
        {
            var process = Process.Start(startInfo)!;
            if (!canPrompt)
                process.StandardInput.Close();
            return process;
        }
        catch (Win32Exception exception)
        {
            throw CreateException($"cannot start it: {exception.Message}{GetInstallHint()}");
        }
    }

    private JsonObject CreateExecInfo(bool canPrompt)
    {
        var spec = new JsonObject { ["interactive"] = canPrompt };
        if (command.Cluster is { } cluster)
            spec["cluster"] = cluster.DeepClone();
        return new JsonObject() { ["kind"] = "ExecCredential", ["apiVersion"] = command.Version, ["spec"] = spec };
    }

    /// <summary>
    /// Resolves the command using only the absolute directories in PATH, so that an executable in the working directory
    /// is never run by accident.
    /// </summary>
    private string ResolveExecutable()
    {
        if (Path.IsPathRooted(command.Command))
            return command.Command;
        string[] extensions = OperatingSystem.IsWindows() ? [".exe", ".cmd", ".bat", ""] : [""];
        foreach (var directory in (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator))
        {
            var candidates = extensions.Select(extension => Path.Combine(directory, command.Command + extension));
            if (Path.IsPathRooted(directory) && candidates.FirstOrDefault(File.Exists) is { } path)
                return path;
        }

        throw CreateException($"it is not in PATH{GetInstallHint()}");
    }

    private string GetInstallHint() => command.InstallHint is { } hint ? $". {hint.Trim()}" : "; install it";

    private CredentialException CreateException(string cause) =>
        new CredentialException(
            $"the kubeconfig's credential plugin {command.Command} returned no credentials: {cause}");
}
