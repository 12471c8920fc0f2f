namespace Clarion.Lab;

/// <summary>The absolute paths of the executables that a lab starts.</summary>
public static class Executables
{
    /// <summary>The environment variable that selects another <c>clarion</c>, such as the Native AOT build.</summary>
    public const string ClarionVariable = "CLARION_EXECUTABLE";

    /// <summary>The <c>clarion-lab</c> executable, which runs the API server and the web servers.</summary>
    public static string Lab => Path.Combine(AppContext.BaseDirectory, "clarion-lab");

    /// <summary>The <c>clarion</c> executable, which runs the components.</summary>
    public static string Clarion => Environment.GetEnvironmentVariable(ClarionVariable) is { Length: > 0 } path
        ? Path.GetFullPath(path)
        : Path.Combine(AppContext.BaseDirectory, "clarion");
}
