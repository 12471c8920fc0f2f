using Clarion.Testing.Sources;

namespace Clarion.Tests.Tooling.Scripts;

/// <summary>Checks how <c>tests/rigs/runner/install</c> uses <c>SHA256SUMS</c>, without a network.</summary>
public sealed class ToolDownloadTests
{
    /// <summary>
    /// Requests every tool of both architectures from a server that returns other content, and prints the errors.
    /// </summary>
    private const string DownloadFromForgedServer = """
        import io, pathlib, sys, tempfile, types, urllib.request
        urllib.request.urlopen = lambda *_, **__: io.BytesIO(b"forged")
        install = sys.modules["install"] = types.ModuleType("install")
        install.__file__ = sys.argv[1]
        exec(pathlib.Path(sys.argv[1]).read_text(), vars(install))
        # Tools that are built with pip, npm, Git, Go or APT are not downloaded by URL.
        install.run = install.run_go = install.install_with_pip = lambda *_: sys.exit()
        for install.ARCH, machine in [("amd64", "x86_64"), ("arm64", "aarch64")]:
            install.platform.machine = lambda: machine
            items = install.list_items(None) + install.list_items("1.31.4")
            for fetch in [install.download_go, *(item.fetch_upstream for item in items)]:
                with tempfile.TemporaryDirectory() as folder:
                    try:
                        fetch(pathlib.Path(folder, "result"))
                    except (install.SourceError, SystemExit) as error:
                        print(error)
        """;

    // This also fails if the version of a tool has changed and its checksum has not.
    [Fact]
    public async Task Download_with_a_pinned_checksum_rejects_other_content()
    {
        var errors = await Script.RunAsync(
            TestTools.GetProgram("python3"),
            "-c", DownloadFromForgedServer, Repository.GetPath("tests/rigs/runner/install"));

        Rule.AssertNoViolations(
            from line in File.ReadLines(Repository.GetPath("tests/rigs/runner/SHA256SUMS"))
            let url = line.Split(' ')[^1]
            where !errors.Any(error => error.StartsWith($"{url} has the checksum", StringComparison.Ordinal))
            select $"The checksum of {url} is never verified. Update its line in tests/rigs/runner/SHA256SUMS.");
    }
}
