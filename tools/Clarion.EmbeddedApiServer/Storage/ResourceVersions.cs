using System.Globalization;
using Clarion.EmbeddedApiServer.Access;

namespace Clarion.EmbeddedApiServer.Storage;

/// <summary>
/// Formats and parses resource versions, which are decimal integers, and selects the first version of a server run.
/// </summary>
internal static class ResourceVersions
{
    public static string Format(long version) => version.ToString(CultureInfo.InvariantCulture);

    public static bool TryParse(string text, out long version) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out version);

    private const string SequenceFile = "sequence";

    // The number of versions reserved for each run of the server: enough for two days at 500 writes per second.
    private const long VersionsPerRun = 100_000_000;

    /// <summary>
    /// Returns an initial version that is higher than any version from earlier runs with the same directory. This
    /// forces clients with an old resourceVersion to relist.
    /// </summary>
    public static long ReserveInitialVersion(ServerStateDirectory directory)
    {
        var previous = TryParse(directory.Read(SequenceFile)?.Trim() ?? "", out var version) ? version : 0;
        directory.Write(SequenceFile, Format(previous + VersionsPerRun));
        return previous + VersionsPerRun;
    }
}
