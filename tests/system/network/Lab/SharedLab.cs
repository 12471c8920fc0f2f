using Clarion.Testing.Processes;

namespace Clarion.Tests.Network.Lab;

/// <summary>A lab that all tests of a class share. The tests must not modify it. The lab starts on first use.</summary>
public sealed class SharedLab : IAsyncDisposable
{
    private string? name;
    private RunningCommand? lab;

    /// <summary>
    /// Returns the name of the running lab. The lab's PATH lacks the sbin folders, as it would after <c>su</c>.
    /// </summary>
    public async Task<string> GetNameAsync()
    {
        name ??= await LabProgram.CreateNameAsync();
        lab ??= await LabProgram.StartAsync(
            LabProgram.CreateCommand(name, "--stay", "--nodes", "2", "--no-install") with
        {
            Environment = new Dictionary<string, string> { ["PATH"] = "/usr/bin:/bin" },
        });
        return name;
    }

    public async ValueTask DisposeAsync()
    {
        if (name is not null)
            await LabProgram.CreateCommand(name, "down").RunOrThrowAsync(CancellationToken.None);
        if (lab is not null)
            await lab.DisposeAsync();
    }
}
