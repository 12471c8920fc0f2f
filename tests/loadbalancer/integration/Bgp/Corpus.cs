using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Bgp;

/// <summary>
/// Reads the BGP message corpora that <c>tests/rigs/runner/install</c> downloads. The messages come from real routers
/// and from fuzzers.
/// </summary>
internal static class Corpus
{
    /// <summary>Returns the files of a corpus, or skips the test if the corpus is not installed.</summary>
    public static IEnumerable<(string Name, byte[] Bytes)> Read(string corpus)
    {
        var folder = TestTools.GetPath(corpus);
        var files = Directory.GetFiles(folder, "*.bin");
        Assert.NotEmpty(files);
        return files.Order().Select(file => (Path.GetFileName(file), File.ReadAllBytes(file)));
    }
}
