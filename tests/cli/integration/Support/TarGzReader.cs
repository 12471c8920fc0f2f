using System.Formats.Tar;
using System.IO.Compression;
using System.Text;

namespace Clarion.Tests.Integration.Support;

/// <summary>Reads the files of a tar.gz archive as text, keyed by path.</summary>
internal static class TarGzReader
{
    public static async Task<Dictionary<string, string>> ReadAsync(string path, CancellationToken cancellationToken)
    {
        var files = new Dictionary<string, string>();
        await using var gzip = new GZipStream(File.OpenRead(path), CompressionMode.Decompress);
        await using var tar = new TarReader(gzip);
        while (await tar.GetNextEntryAsync(cancellationToken: cancellationToken) is { } entry)
        {
            using var reader = new StreamReader(entry.DataStream!, Encoding.UTF8);
            files.Add(entry.Name, await reader.ReadToEndAsync(cancellationToken));
        }

        return files;
    }
}
