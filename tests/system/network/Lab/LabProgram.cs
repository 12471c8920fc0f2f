using System.Globalization;
using System.Text.RegularExpressions;
using Clarion.Lab.Networks;
using Clarion.Linux.Processes;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Network.Lab;

/// <summary>Runs the lab executable the way a user would.</summary>
internal static partial class LabProgram
{
    private const string Folder = "/run/clarion-lab";

    /// <summary>The timeout for a lab to start. It allows for other labs running on a busy machine.</summary>
    public static readonly TimeSpan StartupTimeout = TimeSpan.FromMinutes(3);

    private static readonly Lazy<Task> StaleLabCleanup = new(RemoveStaleLabsAsync);
    private static int lastId;

    /// <summary>
    /// Returns a unique lab name. The first call removes labs left behind by crashed test runs. Skips the test if the
    /// process is not running as root.
    /// </summary>
    public static async Task<string> CreateNameAsync()
    {
        if (!Environment.IsPrivilegedProcess)
            Assert.Skip("Requires root to create network namespaces.");
        await StaleLabCleanup.Value;
        return string.Create(
            CultureInfo.InvariantCulture, $"t{Environment.ProcessId}x{Interlocked.Increment(ref lastId)}");
    }

    /// <summary>
    /// Creates a <c>clarion lab</c> command with the given arguments. SIGHUP and SIGINT are reset to their defaults, so
    /// they stop the lab even if the test process ignores them (under nohup or as a background job).
    /// </summary>
    public static Command CreateCommand(string name, params IEnumerable<string> arguments) =>
        new Command("env", ["--default-signal=HUP,INT", SourceTree.LabProgram, "lab", .. arguments, "--name", name])
        {
            TimeLimit = TimeSpan.FromMinutes(10),
        };

    /// <summary>Runs a <c>clarion lab</c> command against the named lab.</summary>
    public static Task<CommandResult> RunAsync(string name, params IEnumerable<string> arguments) =>
        CreateCommand(name, arguments).RunAsync(TestContext.Current.CancellationToken);

    /// <summary>
    /// Repeats a lab's <c>status</c> command until it names the node that replies to ARP. Retries are needed because
    /// the status shows the lab's latest ARP probe, which finds no node if the reply takes more than 200 ms.
    /// </summary>
    public static Task<string> WaitForOwnerAsync(Command statusCommand) => Eventually.WaitUntilAsync(
        "the status names the node that replies to ARP", StartupTimeout, statusCommand.RunOrThrowAsync,
        OwnerLineRegex().IsMatch, TestContext.Current.CancellationToken);

    /// <summary>Lists the namespaces, files and processes of a lab. The result is empty if nothing is left.</summary>
    public static async Task<string> FindLeftoversAsync(string name)
    {
        var namespaces = Namespaces.Find($"clarion-lab-{name}-");
        string[] paths = [$"{Folder}/{name}", $"{Folder}/{name}.lock"];
        var (_, processes) = await Tool.TryRunAsync(["pgrep", "-f", GetProcessPattern(name)]);
        return string.Join('\n', namespaces.Concat(paths.Where(Path.Exists)).Append(processes)).Trim();
    }

    /// <summary>Starts a lab, then kills it and its cleanup process so that its resources are left behind.</summary>
    public static async Task StartAndKillAsync(string name)
    {
        await using var lab = await StartAsync(name);
        await Tool.RunAsync(["pkill", "-KILL", "-f", $"lab sweep --name {name}$"]);
        ProcessSignal.Kill(lab.Id);
        await lab.WaitAsync(TestContext.Current.CancellationToken);
    }

    /// <summary>Starts the smallest lab, without the tour, and waits until it is ready.</summary>
    public static Task<RunningCommand> StartAsync(string name) =>
        StartAsync(CreateCommand(name, "--stay", "--nodes", "2"));

    /// <inheritdoc cref="StartAsync(string)"/>
    public static async Task<RunningCommand> StartAsync(Command command)
    {
        var lab = command.Start();
        await Eventually.WaitUntilAsync(
            "the lab is ready and waiting for commands", StartupTimeout,
            _ => Task.FromResult(lab.HasExited || lab.Output.Contains("stop it:", StringComparison.Ordinal)),
            TestContext.Current.CancellationToken);
        Assert.False(lab.HasExited, lab.Output + lab.Error);
        return lab;
    }

    /// <summary>
    /// Returns a pattern that matches the command lines of a lab's processes, including its cleanup process.
    /// </summary>
    private static string GetProcessPattern(string name) => $"clarion-lab/{name}/|lab sweep --name {name}$";

    private static async Task RemoveStaleLabsAsync()
    {
        var names = Namespaces.Find("clarion-lab-t").Select(namespaceName => namespaceName.Split('-')[2])
            .Concat(Directory.Exists(Folder)
                ? Directory.EnumerateDirectories(Folder).Select(folder => Path.GetFileName(folder)) : [])
            .Distinct();
        foreach (var name in names)
        {
            var match = TestLabNameRegex().Match(name);
            if (match.Success && !Directory.Exists($"/proc/{match.Groups[1].Value}"))
                await CreateCommand(name, "down").RunOrThrowAsync(TestContext.Current.CancellationToken);
        }
    }

    [GeneratedRegex(@"announced by n\d")]
    private static partial Regex OwnerLineRegex();

    [GeneratedRegex("^t([0-9]+)x[0-9]+$")]
    private static partial Regex TestLabNameRegex();
}
