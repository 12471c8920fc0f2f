using System.Diagnostics.CodeAnalysis;
using Clarion.Commands;

namespace Clarion.CommandLine;

/// <summary>
/// Describes <c>clarion-speaker</c>, a second build of this project that has only the command <c>speaker</c>. A native
/// process keeps the type data of its whole executable in memory, and the speaker runs on every node (decision 0107).
/// </summary>
internal static class SpeakerExecutable
{
    private const string FeatureSwitch = "Clarion.SpeakerOnly";

    /// <summary>
    /// Whether this process runs that build. The native compiler treats the value as a constant, and removes the code
    /// that becomes unreachable.
    /// </summary>
    [FeatureSwitchDefinition(FeatureSwitch)]
    public static bool IsCurrent => AppContext.TryGetSwitch(FeatureSwitch, out var isEnabled) && isEnabled;

    /// <summary>Returns the path of the executable, or null if it is not installed next to the current one.</summary>
    public static string? FindPath()
    {
        var path = Path.Combine(AppContext.BaseDirectory, "clarion-speaker");
        return File.Exists(path) ? path : null;
    }

    public static RootCommand CreateRoot(Invocation invocation)
    {
        var root = new RootCommand("Clarion's speaker.") { new SpeakerCommand() };
        HelpPageAction.AttachTo(root, invocation);
        return root;
    }
}
