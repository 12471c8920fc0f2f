namespace Clarion.Tests.Unit.Bgp;

/// <summary>
/// Messages of real routers and of fuzzers, in <c>shared/corpus</c> beside any folder above this program.
/// </summary>
internal static class Corpus
{
    /// <summary>The files of a folder; skips the test where there are none.</summary>
    public static IEnumerable<(string Name, byte[] Bytes)> Read(string folder)
    {
        for (var above = AppContext.BaseDirectory; above is not null; above = Path.GetDirectoryName(above))
        {
            var path = Path.Combine(above, "shared/corpus", folder);
            if (Directory.Exists(path))
                return Directory.EnumerateFiles(path, "*.bin").Order().Select(file => (
                    Path.GetFileName(file), File.ReadAllBytes(file)));
        }

        Assert.Skip($"needs the messages of shared/corpus/{folder}");
        return [];
    }
}
