namespace Clarion.Testing.Processes;

/// <summary>
/// Thrown when a command that a test depends on fails. The message contains the command line and its output.
/// </summary>
public sealed class CommandFailedException(string message) : Exception(message);
