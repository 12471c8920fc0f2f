using System.Formats.Tar;
using System.IO.Compression;
using System.Text;

namespace Clarion.Commands.Diag;

/// <summary>
/// Writes a support bundle: a tar.gz archive that only its owner can read. All entries are in one top-level folder that
/// is named after the archive.
/// </summary>
internal sealed class SupportBundle : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string folder;
    private readonly DateTimeOffset createdAt;
    private readonly TarWriter tar;

    /// <summary>Creates the archive.</summary>
    /// <param name="path">The path of the archive. An existing file is not overwritten.</param>
    /// <param name="createdAt">The modification time to record for all entries.</param>
    /// <exception cref="IOException">The file already exists or cannot be created.</exception>
    public SupportBundle(string path, DateTimeOffset createdAt)
    {
        this.createdAt = createdAt;
        folder = Path.GetFileName(path).Replace(".tar.gz", "", StringComparison.Ordinal);
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = OwnerOnly;
        tar = new TarWriter(new GZipStream(new FileStream(path, options), CompressionLevel.Optimal), leaveOpen: false);
    }

    /// <summary>Gets the number of files added so far.</summary>
    public int FileCount { get; private set; }

    public void Add(string name, string text)
    {
        FileCount++;
        tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, $"{folder}/{name}")
        {
            DataStream = new MemoryStream(Encoding.UTF8.GetBytes(text)),
            Mode = OwnerOnly,
            ModificationTime = createdAt,
        });
    }

    public void Dispose() => tar.Dispose();
}
