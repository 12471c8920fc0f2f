namespace Clarion.Lab;

/// <summary>The startup options of a lab.</summary>
/// <param name="Name">The lab name, which is part of the names of its namespaces and its folder.</param>
/// <param name="NodeCount">The number of nodes, from <see cref="MinNodes"/> to <see cref="MaxNodes"/>.</param>
/// <param name="RecordDirectory">
/// The directory for the logs (<c>--record</c>), or <c>null</c> to delete the logs with the lab.
/// </param>
public sealed record LabOptions(string Name, int NodeCount, string? RecordDirectory)
{
    /// <summary>
    /// Whether the lab runs only the initial steps of the tour and then keeps running until it is stopped
    /// (<c>--stay</c>).
    /// </summary>
    public bool KeepsRunning { get; init; }

    public const string DefaultName = "lab";

    /// <summary>
    /// The maximum number of nodes. Names and addresses use a single digit for the node number, and each node runs two
    /// processes of about 60 MB each.
    /// </summary>
    public const int MaxNodes = 9;

    /// <summary>The speakers' failover time, which is the recommended setting for physical machines.</summary>
    public const string FailoverTime = "500ms";

    /// <summary>The minimum number of nodes, because failover needs two.</summary>
    public const int MinNodes = 2;

    /// <summary>
    /// The maximum length of a lab name. The name is part of the control socket path, which must fit in 108 bytes.
    /// </summary>
    public const int MaxNameLength = 20;

    /// <summary>Returns the command line that sends a command to this lab from another terminal.</summary>
    public string FormatCommand(string arguments) =>
        $"clarion lab {arguments}{(Name == DefaultName ? "" : $" --name {Name}")}";

    /// <summary>Returns whether a lab name is valid as part of namespace and file names.</summary>
    public static bool IsValidName(string text) =>
        text.Length is > 0 and <= MaxNameLength && text.All(c => c is (>= 'a' and <= 'z') or (>= '0' and <= '9'));
}

/// <summary>An operation that the lab depends on has failed. The message names the operation and the cause.</summary>
public sealed class LabException(string message) : Exception(message);
