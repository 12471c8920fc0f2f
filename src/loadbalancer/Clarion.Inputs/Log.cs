using Microsoft.Extensions.Logging;

namespace Clarion.Inputs;

/// <summary>The log messages of this project. They share the event IDs 1390 to 1399 with Clarion.Hosting.</summary>
internal static partial class Log
{
    [LoggerMessage(1393, LogLevel.Warning, "Cannot write ConfigurationState {Name}, retrying: {Error}")]
    public static partial void ConfigurationStateWriteFailed(ILogger logger, string name, string error);
}
