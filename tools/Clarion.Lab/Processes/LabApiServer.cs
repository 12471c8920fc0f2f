using System.Net;
using Clarion.Lab.Networks;

namespace Clarion.Lab.Processes;

/// <summary>
/// The embedded API server of a lab, which runs on the control machine, and the relay that exposes it to the host.
/// </summary>
internal sealed class LabApiServer : IAsyncDisposable
{
    private const int Port = 6443;

    /// <summary>The startup timeout. Generating a few keys is quick, but the host may be busy.</summary>
    private static readonly TimeSpan StartupTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly LabFolder folder;
    private readonly ApiRelay relay;

    public LabApiServer(Machine machine, LabFolder folder, LabPrograms programs, TimeProvider time)
    {
        this.folder = folder;
        Process = programs.StartApiServer(machine, Port);
        relay = new ApiRelay(machine, new IPEndPoint(IPAddress.Parse(LabAddresses.Control), Port), time);
    }

    public LabProcess Process { get; }

    /// <summary>
    /// Waits until the API server has generated its credentials, and then writes the kubeconfigs of all users.
    /// </summary>
    /// <exception cref="LabException">The API server exited or did not generate its credentials in time.</exception>
    public async Task WriteKubeconfigsAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        var deadline = Instant.Now(time) + StartupTimeout;
        var users = Enum.GetValues<LabUser>();
        while (!users.All(user => File.Exists(GetGeneratedKubeconfigPath(user))))
        {
            if (Process.HasExited || Instant.Now(time) > deadline)
                throw new LabException($"the API server did not start. Last lines of its log:\n{Process.LogTail}");
            await Task.Delay(PollInterval, time, cancellationToken);
        }

        foreach (var user in users)
            WritePrivateFile(folder.GetKubeconfigPath(user),
                await File.ReadAllTextAsync(GetGeneratedKubeconfigPath(user), cancellationToken));
        var adminKubeconfig = await File.ReadAllTextAsync(GetGeneratedKubeconfigPath(LabUser.Admin), cancellationToken);
        WritePrivateFile(folder.KubeconfigPath, adminKubeconfig.Replace(
            $"{LabAddresses.Control}:{Port}", $"127.0.0.1:{relay.Port}", StringComparison.Ordinal));
    }

    public async ValueTask DisposeAsync()
    {
        await relay.DisposeAsync();
        await Process.KillAsync();
        await Process.DisposeAsync();
    }

    private string GetGeneratedKubeconfigPath(LabUser user) =>
        Path.Combine(folder.ApiServerFolder, $"{user.ToString().ToLowerInvariant()}.kubeconfig");

    private static void WritePrivateFile(string path, string text)
    {
        using var file = new FileStream(path, new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        });
        file.Write(System.Text.Encoding.UTF8.GetBytes(text));
    }
}
