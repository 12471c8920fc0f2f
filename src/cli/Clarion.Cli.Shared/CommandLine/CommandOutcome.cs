using Clarion.Kubernetes.Client;
using Clarion.Output;

namespace Clarion.CommandLine;

/// <summary>The result of a command: its output, an error message or both, and its exit code.</summary>
/// <param name="Document">The document for standard output, or null if the command produced none.</param>
/// <param name="ErrorMessage">The message for standard error, or null if the command succeeded.</param>
/// <param name="ExitCode">One of the constants in <see cref="CommandLine.ExitCode"/>.</param>
internal sealed record CommandOutcome(Document? Document, string? ErrorMessage, int ExitCode)
{
    /// <summary>Creates the result of a command that produced output.</summary>
    /// <param name="hasProblem">Whether the document reports a problem, which makes the exit code 1.</param>
    public static CommandOutcome FromDocument(Document document, bool hasProblem) =>
        new CommandOutcome(
            document, null, hasProblem ? CommandLine.ExitCode.ProblemFound : CommandLine.ExitCode.Success);

    /// <summary>Creates the result of a command that failed without output.</summary>
    public static CommandOutcome Failed(string message, int exitCode) => new(null, message, exitCode);

    /// <summary>Creates the result of a command whose API request failed.</summary>
    public static CommandOutcome Failed(ApiError error) => new(null, ToSentence(error.Message), GetExitCode(error));

    /// <summary>
    /// Capitalizes an error message of the Kubernetes client and ends it with a period. The client's messages are
    /// lowercase so that they can be embedded in other sentences.
    /// </summary>
    public static string ToSentence(string message) =>
        message.Length == 0 ? message : $"{char.ToUpperInvariant(message[0])}{message[1..].TrimEnd('.')}.";

    /// <summary>
    /// Maps a failed API request to an exit code. An error about the requested object counts as a problem in the
    /// cluster. Any other error means that the API server is unreachable or has denied access.
    /// </summary>
    public static int GetExitCode(ApiError error)
    {
        var isAboutObject = error.Reason is ApiErrorReason.NotFound or ApiErrorReason.Invalid
            or ApiErrorReason.AlreadyExists or ApiErrorReason.Conflict;
        return isAboutObject ? CommandLine.ExitCode.ProblemFound : CommandLine.ExitCode.Unreachable;
    }
}
