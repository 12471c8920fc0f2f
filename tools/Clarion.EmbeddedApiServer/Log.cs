using Microsoft.Extensions.Logging;

namespace Clarion.EmbeddedApiServer;

/// <summary>The log messages of the embedded API server, with event IDs 1600 to 1699.</summary>
internal static partial class Log
{
    [LoggerMessage(1600, LogLevel.Information,
        "Embedded API server is listening on {Address}. Kubeconfig files are in {Directory}")]
    public static partial void Listening(this ILogger logger, Uri address, string directory);

    [LoggerMessage(1601, LogLevel.Information, "Embedded API server stopped and discarded its objects")]
    public static partial void Stopped(this ILogger logger);

    [LoggerMessage(1602, LogLevel.Error, "{Method} {Path} failed with an unexpected exception")]
    public static partial void RequestFailed(this ILogger logger, string method, string path, Exception exception);

    [LoggerMessage(1603, LogLevel.Error, "Garbage collection failed with an unexpected exception and will be retried")]
    public static partial void GarbageCollectionFailed(this ILogger logger, Exception exception);

    [LoggerMessage(1604, LogLevel.Debug, "{User} {Method} {Path}: {Code}")]
    public static partial void RequestCompleted(this ILogger logger, string user, string method, string path, int code);
}
