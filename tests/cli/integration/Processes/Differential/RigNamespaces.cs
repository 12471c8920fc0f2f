using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Processes.Differential;

/// <summary>
/// Runs a test class again in new network and mount namespaces. There, endpoints can have other addresses than
/// loopback, which EndpointSlices require, the proxies' fixed ports are free, and /etc/hosts can be replaced.
/// </summary>
internal static class RigNamespaces
{
    /// <summary>The variable that passes the work folder to the process in the namespaces.</summary>
    private const string FolderVariable = "CLARION_DIFFERENTIAL_FOLDER";

    private const string SummaryFile = "summary";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Runs the only test of a class, or skips it if the rig's tools are missing.</summary>
    /// <param name="test">Receives a work folder, and returns the text for the test's output.</param>
    /// <param name="environment">Additional variables for the process in the namespaces.</param>
    public static async Task RunAsync(
        string className, Func<string, Task<string>> test, Dictionary<string, string>? environment = null)
    {
        if (Environment.GetEnvironmentVariable(FolderVariable) is { } folder)
            await File.WriteAllTextAsync(Path.Combine(folder, SummaryFile), await test(folder), Cancellation);
        else
            await RunInNamespacesAsync(className, environment ?? []);
    }

    private static async Task RunInNamespacesAsync(string className, Dictionary<string, string> environment)
    {
        string[] options = Environment.IsPrivilegedProcess
            ? ["--net", "--mount"]
            : ["--net", "--mount", "--map-root-user"];
        var attempt = await new Command("unshare", [.. options, TestTools.GetProgram("ip"), "link", "set", "lo", "up"])
            .RunAsync(Cancellation);
        if (!attempt.Succeeded)
            Assert.Skip($"The test needs root or unprivileged user namespaces: {attempt.Error}");

        var folder = Directory.CreateTempSubdirectory("clarion-differential-");
        try
        {
            var hosts = Path.Combine(folder.FullName, "hosts");
            await File.WriteAllTextAsync(hosts, ClusterObjects.HostsFile, Cancellation);
            // All addresses in a subnet of the loopback interface are local.
            const string Script = "ip link set lo up && ip address add 192.0.2.1/24 dev lo "
                + "&& mount --bind \"$0\" /etc/hosts && exec \"$@\"";
            var executable = Path.Combine(AppContext.BaseDirectory, "Clarion.Tests.Cli");
            var command = new Command(
                "unshare",
                [.. options, "sh", "-c", Script, hosts, executable, "-noColor", "-class", $"*.{className}"])
            {
                Environment = new Dictionary<string, string>(environment) { [FolderVariable] = folder.FullName },
                TimeLimit = TimeSpan.FromMinutes(8),
            };
            var result = await command.RunAsync(Cancellation);
            Assert.True(result.Succeeded, result.Output + result.Error);
            if (result.Output.Split("[SKIP]\n") is [_, var reason, ..])
                Assert.Skip(reason.Split('\n')[0].Trim());
            TestContext.Current.TestOutputHelper?.WriteLine(
                await File.ReadAllTextAsync(Path.Combine(folder.FullName, SummaryFile), Cancellation));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
